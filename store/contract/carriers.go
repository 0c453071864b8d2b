package contract

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

var carrierTests = []test{
	{"Carriers", testCarriers},
	{"CarrierSIP", testCarrierSIP},
	{"InvalidCarrierSIP", testInvalidCarrierSIP},
	{"InvalidCarriers", testInvalidCarriers},
}

func carrier(name string) store.Carrier {
	return store.Carrier{ID: store.NewCarrierID(), Name: name, Address: "sip.example.net", Transport: "udp", Before: "+"}
}

// A carrier is kept with its routes, and is removed with them.
func testCarriers(f *fixture) {
	ctx := f.Context()
	one, two := carrier("One"), carrier("Two")
	one.Username, one.Password, one.Codecs, one.TariffID, one.Off = "u", "p", []string{"PCMA", "G729"}, f.tariff.ID, true
	f.must(f.s.PutCarrier(ctx, one))
	f.must(f.s.PutCarrier(ctx, two))
	two.Address = "192.0.2.7:5080"
	f.must(f.s.PutCarrier(ctx, two))
	list, err := f.s.ListCarriers(ctx, store.Page{})
	f.equal(list, err, []store.Carrier{one, two})
	got, err := f.s.CarrierNamed(ctx, "Two")
	f.equal(got, err, two)
	taken := carrier("One")
	f.is(f.s.PutCarrier(ctx, taken), store.ErrConflict)

	evening, err := week.Parse("mon-fri 20:00-08:00")
	f.must(err)
	routes := []store.Route{{ID: store.NewRouteID(), CarrierID: two.ID, Priority: 2, Weight: 1}, {ID: store.NewRouteID(), CarrierID: one.ID, Prefix: "49", Weight: 7, When: evening, Zone: "Europe/Berlin"},
		{ID: store.NewRouteID(), CarrierID: two.ID, Prefix: "49", Priority: 1, Weight: 1}}
	for _, r := range slices.Backward(routes) {
		f.must(f.s.CreateRoute(ctx, r))
		f.must(f.s.CreateRoute(ctx, r)) // a repetition
	}
	kept, err := f.s.ListRoutes(ctx)
	f.equal(kept, err, routes)
	lost := routes[0]
	lost.ID, lost.CarrierID = store.NewRouteID(), "nobody"
	f.is(f.s.CreateRoute(ctx, lost), store.ErrNotFound)
	f.must(f.s.DeleteRoute(ctx, routes[0].ID))
	f.is(f.s.DeleteRoute(ctx, routes[0].ID), store.ErrNotFound)
	f.must(f.s.DeleteCarrier(ctx, two.ID))
	f.is(f.s.DeleteCarrier(ctx, two.ID), store.ErrNotFound)
	kept, err = f.s.ListRoutes(ctx)
	f.equal(kept, err, routes[1:2])
	f.must(f.s.DeleteRoute(ctx, routes[1].ID))
	sos := store.Route{ID: store.NewRouteID(), CarrierID: one.ID, Weight: 1, Kind: store.RouteEmergency, Region: "US", LocationIDs: true}
	f.must(f.s.CreateRoute(ctx, sos))
	kept, err = f.s.ListRoutes(ctx)
	f.equal(kept, err, []store.Route{sos})
}

func testInvalidCarriers(f *fixture) {
	ctx := f.Context()
	for _, address := range []string{"192.0.2.1", "192.0.2.1:5060", "2001:db8::1", "[2001:db8::1]:5060", "sip.example.net:5080", "localhost"} {
		c := carrier("at " + address)
		c.Address = address
		f.must(f.s.PutCarrier(ctx, c))
	}
	for name, change := range map[string]func(*store.Carrier){
		"no address": func(c *store.Carrier) { c.Address = "" }, "two addresses": func(c *store.Carrier) { c.Address = "a, b" },
		"a URI": func(c *store.Carrier) { c.Address = "sip:example.net" }, "port 0": func(c *store.Carrier) { c.Address = "example.net:0" },
		"a header": func(c *store.Carrier) { c.Address = "example.net\r\nX: y" }, "transport": func(c *store.Carrier) { c.Transport = "sctp" },
		"password alone": func(c *store.Carrier) { c.Password = "p" }, "number": func(c *store.Carrier) { c.Before = "++" },
	} {
		c := carrier(name)
		change(&c)
		f.is(f.s.PutCarrier(ctx, c), store.ErrInvalid)
	}
	for _, r := range []store.Route{{Weight: 1, Prefix: "+49"}, {Weight: 0}, {Weight: 1, Priority: -1}, {Weight: 1, Zone: "Berlin"}} {
		r.ID, r.CarrierID = store.NewRouteID(), "any"
		f.is(f.s.CreateRoute(ctx, r), store.ErrInvalid)
	}
}

