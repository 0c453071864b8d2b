package telephone

import (
	"strings"
	"testing"

	"github.com/nyaruka/phonenumbers/v2"
)

func TestBareEmergency(t *testing.T) {
	for region, numbers := range map[Region]map[string]string{
		"US": {
			"911": "911", "9911": "911", "8911": "911", "1911": "911", "91911": "911", "0111911": "911", "90111911": "911", "91112": "112",
			"5911": "", "9115550100": "", "5551911": "", "9119": "", "9999": "", "01191911": "",
			"*82911": "911", "*821911": "", "*82": "", "*83911": "", "141911": "",
		},
		"DE": {
			"0112": "112", "00110": "110", "49112": "112", "490112": "112", "0049112": "112", "00049112": "112", "9911": "911",
			"0911": "", "49911": "", "8112": "", "089112": "", "0043112": "", "030112": "",
			"#31#112": "112", "*31#110": "110", "*31*112": "112", "#31#911": "", "#31#089112": "",
		},
		"ES": {"901134112": ""}, // a complete number
		"GB": {"9999": "999", "44999": "999", "90044999": "999", "01999": "", "141999": "999", "1470112": "112"},
		"AU": {"0000": "000", "61000": "000", "001161000": "000", "1000": "", "1831000": "000"},
		"NZ": {"1111": "111", "8111": ""},
		"JP": {"184110": "110", "186119": "119"},
		"":   {"9112": "112", "0911": "911", "49112": ""},
	} {
		for dialled, want := range numbers {
			if got, _ := region.BareEmergency(dialled); got != want || want != "" && !MayBeEmergency(dialled) {
				t.Errorf("%s in %q is the emergency number %q (possible: %t), want %q", dialled, region, got, MayBeEmergency(dialled), want)
			}
		}
	}
}

// In every country the general number survives the usual prefixes, and an ordinary number that ends in it stays ordinary.
func TestEmergencyPrefixesInAllCountries(t *testing.T) {
	for name := range phonenumbers.GetSupportedRegions() {
		region := Region(name)
		general := region.GeneralEmergency()
		if main, listed := mainEmergency[region]; listed && general[0] != main {
			t.Errorf("the general numbers of %s are %v, want %s first", name, general, main)
		}
		if len(general) == 0 {
			continue
		}
		for _, prefix := range []string{"", "9", "0", region.Code(), "00" + region.Code()} {
			dialled := prefix + general[0]
			if got, _ := region.BareEmergency(dialled); got != general[0] || !MayBeEmergency(dialled) {
				t.Errorf("%s in %s is the emergency number %q, want %s", dialled, name, got, general[0])
			}
		}
		national := phonenumbers.NormalizeDigitsOnly(phonenumbers.Format(phonenumbers.GetExampleNumber(name), phonenumbers.NATIONAL))
		ordinary := national[:len(national)-len(general[0])] + general[0]
		if got, found := region.BareEmergency(ordinary); found && len(ordinary) > longestShort {
			t.Errorf("the ordinary number %s in %s is taken for %s", ordinary, name, got)
		}
	}
}

func TestEmergencyAtCarrier(t *testing.T) {
	for _, c := range []string{"US 112 911", "AU 112 000", "NL 911 112", "PL 999 999", "DE 110 110", "GB 112 112", " 112 112"} {
		f := strings.Split(c, " ")
		if got := Region(f[0]).EmergencyAtCarrier(f[1]); got != f[2] {
			t.Errorf("a carrier in %q gets %s for %s, want %s", f[0], got, f[1], f[2])
		}
	}
}
