package telephone

import (
	"slices"
	"strings"
	"testing"

	"github.com/nyaruka/phonenumbers/v2"
	"pgregory.net/rapid"
)

func in(t testing.TB, region string) Country {
	c, err := In(region)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Numbers from SIP messages are normalized by the node's country.
func TestKeys(t *testing.T) {
	for _, c := range []struct{ country, user, key, shown string }{
		{"", "18665552637", "18665552637", "18665552637"},
		{"", "+18665552637", "18665552637", "+18665552637"},
		{"", "%2B18665552637", "18665552637", "+18665552637"},
		{"", "+1-866-555-2637", "18665552637", "+18665552637"},
		{"", "+1.866.555.2637", "18665552637", "+18665552637"},
		{"", "+1(866)555-2637", "18665552637", "+18665552637"},
		{"", "+18665552637;npdi;rn=+12025550100", "18665552637", "+18665552637"},
		{"", "+18665552637%3Bnpdi", "18665552637", "+18665552637"},
		{"", "+18665552637;cpc=ordinary;isub=12;tgrp=a;trunk-context=b", "18665552637", "+18665552637"},
		{"", "+18665552637;phone-context=+1", "18665552637", "+18665552637"},
		{"", "tel:+1-866-555-2637;ext=7", "18665552637", "+18665552637"},
		{"", "866-555-2637;phone-context=+1", "18665552637", "+18665552637"},
		{"", "866-555-2637;Phone-Context=+1-866", "18665552637", "+18665552637"},
		{"", "089123456;phone-context=+49", "4989123456", "+4989123456"},
		{"US", "tel:30-12345678;phone-context=+49", "493012345678", "+493012345678"},
		{"DE", "tel:2079460000;phone-context=+44", "442079460000", "+442079460000"},
		{"DE", "4989123456;phone-context=+49", "4989123456", "+4989123456"},
		{"DE", "3012345678;phone-context=+49-89", "3012345678", "3012345678"},
		{"DE", "116117;phone-context=+49", "116117", "116117"},
		{"", "911;phone-context=+1", "911", "911"},
		{"", "110;phone-context=+49", "110", "110"},
		{"", "8665552637;phone-context=example.com", "8665552637", "8665552637"},
		{"US", "8665552637;phone-context=example.com", "18665552637", "+18665552637"},
		{"DE", "03012345678;phone-context=example.com", "493012345678", "+493012345678"},
		{"DE", "00442079460000;phone-context=example.com", "442079460000", "+442079460000"},
		{"DE", "2079460000;phone-context=example.co.uk", "2079460000", "2079460000"},
		{"DE", "03012345678;phone-context=+999", "03012345678", "03012345678"},
		{"", "００１", "001", "001"},
		{"", "٠٨٩١٢٣", "089123", "089123"},
		{"", "0049891234567", "0049891234567", "0049891234567"},
		{"", "*31%2318665552637", "*31#18665552637", "*31#18665552637"},

		{"DE", "089123456", "4989123456", "+4989123456"},
		{"de", "0049 89 123456", "4989123456", "+4989123456"},
		{"DE", "4989123456", "4989123456", "+4989123456"},
		{"DE", "18665552637", "18665552637", "18665552637"},
		{"DE", "110", "110", "110"},
		{"US", "8665552637", "18665552637", "+18665552637"},
		{"US", "011498912345678", "498912345678", "+498912345678"},
		{"US", "498912345678", "498912345678", "498912345678"},
		{"US", "911", "911", "911"},
		{"IT", "0612345678", "390612345678", "+390612345678"},
		{"ES", "911234567", "34911234567", "+34911234567"},
		{"RU", "84951234567", "74951234567", "+74951234567"},

		{"DE", "alice", "alice", "alice"},
		{"DE", "conf-17", "conf-17", "conf-17"},
		{"", "%61lice;x=1", "%61lice;x=1", "%61lice;x=1"},
		{"", "100%", "100%", "100%"},
		{"", "1+2", "1+2", "1+2"},
		{"", "+", "+", "+"},
		{"", "", "", ""},
	} {
		n := in(t, c.country).Read(c.user)
		if n.Key() != c.key || n.String() != c.shown {
			t.Errorf("%s %q: key %q, shown as %q", c.country, c.user, n.Key(), n)
		}
	}
}

// A stored number is found in any form.
func TestForms(t *testing.T) {
	for _, c := range []struct{ country, user, forms string }{
		{"", "+4989123456", "4989123456"},
		{"DE", "+4989123456", "4989123456 089123456"},
		{"DE", "004989123456", "004989123456 4989123456 089123456"},
		{"DE", "089123456", "089123456 4989123456"},
		{"US", "+18665552637", "18665552637 8665552637"},
		{"US", "+4989123456", "4989123456"},
		{"US", "alice", "alice"},
	} {
		if got := strings.Join(slices.Collect(in(t, c.country).Read(c.user).Forms()), " "); got != c.forms {
			t.Errorf("%s %q: %s", c.country, c.user, got)
		}
	}
}

func TestTyped(t *testing.T) {
	for _, c := range []struct{ country, text, want string }{
		{"", "+1 (866) 555-2637", "18665552637"},
		{"", "18665552637", "18665552637"},
		{"", "1-800-FLOWERS", "18003569377"},
		{"", "+44 (0)20 7946 0000", "442079460000"},
		{"", "\u202a+49 89 123456\u202c", "4989123456"},
		{"", "1866", "1866"},
		{"", "089/123456", "089123456"},
		{"DE", "089/123456", "4989123456"},
		{"DE", "tel:30-12345678;phone-context=+49", "493012345678"},
		{"US", "(866) 555-2637", "18665552637"},
	} {
		if got, err := in(t, c.country).Typed(c.text); got != c.want || err != nil {
			t.Errorf("%s %q: %q, %v", c.country, c.text, got, err)
		}
	}
	for text, fix := range map[string]string{
		"alice":                          "not a telephone number",
		"":                               "not a telephone number",
		"+1 866 555":                     "wrong length",
		"+999 866 555 2637":              "no such country",
		"+1 866 555 2637 ext. 12":        "without it",
		"+999 866 555 2637 x12":          "without it",
		"1-800-FLOWERS ext. 12":          "without it",
		"089 123450;ext=12":              "without it",
		"tel:+4989123450;ext=5":          "without it",
		"1-800-FLOWERS x12 ":             "without it",
		"3012345678;phone-context=+4989": "no whole number",
		"4989123456;phone-context=+1":    "no whole number",
		"3012345678;phone-context=a.b":   "no whole number",
		"3012345678;phone-context=":      "no whole number",
		"*31#18665552637":                "digits alone",
		"18665552637'; DROP TABLE":       "not a telephone number",
	} {
		if got, err := (Country{}).Typed(text); err == nil || !strings.Contains(err.Error(), fix) {
			t.Errorf("%q: %q, %v; want it to say %q", text, got, err, fix)
		}
	}
}

func TestPrefixes(t *testing.T) {
	for _, c := range []struct{ country, text, want string }{
		{"", "", ""},
		{"", "+49 89", "4989"},
		{"", "1866", "1866"},
		{"", "089", "089"},
		{"DE", "089", "4989"},
		{"DE", "0049 89", "4989"},
		{"DE", "00", "00"},
		{"DE", "1866", "1866"},
		{"US", "011 49", "49"},
		{"US", "866", "866"},
	} {
		if got, err := in(t, c.country).Prefix(c.text); got != c.want || err != nil {
			t.Errorf("%s %q: %q, %v", c.country, c.text, got, err)
		}
	}
	if _, err := (Country{}).Prefix("all"); err == nil {
		t.Error("letters were taken")
	}
}

func TestPatterns(t *testing.T) {
	for text, want := range map[string]string{
		"1866*": "1866*", "+1 (866) 555-????": "+1866555????", "conf-*": "conf-*", "*": "*", "": "", "１８６６*": "1866*",
	} {
		if got := Pattern(text); got != want {
			t.Errorf("%q: %q", text, got)
		}
	}
}

// In every country, a number that is dialled from there is the same as from elsewhere.
func TestNationalNumbersOfAllCountries(t *testing.T) {
	regions := phonenumbers.GetSupportedRegions()
	if len(regions) < 200 {
		t.Fatalf("only %d countries", len(regions))
	}
	for region := range regions {
		c := in(t, region)
		global := e164(phonenumbers.GetExampleNumber(region))
		if got := c.Read(c.within(global)).Key(); got != global {
			t.Errorf("%s: %s, dialled there as %s, became %s", region, global, c.within(global), got)
		}
	}
}

func TestUnknownCountry(t *testing.T) {
	for _, region := range []string{"XX", "Germany", "49", "001"} {
		if _, err := In(region); err == nil {
			t.Errorf("%q was taken", region)
		}
	}
}

// Separators, parameters and escapes never make another number, and a key is its own key.
func TestOneNumberHasOneKey(t *testing.T) {
	germany := in(t, "DE")
	rapid.Check(t, func(t *rapid.T) {
		digits := rapid.StringMatching(`[1-9][0-9]{6,14}`).Draw(t, "digits")
		written := rapid.SampledFrom([]string{"+", "%2B", "%2b", "tel:+"}).Draw(t, "plus")
		for _, d := range digits {
			written += string(d) + rapid.SampledFrom([]string{"", "", "", "-", ".", "%20", "("}).Draw(t, "separator")
		}
		written += rapid.SampledFrom([]string{"", ";npdi;rn=+12025550100", ";phone-context=+49", ";cpc=payphone"}).Draw(t, "parameters")
		for _, c := range []Country{{}, germany} {
			if n := c.Read(written); n.Key() != digits || n.String() != "+"+digits || (Country{}).Read(n.Key()).Key() != digits {
				t.Fatalf("%q: %q", written, n.Key())
			}
		}
	})
}

func FuzzRead(f *testing.F) {
	f.Add("+1-866;phone-context=+1")
	f.Add("08912;phone-context=+49")
	f.Add("%%2B\xff")
	c := in(f, "DE")
	f.Fuzz(func(t *testing.T, user string) {
		n := c.Read(user)
		if !n.Known() && n.Key() != user {
			t.Errorf("the name %q became %q", user, n.Key())
		}
		_, _ = c.Typed(user)
		_, _ = c.Prefix(user)
		Pattern(user)
	})
}

// A number without separators, as carriers send it, costs no memory to read.
func TestReadingIsCheap(t *testing.T) {
	if n := testing.AllocsPerRun(100, func() { _ = Country{}.Read("+18665552637;npdi").Key() }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

func BenchmarkRead(b *testing.B) {
	for _, c := range []struct{ name, region, user string }{
		{"international", "DE", "+18665552637"}, {"without plus", "DE", "18665552637"}, {"national", "DE", "089123456"}, {"no country", "", "089123456"},
	} {
		country := in(b, c.region)
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				country.Read(c.user).Key()
			}
		})
	}
}