// Each SIP setting of a carrier is stored, and can be reset.
func testCarrierSIP(f *fixture) {
	ctx := f.Context()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	f.must(err)
	ca, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, private)
	f.must(err)
	plain := carrier("One")
	plain.Username = "c1234"
	full, byDNS := plain, plain
	full.Transport, byDNS.Transport = store.TransportTLS, store.TransportDNS
	full.SIP = store.CarrierSIP{
		FromDomain: "example.net", FromUser: "pilot", Identity: store.IdentityPreferred, Privacy: store.PrivacyHeader,
		Proxy: "sbc.example.net:5061", Login: "c1234@example.net", Headers: []string{"X-A: 1, 2", "P-Asserted-Identity: <tel:+49891>"},
		Redirects: store.RedirectsSameNumber, RedirectHosts: []string{"192.0.2.0/24", "*.example.net"},
		SRTP: store.SRTPByDTLS, TLSName: "tls.example.net", TLSWildcard: true, Forwarded: store.ForwardedOwnIdentity,
		TLSCA: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca})),
	}
	for _, c := range []store.Carrier{full, byDNS, plain} {
		f.must(f.s.PutCarrier(ctx, c))
		got, err := f.s.CarrierNamed(ctx, c.Name)
		f.equal(got, err, c)
	}
}

func testInvalidCarrierSIP(f *fixture) {
	key := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: []byte("secret")}))
	overTLS := []store.CarrierSIP{
		{FromDomain: "example.net:5060"}, {FromDomain: "example.net>"}, {FromUser: "a\r\nb"}, {Proxy: "sip:example.net"},
		{Proxy: "[fe80::1%a>;x]:5060"}, {Login: "without a user name"}, {Identity: "rpid"}, {Privacy: "full"}, {SRTP: "zrtp"},
		{Forwarded: "ours"}, {Forwarded: store.ForwardedOwnIdentity, Identity: store.IdentityNone},
		{Redirects: "all"}, {RedirectHosts: []string{"example.net"}},
		{Redirects: store.RedirectsAnyNumber, RedirectHosts: []string{"a,b"}},
		{TLSName: "*.example.net"}, {TLSCA: "text"}, {TLSCA: key}, {Headers: slices.Repeat([]string{"X-A: 1"}, 17)},
	}
	for _, line := range []string{
		"", "X-A", "X-A: ", ": 1", "X A: 1", "Via : 1", " Via: 1", "X-A: 1\r\nVia: 2", "X-A: 1\n", "X-A: \x00", "X-A: \xff",
		"X-A: " + strings.Repeat("a", 1024), "ROUTE: <sip:a>", "v: 1", "Content-Length: 0", "P-Asserted-Identity: <tel:+1>",
	} {
		overTLS = append(overTLS, store.CarrierSIP{Headers: []string{line}})
	}
	overUDP := []store.CarrierSIP{{SRTP: store.SRTPBySDES}, {TLSName: "example.net"}, {TLSWildcard: true}}
	for transport, list := range map[string][]store.CarrierSIP{store.TransportTLS: overTLS, store.TransportUDP: overUDP} {
		for _, s := range list {
			c := carrier("One")
			c.Transport, c.SIP = transport, s
			f.is(f.s.PutCarrier(f.Context(), c), store.ErrInvalid)
		}
	}
}
