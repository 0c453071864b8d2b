package telephone

import (
	"slices"
	"testing"
)

func mustBeIn(t *testing.T, region string) Country {
	c, err := In(region)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestListedNumbersAsPeopleTypeThem(t *testing.T) {
	for typed, want := range map[string]string{
		"089 / 12345-67": "+49891234567", "+49 (0)89 12345-0": "+4989123450", "0043 1 2345678": "+4312345678", "11833": "11833",
		"\u202a+1 (212) 555-0123\u202c": "+12125550123", "tel:+4989123450": "+4989123450", "4989123450": "+4989123450",
		"+1-800-FLOWERS": "", "1715550123": "", "089 123450 (home)": "", "089 123450; 089 123451": "", "089 123450 x12": "",
		"4.98912E+11": "", "*97": "", "+1 212": "", "Dora": "",
	} {
		if got, err := mustBeIn(t, "DE").Listed(typed); got != want || (err != nil) != (want == "") {
			t.Errorf("%q is %q (%v), want %q", typed, got, err, want)
		}
	}
}

func TestCallerPatternsMatchEachNotation(t *testing.T) {
	for _, c := range []struct {
		region, typed, caller string
		matches               bool
	}{
		{"DE", "089 123450", "+4989123450", true}, {"DE", "+49 89 123450", "089123450", true}, {"", "+49 89 123450", "4989123450", true},
		{"DE", "089 123450", "+49891234501", false}, {"DE", "0900*", "00499001234567", true}, {"DE", "0044*", "442079460000", true},
		{"DE", "+49 (0)900 *", "09001234567", true}, {"", "0900*", "09001234567", true}, {"US", "900*", "+19005550123", true},
		{"US", "+212*", "2125550123", false}, {"", "+1*", "101", false}, {"DE", "+99912345678", "+99912345678", true},
		{"US", "+266*", "+266696687", false}, {"", "0*", "0000000000", false},
	} {
		country := mustBeIn(t, c.region)
		pattern, err := country.CallerPattern(c.typed)
		if err != nil || slices.Contains(country.Read(c.caller).Patterns(), pattern) != c.matches {
			t.Errorf("%+v: the pattern is %q (%v)", c, pattern, err)
		}
	}
	for _, typed := range []string{"*", "+*", "00*", "900*", "+49*9*", "spam*", "+49"} {
		if pattern, err := mustBeIn(t, "DE").CallerPattern(typed); err == nil {
			t.Errorf("%q is accepted as %q", typed, pattern)
		}
	}
}
