package identity

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestPresent(t *testing.T) {
	signed, ticket := store.Header{Name: "Identity", Value: "a.b.c"}, store.Header{Name: "X-Ticket", Value: "7"}
	eve := store.CallerIdentity{Name: "Eve", Number: "+4940555000", Asserted: true, Verstat: "TN-Validation-Passed", Headers: []store.Header{signed, ticket}}
	forwarded := Diverted(eve, "+4930777000", Unconditional)
	claimed, withheld := forwarded, forwarded
	claimed.Asserted, withheld.Withheld = false, true
	bob := store.CallerIdentity{Name: "Bob", Number: "+15550001111", User: "bob", Customer: "acme", Outside: "4930777001"}
	acme, chosen := Payer{Customer: "acme", Default: "4930777009"}, Payer{Customer: "acme", Default: "4930777009", Chosen: "4930777002"}
	via := func(number, reason string) []store.Diversion {
		return []store.Diversion{{Number: number, Reason: reason}}
	}
	ours := via("4930777000", Unconditional)

	for name, c := range map[string]struct {
		caller store.CallerIdentity
		to     Audience
		payer  Payer
		want   Presentation
	}{
		"forwarded to a phone": {forwarded, Phone, acme, Presentation{Name: "Eve", Number: eve.Number, Asserted: eve.Number, Verstat: eve.Verstat,
			Diversions: forwarded.Diversions, Headers: []store.Header{ticket}}},
		"forwarded to a host": {forwarded, Host, acme, Presentation{Name: "Eve", Number: eve.Number, Asserted: eve.Number, Verstat: eve.Verstat,
			Diversions: forwarded.Diversions, Headers: eve.Headers}},
		"forwarded to a carrier": {forwarded, Carrier, acme, Presentation{Name: "Eve", Number: "4940555000", Asserted: "4940555000",
			Verstat: eve.Verstat, Diversions: ours, Headers: []store.Header{signed}, Forwarded: true, Own: acme.Default}},
		"not forwarded, to a carrier": {eve, Carrier, acme, Presentation{Number: acme.Default, Asserted: acme.Default}},
		"claimed, to a carrier":       {claimed, Carrier, acme, Presentation{Number: acme.Default, Asserted: acme.Default, Diversions: ours}},
		"withheld, to a phone":        {withheld, Phone, acme, Presentation{Private: true, Diversions: forwarded.Diversions}},
		"withheld, to a carrier": {withheld, Carrier, acme,
			Presentation{Private: true, Asserted: "4940555000", Verstat: eve.Verstat, Diversions: ours, Forwarded: true, Own: acme.Default}},
		"a chosen number":           {withheld, Carrier, chosen, Presentation{Number: chosen.Chosen, Asserted: chosen.Chosen}},
		"a colleague":               {bob, Phone, acme, Presentation{Name: "Bob", Number: "bob"}},
		"a user, to a carrier":      {bob, Carrier, acme, Presentation{Name: "Bob", Number: acme.Default, Asserted: acme.Default}},
		"a user without any number": {bob, Carrier, Payer{Customer: "acme"}, Presentation{}},
		"redirected by a user": {Diverted(eve, "bob", Deflection), Carrier, acme, Presentation{Name: "Eve", Number: "4940555000",
			Asserted: "4940555000", Verstat: eve.Verstat, Diversions: via(acme.Default, Deflection), Headers: []store.Header{signed},
			Forwarded: true, Own: acme.Default}},
		"nobody calls": {store.CallerIdentity{}, Phone, acme, Presentation{Number: acme.Default}},
	} {
		if got := Present(c.caller, c.to, c.payer); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, c.want)
		}
	}

	if got := Inside(bob, "acme", acme); !reflect.DeepEqual(got, bob) {
		t.Errorf("a user at its customer's number: %+v", got)
	}
	if got := Inside(bob, "other", acme); !reflect.DeepEqual(got, store.CallerIdentity{Name: "Bob", Number: "+" + acme.Default, Asserted: true}) {
		t.Errorf("a user at another customer's number: %+v", got)
	}
}

func TestDiversionHeaders(t *testing.T) {
	caller := Diverted(Diverted(store.CallerIdentity{}, "", "user-busy"), "bob", Deflection)
	got := Presentation{Diversions: caller.Diversions}.SIPHeaders(func(n string) string { return "sip:" + n + "@us" }, "sip:cat@there")
	want := []store.Header{
		{Name: "Diversion", Value: "<sip:bob@us>;reason=deflection;counter=1"},
		{Name: "Diversion", Value: "<sip:anonymous@anonymous.invalid>;reason=user-busy;counter=1;privacy=full"},
		{Name: "History-Info", Value: "<sip:anonymous@anonymous.invalid>;index=1, <sip:bob@us;cause=486>;index=1.1;mp=1, " +
			"<sip:cat@there;cause=480>;index=1.1.1;mp=1.1"},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%q", got)
	}
	for range 10 {
		caller = Diverted(caller, "cat", Unconditional)
	}
	if d := caller.Diversions; len(d) != maxDiversions || d[len(d)-1].Reason != "user-busy" {
		t.Errorf("%+v", d)
	}
}

