package telephone

import (
	"slices"
	"strings"
	"testing"

	"github.com/nyaruka/phonenumbers/v2"
)

func TestClassify(t *testing.T) {
	for _, c := range []struct {
		country, why string
		want         Class
		numbers      string
	}{
		{"", "no country", Foreign, "12125550123"},
		{"US", "states and territories", Domestic, "12125550123 19075550123 17875550123 13405550123 16715550123 16845550123"},
		{"US", "toll-free, also with a long vanity word", Domestic, "18005550123 18335550123 1800555012345"},
		{"US", "an unassigned area code", Domestic, "12995550123"},
		{"US", "the same calling code", Foreign, "18765550123 16585550123 18095550123 12845550123 14165550123 16005550123"},
		{"US", "surplus digits", Foreign, "187655501230 141655501230"},
		{"US", "dialling prefixes", Foreign, "118765550123 119005550123 1011442079460123 108765550123"},
		{"US", "900", Premium, "19005550123 190055501230 19001550123"},
		{"PR", "the mainland", Domestic, "12125550123"},
		{"CA", "shared toll-free numbers", Domestic, "14165550123 18005550123"},
		{"CA", "the US", Foreign, "12125550123 13105550123 17875550123"},
		{"JM", "its own", Domestic, "18760000000 18005550123"},
		{"JM", "other area codes", Foreign, "12125550123 12995550123"},
		{"RU", "area codes that begin with the national prefix", Domestic, "78121234567 78001234567"},
		{"RU", "Kazakhstan", Foreign, "77012345678 76001234567"},
		{"KZ", "Russia", Foreign, "74951234567 79123456789"},
		{"GB", "the Crown Dependencies", Domestic, "441481256789 441534456789 441624756789"},
		{"GB", "overseas territories", Foreign, "50031234 13452221234"},
		{"GB", "service charges", Premium, "449012345678 448712345678 448451234567"},
		{"IT", "the Vatican", Foreign, "390669812345"},
		{"FR", "overseas departments", Domestic, "262262161234 262269601234 590590201234 594594101234 596596301234"},
		{"FR", "the Pacific", Foreign, "687201234 68940412345"},
		{"FR", "under either code", Premium, "33891123456 262891123456"},
		{"RE", "the mainland", Domestic, "33123456789"},
		{"AU", "Christmas Island", Domestic, "61891641234"},
		{"NO", "Svalbard", Domestic, "4779123456"},
		{"FI", "Åland", Domestic, "358181234567"},
		{"DE", "long extensions, and an unassigned range", Domestic, "498912345678901 4914123456789"},
		{"DE", "listed blocks or not", Premium, "499001234567 499002234567 491377123456"},
		{"DE", "dialling prefixes", Foreign, "4909001234567 490018765550123"},
	} {
		classifier := in(t, c.country).Classifier()
		for number := range strings.FieldsSeq(c.numbers) {
			if got := classifier.Classify(number); got != c.want {
				t.Errorf("%s, %s: +%s has class %d, want %d", c.country, c.why, number, got, c.want)
			}
		}
	}
}

func TestClassifyTheExamplesOfAllRegions(t *testing.T) {
	for region := range phonenumbers.GetSupportedRegions() {
		country := in(t, region)
		classifier := country.Classifier()
		check := func(of string, kind phonenumbers.PhoneNumberType, surplus string, want Class) {
			if n := phonenumbers.GetExampleNumberForTypeInRegion(of, kind); n != nil && classifier.Classify(e164(n)+surplus) != want {
				t.Errorf("from %s, +%s%s of %s does not have class %d", region, e164(n), surplus, of, want)
			}
		}
		for _, own := range country.domesticRegions() {
			check(own, phonenumbers.FIXED_LINE, "", Domestic)
			check(own, phonenumbers.MOBILE, "", Domestic)
			check(own, phonenumbers.TOLL_FREE, "", Domestic)
			check(own, phonenumbers.PREMIUM_RATE, "", Premium)
			check(own, phonenumbers.PREMIUM_RATE, "0", Premium)
		}
		for _, other := range phonenumbers.GetRegionCodesForCountryCode(phonenumbers.GetCountryCodeForRegion(region)) {
			if !slices.Contains(country.domesticRegions(), other) {
				check(other, phonenumbers.FIXED_LINE, "", Foreign)
				check(other, phonenumbers.FIXED_LINE, "0", Foreign)
			}
		}
	}
}

func BenchmarkClassify(b *testing.B) {
	for _, c := range [][2]string{{"US", "12125550123"}, {"US", "18765550123"}, {"DE", "4989123456"}, {"GB", "447400123456"}} {
		b.Run(c[0]+"+"+c[1], func(b *testing.B) {
			country, err := In(c[0])
			if err != nil {
				b.Fatal(err)
			}
			classifier := country.Classifier()
			for b.Loop() {
				classifier.Classify(c[1])
			}
		})
	}
}
