package provisioning

import (
	"context"
	"encoding/xml"
	"regexp"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func (o *office) SIPUsersOf(context.Context, store.Scope, store.Page) ([]store.SIPUser, error) {
	return []store.SIPUser{o.user, {Username: "bob@acme.example", Realm: o.user.Realm, Name: "Bob\r\nTEL:1", Extension: "102"}}, nil
}

func (*office) ListContacts(context.Context, store.Scope, store.Page) ([]store.Contact, error) {
	return []store.Contact{{Name: "Díaz, <Dora>", Company: "D & Sons", Number: "+49405550", Mobile: "+491715550"}}, nil
}

func TestEachVendorGetsThePhoneBookUntilItIsRevoked(t *testing.T) {
	const name = ">Díaz, &lt;Dora&gt; (D &amp; Sons)<"
	for vendor, c := range map[store.Vendor]struct {
		setting, file string // the phone appends the file to the setting's value
		want          []string
	}{
		store.Yealink:     {`data.1.url = https://(.*)`, "", []string{name, "<Telephone>102<", "<Telephone>+491715550<"}},
		store.Grandstream: {`download.server">(.*)<`, "/phonebook.xml", []string{name, ">102<", `"Cell"><phonenumber>+491715550<`}},
		store.Snom:        {"", "", []string{name, "<number>102<", `index="2"`, ">mobile<"}},
		store.Linphone: {`vcard-list.*https://(.*)<`, "",
			[]string{`FN:Díaz <Dora> (D & Sons)`, "FN:Bob  TEL:1\r\nIMPP:sip:102@acme.example\r\n"}},
	} {
		o := newOffice(t, nil)
		url := o.add(vendor)
		if c.setting != "" {
			url = "https://" + regexp.MustCompile(c.setting).FindStringSubmatch(o.get(url, 200))[1] + c.file
		}
		if file := o.get(url, 200, c.want...); vendor != store.Linphone {
			must(t, xml.Unmarshal([]byte(file), new(struct{})))
		}
		o.user.Devices = ""
		o.get(url, 404)
	}
}
