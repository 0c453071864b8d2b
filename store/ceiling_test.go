package store

import (
	"strings"
	"testing"
)

func TestCeilingOfDestinations(t *testing.T) {
	account := func(to string) Account { return Account{Calls: CallLimits{To: strings.Fields(to)}} }
	for _, c := range []struct {
		domestic, ceiling, before, after string
		exceeded                         bool
	}{
		{"1", "49", "", "", false},
		{"1", "49", "", "1", true},
		{"1", "49", "", "1876", true},
		{"1", "49", "1", "", false},
		{"1", "49", "49", "", true},
		{"1", "1", "", "1876", false},
		{"33 262", "33", "33", "", true},
	} {
		limit := Ceiling{To: strings.Fields(c.ceiling)}.Exceeded(account(c.before), account(c.after), strings.Fields(c.domestic))
		if (limit != "") != c.exceeded {
			t.Errorf("%+v: got %q", c, limit)
		}
	}
	for domestic, want := range map[string]string{"33": "", "33 262": "33", "": "33"} {
		a := Ceiling{To: []string{"33"}}.Lowered(Account{}, strings.Fields(domestic))
		if got := strings.Join(a.Calls.To, " "); got != want {
			t.Errorf("with the domestic codes %q, a new account lists %q, want %q", domestic, got, want)
		}
	}
}
