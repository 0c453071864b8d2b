package trunk

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func exampleCarrier(s store.CarrierSIP) store.Carrier {
	return store.Carrier{ID: "a", Name: "a", Address: "sip.example.net:5070", Transport: "udp", Before: "+", Username: "c1234",
		Password: "secret", SIP: s}
}

func TestCallerInRequests(t *testing.T) {
	const asserted = "P-Asserted-Identity: <sip:+49891@sip.example.net;user=phone>"
	shown := identity.Presentation{Name: "Ann", Number: "49891", Asserted: "49891"}
	withheld := identity.Presentation{Name: "Ann", Asserted: "49891", Private: true}
	forwarded := identity.Presentation{Name: "Eve", Number: "4940", Asserted: "4940", Verstat: "TN-Validation-Passed", Forwarded: true,
		Own: "49891", Headers: []store.Header{{Name: "Identity", Value: "signed"}}}
	own := store.CarrierSIP{Forwarded: store.ForwardedOwn}
	for name, c := range map[string]struct {
		sip       store.CarrierSIP
		registers bool
		before    string
		call      Call
		want      []string // From, and the headers
	}{
		"defaults":    {call: Call{Caller: shown}, want: []string{"Ann <+49891@>", asserted}},
		"a test call": {call: Call{From: "49891"}, want: []string{" <+49891@>", asserted}},
		"registered":  {registers: true, call: Call{Caller: shown}, want: []string{"Ann <+49891@sip.example.net>", asserted}},
		"a domain and a prefix": {sip: store.CarrierSIP{FromDomain: "2001:db8::1"}, before: "00", call: Call{Caller: shown},
			want: []string{"Ann <0049891@[2001:db8::1]>", "P-Asserted-Identity: <sip:0049891@[2001:db8::1]>"}},
		"a fixed user": {sip: store.CarrierSIP{FromUser: "pilot", Identity: store.IdentityPreferred}, call: Call{Caller: shown},
			want: []string{"Ann <pilot@>", "P-Preferred-Identity: <sip:+49891@sip.example.net;user=phone>"}},
		"no number": {want: []string{"Anonymous <anonymous@anonymous.invalid>", "Privacy: id"}},
		"withheld":  {call: Call{Caller: withheld}, want: []string{"Anonymous <anonymous@anonymous.invalid>", asserted, "Privacy: id"}},
		"withheld at a registrar": {registers: true, call: Call{Caller: withheld},
			want: []string{"Anonymous <anonymous@sip.example.net>", asserted, "Privacy: id"}},
		"withheld by the header": {sip: store.CarrierSIP{Privacy: store.PrivacyHeader}, call: Call{Caller: withheld},
			want: []string{" <+49891@>", asserted, "Privacy: id"}},
		"withheld from the carrier too": {sip: store.CarrierSIP{Identity: store.IdentityNone}, call: Call{Caller: withheld, From: "49891"},
			want: []string{"Anonymous <anonymous@anonymous.invalid>", "Privacy: id"}},
		"forwarded with the own number": {sip: own, call: Call{Caller: forwarded}, want: []string{" <+49891@>", asserted}},
		"forwarded with the own identity": {sip: store.CarrierSIP{Forwarded: store.ForwardedOwnIdentity}, call: Call{Caller: forwarded},
			want: []string{"Eve <+4940@>", asserted}},
		"a withheld caller stays anonymous": {sip: own,
			call: Call{Caller: identity.Presentation{Asserted: "4940", Private: true, Forwarded: true, Own: "49891"}},
			want: []string{"Anonymous <anonymous@anonymous.invalid>", asserted, "Privacy: id"}},
		"forwarded without an own number": {sip: own,
			call: Call{From: "4940", Caller: identity.Presentation{Number: "4940", Asserted: "4940", Forwarded: true}},
			want: []string{"Anonymous <anonymous@anonymous.invalid>", "Privacy: id"}},
		"a user's own call keeps its name": {sip: own, call: Call{Caller: shown}, want: []string{"Ann <+49891@>", asserted}},
		"forwarded": {sip: store.CarrierSIP{Headers: []string{"x-account:  1, 2"}}, call: Call{Caller: identity.Presentation{
			Number: "4940", Asserted: "4940", Verstat: "TN-Validation-Passed",
			Diversions: []store.Diversion{{Number: "49891", Reason: identity.Unconditional}},
			Headers:    []store.Header{{Name: "Identity", Value: "signed"}, {Name: "X-Account", Value: "forged"}},
		}}, want: []string{" <+4940@>", "P-Asserted-Identity: <sip:+4940;verstat=TN-Validation-Passed@sip.example.net;user=phone>",
			"Diversion: <sip:+49891@sip.example.net;user=phone>;reason=unconditional;counter=1",
			"History-Info: <sip:+49891@sip.example.net;user=phone>;index=1, <sip:+4930@sip.example.net:5070;transport=udp;cause=302>;index=1.1;mp=1",
			"Identity: signed", "x-account: 1, 2"}},
	} {
		carrier := exampleCarrier(c.sip)
		carrier.Registers, carrier.Before, c.call.To, c.call.Hops = c.registers, cmp.Or(c.before, "+"), "4930", 7
		r := request(carrier, c.call)
		got := []string{fmt.Sprintf("%s <%s@%s>", r.From.Display, r.From.User, r.From.Host)}
		for _, h := range r.Headers {
			got = append(got, h.Name+": "+h.Value)
		}
		if !reflect.DeepEqual(got, c.want) || r.MaxForwards != 7 {
			t.Errorf("%s: %d hops\n%s", name, r.MaxForwards, strings.Join(got, "\n"))
		}
	}
}

func TestRequestsReachTheCarrier(t *testing.T) {
	c := exampleCarrier(store.CarrierSIP{Proxy: "sbc.example.net", Login: "login", TLSName: "tls.example.net"})
	c.Transport = store.TransportTLS
	want := signaling.DialRequest{
		Target: "sip:sip.example.net:5070;transport=tls", Proxy: "sip:sbc.example.net;transport=tls", TLSName: "tls.example.net",
		From: signaling.Party{User: "c1234", Host: "sip.example.net"}, Credentials: &signaling.Credentials{Username: "login", Password: "secret"},
	}
	if got := registration(c); !reflect.DeepEqual(got, want) {
		t.Errorf("REGISTER: %+v", got)
	}
	if r := request(c, Call{To: "1"}); r.Proxy != want.Proxy || r.TLSName != want.TLSName || *r.Credentials != *want.Credentials {
		t.Errorf("INVITE: %+v", r)
	}
	for keying, want := range map[store.SRTPKeying]offeranswer.Keying{"": offeranswer.SDES, "dtls": offeranswer.DTLS, "off": offeranswer.Plain} {
		c.SIP.SRTP = keying
		if profile(c).Keying != want {
			t.Errorf("%q is offered as %v", keying, profile(c))
		}
	}
	c = store.Carrier{Address: "example.net", Transport: store.TransportDNS}
	if got := reach(c).Target; got != "sip:example.net" || profile(c).Keying != offeranswer.Plain {
		t.Errorf("a transport that is left to the DNS: %s, %v", got, profile(c))
	}
}
