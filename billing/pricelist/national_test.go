package pricelist

import (
	"fmt"
	"strings"
	"testing"
)

func TestListsWithoutCountryCodes(t *testing.T) {
	for _, c := range []struct{ heading, cells, code, want string }{
		{"NPANXX", "212555 252555", "", "[1212555 1252555]"},
		{"NPA-NXX", "212-555 1252555", "", "[1212555 1252555]"},
		{"NPANXX", "01149", "", "no North American area code"},
		{"Prefix", "212555 252555", "", "add --country-code 1"},
		{"Prefix", "447700 447800", "", "[447700 447800] [] []"},
		{"Prefix", "212555 252555", "+1", "[1212555 1252555] [] []"},
		{"Prefix", "030 89 0160-0161 +43", "49", "[43 49160 49161 4930 4989] [] []"},
		{"Prefix", "06", "39", "[3906]"},
		{"Prefix", "4930 4989", "49", "begin with 49 already"},
		{"Prefix", "30", "DE", "no country has it"},
	} {
		file := c.heading + ",Rate\n" + strings.ReplaceAll(c.cells+" ", " ", ",0.01\n")
		list, err := Read([]byte(file), Options{CountryCode: c.code})
		got := fmt.Sprint(err)
		if err == nil {
			var prefixes []string
			for _, p := range list.Prices {
				prefixes = append(prefixes, p.Prefix)
			}
			got = fmt.Sprint(prefixes, list.Problems, list.Warnings)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s %s with the code %q: %s; want %s", c.heading, c.cells, c.code, got, c.want)
		}
	}
}
