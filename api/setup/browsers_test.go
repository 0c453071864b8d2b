package setup

import (
	"errors"
	"net/netip"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

func TestBrowserRuleLeavesTheOperatorsChoice(t *testing.T) {
	office := netip.MustParsePrefix("192.0.2.0/24")
	for rule, added := range map[store.CallRule]bool{
		{Action: store.RuleTrust, Source: office}:                    true,
		{Action: store.RuleDigest, Source: office, Transport: "wss"}: false,
		{Action: store.RuleRefuse}:                                   false,
	} {
		s := sqltest.SQLite(t)
		rule.ID, rule.Position = store.NewRuleID(), 110
		if err := errors.Join(s.CreateCallRule(t.Context(), rule), AdmitBrowsers(t.Context(), s)); err != nil {
			t.Fatal(err)
		}
		if rules, err := s.ListCallRules(t.Context()); err != nil || (len(rules) == 2) != added {
			t.Errorf("%+v, %v", rules, err)
		}
	}
}