func TestPassableHeaders(t *testing.T) {
	for line, want := range map[string][2]bool{ // from anybody, and from a trusted network
		"X-Ticket: 7": {true, true},
		"Identity: a.b.c;info=<https://sti.example/c>":        {false, true},
		"Alert-Info: <urn:alert:source:external>":             {true, true},
		"Alert-Info: <http://127.0.0.1/Bellcore-dr2>":         {true, true},
		"Call-Info: <https://example.com/a.png>;purpose=icon": {false, true},
		"Alert-Info: <http://x>;info=alert-autoanswer":        {},
		"Alert-Info: Ring Answer":                             {},
		"Alert-Info: <urn:alert:service:auto-answer>":         {},
		"Call-Info: <https://example.com>;answer-after=0":     {},
		"X-Auto-Answer: yes":                                  {},
		"Answer-Mode: Auto":                                   {},
		"Authorization: Digest":                               {},
		"X-Long: " + strings.Repeat("a", maxOthers):           {},
		"X-Broken: a\rVia: b":                                 {},
	} {
		name, value, _ := strings.Cut(line, ": ")
		h := []store.Header{{Name: name, Value: value}}
		if got := [2]bool{len(Passable(h, false)) == 1, len(Passable(h, true)) == 1}; got != want {
			t.Errorf("%.60q: %v", line, got)
		}
	}
}

func TestDateGoesWithASignature(t *testing.T) {
	signed, dated := store.Header{Name: "Identity", Value: "a.b.c"}, store.Header{Name: "Date", Value: "Sun, 27 Dec 2026 10:00:00 GMT"}
	both := []store.Header{signed, dated}
	if got := Passable([]store.Header{dated}, true); len(got) > 0 {
		t.Errorf("without a signature: %v", got)
	}
	if got := Passable(both, false); len(got) > 0 {
		t.Errorf("from an untrusted network: %v", got)
	}
	if got := Passable([]store.Header{signed, {Name: "Date", Value: "today"}}, true); len(got) != 1 {
		t.Errorf("with a malformed date: %v", got)
	}
	eve := Diverted(store.CallerIdentity{Number: "+4940555000", Asserted: true, Headers: Passable(both, true)}, "+4930777000", Unconditional)
	for to, want := range map[Audience][]store.Header{Carrier: both, Host: both, Phone: nil} {
		if got := Present(eve, to, Payer{}).Headers; !slices.Equal(got, want) {
			t.Errorf("to %v: %v, want %v", to, got, want)
		}
	}
}

func TestVerstat(t *testing.T) {
	for value, want := range map[string]string{
		"<sip:+1555;verstat=TN-Validation-Passed@a;user=phone>":   "TN-Validation-Passed",
		"tel:+1555;verstat=No-TN-Validation":                      "No-TN-Validation",
		"<sip:+1555@a;verstat=TN-Validation-Passed-B>;tag=1":      "TN-Validation-Passed-B",
		`"<x;verstat=TN-Validation-Passed>" <sip:+1555@a>;tag=17`: "",
	} {
		if got := Verstat([]string{value}); got != want {
			t.Errorf("%s: %q", value, got)
		}
	}
}

// A colleague or a group without a number forwards a user's call. The user's own number must not take its place if that is withheld.
func TestDiversionsDoNotRevealAWithheldUser(t *testing.T) {
	bob := store.CallerIdentity{User: "bob", Customer: "acme", Outside: "4930777001", Withheld: true}
	caller := Diverted(Diverted(bob, "+4930777002", Busy), "hours", Unconditional)
	payer := Payer{Customer: "acme", Default: bob.Outside}

	want := []store.Diversion{{Reason: Unconditional}, {Number: "4930777002", Reason: Busy}}
	if got := Present(caller, Carrier, payer); !reflect.DeepEqual(got.Diversions, want) || got.Asserted != bob.Outside {
		t.Errorf("a carrier is shown %+v, want the diversions %+v, and the user's number asserted", got, want)
	}
	want[1].Number = "+4930777002"
	if got := Inside(caller, "other", payer).Diversions; !reflect.DeepEqual(got, want) {
		t.Errorf("another customer is shown the diversions %+v, want %+v", got, want)
	}
}
