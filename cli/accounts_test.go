package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestAnAccountSaysWhatItMayCall(t *testing.T) {
	for want, calls := range map[string]v1.AccountCalls{
		"49, 43":                {To: []string{"49", "43"}},
		"domestic numbers (US)": {Domestic: "US"},
		"none:":                 {Domestic: v1.NoCountry},
		"the calling code":      {},
	} {
		var out strings.Builder
		err := printer{w: &out}.one(v1.Account{Calls: calls})
		if err != nil || !regexp.MustCompile("calls to +"+regexp.QuoteMeta(want)).MatchString(out.String()) {
			t.Errorf("want %q in:\n%s%v", want, &out, err)
		}
	}
}
