package setup

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

func missing(s v1.Setup) string {
	var codes []string
	for _, step := range s.Steps {
		if step.State == v1.StepOpen {
			codes = append(codes, step.Missing)
		}
	}
	return strings.Join(codes, " ")
}

func TestChecklist(t *testing.T) {
	network := netip.MustParsePrefix("192.0.2.0/24")
	gateway, refuseAll := store.CallRule{Action: store.RuleTrust, Source: network}, store.CallRule{Action: store.RuleRefuse}
	wss := store.CallRule{Action: store.RuleDigest, Transport: "wss"}
	intranet := store.CallRule{Action: store.RuleDigest, Transport: "wss", Source: netip.MustParsePrefix("10.0.0.0/8")}
	ready := func(rules ...store.CallRule) store.Inventory {
		return store.Inventory{Carrier: true, Route: true, Number: true, Tariff: true, Rate: true, Customer: true, Account: true, Room: true,
			ConferencingRate: true, Call: true, Rules: rules}
	}
	https, proxy := Web{PortalURL: "https://meet.example.com", HTTPS: true}, Web{PortalURL: "https://meet.example.com", Proxied: true}
	inboundOnly := ready(gateway)
	inboundOnly.Carrier, inboundOnly.Route, inboundOnly.Skipped = false, false, []string{"trunk", "browsers"}
	outboundPrices, office := ready(gateway, wss), ready(gateway, wss)
	outboundPrices.ConferencingRate, office.SIPUser = false, true
	for name, c := range map[string]struct {
		have store.Inventory
		web  Web
		want string
	}{
		"empty": {store.Inventory{}, Web{}, "carrier call-rule number tariff customer room call portal-url"},
		"half done": {store.Inventory{Carrier: true, Tariff: true, Customer: true}, https,
			"route call-rule number rate account room call browser-rule"},
		"everything": {ready(gateway, wss), https, ""},

		"no trunk and no browsers wanted": {inboundOnly, Web{}, ""},
		"a required step stays open": {store.Inventory{Skipped: []string{"tariff", "trunk", "number", "room", "browsers"}}, Web{},
			"call-rule tariff customer call"},
		"only outbound prices":        {outboundPrices, https, "conferencing-rate"},
		"phones without a rule":       {office, https, "phone-rule emergency-route"},
		"rules behind a refusal":      {ready(refuseAll, gateway, wss), https, "call-rule browser-rule"},
		"only the gateway is trusted": {ready(gateway), https, "browser-rule"},
		"browsers of one network":     {ready(intranet), https, ""},
		"a trusted proxy":             {ready(gateway, wss), proxy, ""},
		"a proxy that is not trusted": {ready(gateway, wss), Web{PortalURL: "https://meet.example.com"}, "trusted-proxies"},
		"plain HTTP":                  {ready(gateway, wss), Web{PortalURL: "http://meet.example.com"}, "https"},
		"plain HTTP on this machine":  {ready(store.CallRule{Action: store.RuleDigest}), Web{PortalURL: "http://127.0.0.1:8080"}, ""},
		"conclave dev":                {ready(store.CallRule{Action: store.RuleDigest}), Web{Demo: true}, ""},
	} {
		if got := Checklist(c.have, c.web); missing(got) != c.want || got.Complete != (c.want == "") {
			t.Errorf("%s: %q is missing, want %q; complete: %v", name, missing(got), c.want, got.Complete)
		}
	}
}

func TestOnlyOptionalStepsAreSkipped(t *testing.T) {
	for _, s := range append(Checklist(store.Inventory{}, Web{}).Steps, v1.SetupStep{ID: "unknown"}) {
		if err := CheckOptional(s.ID); errors.Is(err, store.ErrInvalid) == s.Optional {
			t.Errorf("%s: %v", s.ID, err)
		}
	}
}
