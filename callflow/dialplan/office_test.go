package dialplan

import (
	"errors"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/store"
)

// acmeOffice has bob at extension 102, the group Sales at 200, three codes of its own, and speed dials.
type acmeOffice struct{ last string }

func (acmeOffice) Settings() store.Office {
	return store.Office{
		Intercom:   true,
		Codes:      map[store.Feature]string{store.FeaturePark: "70", store.FeatureVoiceMail: "*98", store.FeatureGroupPickup: ""},
		SpeedDials: map[string]string{"1": "nobody", "2": "+49 40 555 000", "3": "*01", "4": "701", "5": "112", "6": "eve"},
	}
}

func (acmeOffice) Extension(digits string) (store.SIPUser, bool) {
	return store.SIPUser{Username: "bob"}, digits == "102" || digits == "101"
}

func (acmeOffice) Group(key string) (store.Group, bool) {
	return store.Group{Name: "Sales"}, key == "200" || strings.EqualFold(key, "sales")
}

func (acmeOffice) SpeedDial(_ store.SIPUser, digits string) string {
	return map[string]string{"1": "102"}[digits]
}
func (o acmeOffice) LastDialled(store.SIPUser) string { return o.last }

func TestResolveInAnOffice(t *testing.T) {
	called := func(name string) Destination { return Called(name, catalogue{}.Country().Read(name)) }
	tel := func(name, context string) Destination {
		return Called(name, catalogue{}.Country().Read("tel:"+name+";phone-context="+context))
	}
	for _, c := range []struct {
		origin   Origin
		to       Destination
		scripted bool // an application takes the calls of the account's phones
		barred   bool
		last     string
		want     string
		err      error
	}{
		{origin: FromPhone, to: called("102"), want: "user bob"},
		{origin: FromPhone, to: called("101"), want: "user 101"}, // a user name comes before an extension
		{origin: FromPhone, to: called("200"), want: "group Sales"},
		{origin: FromPhone, to: called("SALES"), want: "group Sales"},
		{origin: FromPhone, to: called("201"), err: ErrUnknown},
		{origin: FromNetwork, to: called("102"), err: ErrUnknown},
		{origin: FromNetwork, to: called("*72"), err: ErrUnknown},
		{origin: FromAPI, to: Number("102"), want: "user bob"},
		{origin: FromTransfer, to: Any("sip:102@192.0.2.1"), want: "user bob"},
		{origin: FromForwarding, to: URI("sip:200@conclave"), want: "group Sales"},

		{origin: FromPhone, to: called("*72"), want: "forward-always"},
		{origin: FromPhone, to: called("*72040555000"), want: "forward-always 040555000"},
		{origin: FromPhone, to: called("*731"), err: ErrUnknown},
		{origin: FromPhone, to: called("**bob"), want: "pickup bob"},
		{origin: FromPhone, to: called("701"), want: "park 1"},
		{origin: FromPhone, to: called("700"), err: ErrUnknown},
		{origin: FromPhone, to: called("*701"), err: ErrUnknown}, // the code has been changed
		{origin: FromPhone, to: called("*8"), err: ErrUnknown},   // and this one turned off
		{origin: FromTransfer, to: Any("sip:701@192.0.2.1"), want: "park 1"},
		{origin: FromTransfer, to: Any("sip:*78@192.0.2.1"), err: ErrUnknown},
		{origin: FromRedirect, to: Feature(store.FeatureLeaveMessage, "bob"), want: "leave-message bob"},
		{origin: FromRedirect, to: Feature(store.FeatureVoiceMail, ""), err: ErrUnknown},

		// An application for the account's phones keeps all that the customer has not given to something else.
		{origin: FromPhone, scripted: true, to: called("*72"), want: "service *72"},
		{origin: FromPhone, scripted: true, to: called("*01"), want: "service *01"},
		{origin: FromPhone, scripted: true, to: called("201"), want: "service 201"},
		{origin: FromPhone, scripted: true, to: called("102"), want: "user bob"},
		{origin: FromPhone, scripted: true, to: called("*98"), want: "voice-mail"},

		{origin: FromPhone, to: called("*01"), want: "user bob"}, // the user's list comes first
		{origin: FromPhone, to: called("*02"), want: "carrier 4940555000"},
		{origin: FromPhone, to: called("*02"), barred: true, err: rights.ErrCallsOut},
		{origin: FromPhone, to: called("*03"), err: ErrUnknown},
		{origin: FromPhone, to: called("*04"), want: "park 1"},
		{origin: FromPhone, to: called("*05"), err: ErrEmergency},
		{origin: FromPhone, to: called("*06"), err: ErrUnknown}, // a user of another customer
		{origin: FromPhone, to: called("*07"), err: ErrUnknown},
		{origin: FromPhone, to: called("*66"), err: ErrUnknown},
		{origin: FromPhone, to: called("*66"), last: "+4940555000", want: "carrier 4940555000"},
		{origin: FromPhone, to: called("*66"), last: "*66", err: ErrUnknown},
		{origin: FromRedirect, to: Any("*01"), err: ErrUnknown},

		{origin: FromPhone, to: called("*67040555000"), want: "carrier 4940555000"},
		{origin: FromPhone, to: called("*67040555000"), barred: true, err: rights.ErrCallsOut},
		{origin: FromPhone, to: tel("*6740555000", "+49"), want: "carrier 4940555000"},
		{origin: FromPhone, to: called("*6740555000;phone-context=+49"), want: "carrier 4940555000"},
		{origin: FromPhone, to: tel("*672079460000", "example.co.uk"), err: ErrUnknown},
		{origin: FromPhone, to: tel("*6702079460000", "example.co.uk"), err: ErrUnknown},
		{origin: FromPhone, to: tel("*7202079460000#", "example.co.uk"), err: ErrUnknown},
		{origin: FromPhone, to: tel("*67040555000", "conclave"), want: "carrier 4940555000"},
		{origin: FromPhone, to: tel("*67102", "pbx.example"), want: "user bob"},
		{origin: FromPhone, to: tel("*722079460000#", "+44"), want: "forward-always 2079460000;phone-context=+44"},
		{origin: FromPhone, to: tel("*721234", "+44"), want: "forward-always 1234"},
		{origin: FromPhone, to: called("**1234567;phone-context=pbx.example"), want: "pickup 1234567"},
		{origin: FromPhone, to: called("*67*66"), last: "*67102", want: "user bob"},
		{origin: FromPhone, to: called("*66"), last: "*67*66", err: ErrUnknown},
		{origin: FromPhone, to: called("*67*80102"), err: ErrUnknown},
		{origin: FromPhone, to: called("*67102"), scripted: true, want: "service *67102"},
		{origin: FromPhone, to: called("*80102"), want: "user bob"},
		{origin: FromPhone, to: called("*80200"), err: ErrUnknown},
		{origin: FromPhone, to: called("*80040555000"), err: ErrUnknown},
		{origin: FromNetwork, to: called("*80102"), err: ErrUnknown},
		{origin: FromTransfer, to: Any("*80102"), err: ErrUnknown},
		{origin: FromRedirect, to: Any("*80102"), err: ErrUnknown},
	} {
		r := Request{Origin: c.origin, To: c.to, Customer: "acme", Office: acmeOffice{c.last}}
		r.Actor = userOf("main", !c.barred)
		if c.scripted {
			r.Actor.User.AccountID = "scripted"
		}
		target, err := Resolve(r, catalogue{})
		got := string(target.Kind) + " " + target.Name
		if f := target.Handler.Feature; target.IsFeature() {
			got = string(f.Feature) + " " + f.Argument
		}
		if got = strings.TrimSpace(got); got != c.want || !errors.Is(err, c.err) {
			t.Errorf("origin %d, %s: %q, %v; want %q, %v", c.origin, c.to, got, err, c.want, c.err)
		}
	}
}

// The text that is stored for a redial or a forwarding leads to the same target.
func TestDialable(t *testing.T) {
	resolve := func(text string) Target {
		r := Request{Origin: FromPhone, To: Any(text), Customer: "acme", Office: acmeOffice{}, Actor: userOf("main", true)}
		target, err := Resolve(r, catalogue{})
		if err != nil {
			t.Errorf("%s: %v", text, err)
		}
		return target
	}
	for dialled, want := range map[string]string{
		"040555000": "+4940555000", "030777000": "4930777000", "102": "102", "sip:bob@192.0.2.1": "bob", "*01": "bob", "sales": "Sales",
		"*67040555000": "*67+4940555000", "*67*01": "*67bob", "*80102": "*80102",
	} {
		target := resolve(dialled)
		if got := target.Dialable(dialled); got != want || resolve(got).Name != target.Name {
			t.Errorf("%s is stored as %q, want %q", dialled, got, want)
		}
	}
}
