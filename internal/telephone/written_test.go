package telephone

import "testing"

func TestStored(t *testing.T) {
	for _, c := range []struct{ region, key, want string }{
		{"", "4989123456", "+4989123456"},
		{"", "18665552637", "+18665552637"},
		{"", "089123456", "089123456"},
		{"", "18001", "18001"},
		{"", "conference", "conference"},
		{"DE", "089123456", "+4989123456"},
		{"DE", "33123456789", "+33123456789"},
		{"US", "6463334444", "+16463334444"}, // and not of New Zealand
		{"US", "4989123456", "+4989123456"},
	} {
		var country Country
		if c.region != "" {
			var err error
			if country, err = In(c.region); err != nil {
				t.Fatal(err)
			}
		}
		if got := country.Stored(c.key).String(); got != c.want {
			t.Errorf("%s in %q: %s, want %s", c.key, c.region, got, c.want)
		}
	}
}
