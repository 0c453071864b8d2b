package signaling

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/stun/v4"
)

// granting grants and records every registration.
type granting struct {
	Handler
	asked chan *Register
}

func (g granting) ServeRegister(_ context.Context, r *Register) ([]Registered, *Rejection) {
	g.asked <- r
	return r.Contacts, nil
}

var contactLine = regexp.MustCompile("Contact: .*\r\n")

// register sends a REGISTER with the given headers. With nat, its Via has an unroutable address.
func (p *peer) register(nat bool, headers ...string) {
	p.cseq++
	text := contactLine.ReplaceAllString(p.request("REGISTER", "", p.cseq, ""), strings.Join(append(headers, ""), "\r\n"))
	if nat {
		text = strings.Replace(text, "UDP "+p.wire.addr(), "UDP 192.168.1.2:5060", 1)
	}
	p.send(text)
}

func TestRegister(t *testing.T) {
	e := serve(t, Config{}, granting{asked: make(chan *Register, 20)})
	const phone, outbound = "Contact: <sip:bob@192.168.1.2>", `;+sip.instance="<urn:uuid:1>";reg-id=1`
	for _, c := range []struct {
		nat     bool
		headers []string
		status  int
		answer  string
	}{
		{false, []string{phone}, 200, "<sip:bob@192.168.1.2>;expires=3600"},
		{false, []string{phone + ";expires=60", "Expires: 120"}, 200, "<sip:bob@192.168.1.2>;expires=60"},
		{false, []string{phone, "Expires: 86400"}, 200, "<sip:bob@192.168.1.2>;expires=3600"},
		{true, []string{phone, "Expires: 600"}, 200, "<sip:bob@192.168.1.2>;expires=25"},
		{true, []string{phone + outbound, "Expires: 600", "Supported: outbound"}, 200, "<sip:bob@192.168.1.2>;expires=600" + outbound},
		{false, nil, 200, ""},
		{false, []string{"Contact: *", "Expires: 0"}, 200, ""},
		{false, []string{"Contact: *"}, 400, ""},
		{false, []string{phone, "Expires: 1"}, 423, ""},
		{false, []string{"Contact: <sip:bob@192.168.1.2:5060transport=udp>"}, 400, ""},
		{false, []string{"Contact: <sip:bob@192.168.1.2transport=udp>"}, 200, "<sip:bob@192.168.1.2transport=udp>;expires=3600"},
		{false, []string{"Contact: <mailto:bob@example.com>"}, 400, ""},
		{false, []string{"Contact: " + strings.Repeat("<sip:a@b>,", maxContacts+1)}, 400, ""},
	} {
		p := newPeer(t, address0(e, "udp"))
		p.register(c.nat, c.headers...)
		res := p.expect("REGISTER", c.status)
		if res.get("contact") != c.answer || res.has("flow-timer") != strings.Contains(c.answer, "reg-id") {
			t.Errorf("%q gets %v", c.headers, res.fields)
		}
	}
}

// listing is a registrar whose user has other phones.
type listing struct {
	granting
	others []Registered
}

func (l listing) ServeRegister(context.Context, *Register) ([]Registered, *Rejection) {
	return l.others, nil
}

func TestMalformedContactsAreHiddenFromOtherPhones(t *testing.T) {
	var registrar listing
	for _, uri := range []string{
		"sip:bob@192.168.1.2transport=udp", "sip:bob@[fd00::2]transport=udp", "sip:bob@[fd00::2];transport=udp", "sip:bob@desk_2.invalid",
	} {
		registrar.others = append(registrar.others, Registered{URI: uri, Lasts: time.Minute})
	}
	p := newPeer(t, address0(serve(t, Config{}, registrar), "udp"))
	p.register(false)
	want := []string{"<sip:bob@[fd00::2];transport=udp>;expires=60", "<sip:bob@desk_2.invalid>;expires=60"}
	if got := p.expect("REGISTER", 200).list("contact"); !slices.Equal(got, want) {
		t.Errorf("the 200 lists %q", got)
	}
}

// A phone behind a NAT is reached over its registered flow for the whole call. Only its keep-alives are answered.
func TestRegisteredPhonesAreCalledByTheirFlows(t *testing.T) {
	g := granting{asked: make(chan *Register, 1)}
	e := serve(t, Config{}, g)
	for _, p := range []*peer{newPeer(t, address0(e, "udp")), newTCPPeer(t, e)} {
		const contact = "Contact: <sip:bob@192.0.2.99:5070>"
		udp := p.wire.network() == "UDP"
		ping := stun.MustBuild(stun.TransactionID, stun.BindingRequest).Raw
		if udp {
			p.wire.write(ping) // a reply would not be SIP, and would fail the test
		}
		p.register(false, contact)
		p.expect("REGISTER", 200)
		r := wait(t, g.asked, "the registration")
		if udp {
			p.wire.write(ping)
			if pong, err := p.wire.read(); !stun.IsMessage(pong) {
				t.Errorf("STUN gets %q, %v", pong, err)
			}
		}
		ended := make(chan error, 1)
		go func() {
			d, _, err := e.Dial(t.Context(), DialRequest{Target: r.Contacts[0].URI, Flow: new(r.Flow()), Offer: []byte(testOffer)}, newRecorder())
			if err == nil {
				err = d.Hangup(t.Context(), Reason{})
			}
			ended <- err
		}()
		p.respond(p.expectRequest("INVITE"), 200, testOffer, contact)
		p.expectRequest("ACK")
		p.respond(p.expectRequest("BYE"), 200, "")
		if err := wait(t, ended, "the end"); err != nil {
			t.Error(err)
		}
	}
}
