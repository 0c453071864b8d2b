package telephone

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

func TestOneNumberOrABlock(t *testing.T) {
	germany, err := In("DE")
	if err != nil {
		t.Fatal(err)
	}
	read := func(text string) string {
		keys, err := germany.Block(text)
		key, notSingle := germany.Typed(text)
		if keys != nil && notSingle != nil {
			return fmt.Sprint(len(keys), " from ", keys[0], " to ", keys[len(keys)-1])
		} else if err := cmp.Or(err, notSingle); err != nil {
			return err.Error()
		}
		return "only " + key + "."
	}
	for text, want := range map[string]string{
		"+49 89 55502 00-99":        "100 from 49895550200 to 49895550299",
		"089/55502-00–29":           "30 from 49895550200 to 49895550229",
		"+49 89 555 0300 - 0309":    "10 from 49895550300 to 49895550309",
		"+49 89 5550210..25":        "16 from 49895550210 to 49895550225",
		"089 5550298 - 089 5550301": "4 from 49895550298 to 49895550301",
		"+1 212-555-0100-0199":      "100 from 12125550100 to 12125550199",
		"2000 to 2004":              "5 from 2000 to 2004",

		"+1 212-555-0100":     "only 12125550100.",
		"089/55502-0":         "only 4989555020.",
		"089 55500-19":        "only 49895550019.",
		"+49 89 120-129":      "only 4989120129.",
		"0049 (0)33203/12345": "only 493320312345.",
		"+55 11 2340-6789":    "only 551123406789.",
		"+7 495 123-00-99":    "only 74951230099.",
		"+33 1.23.45.67.00":   "only 33123456700.",
		"+1-800-FLOWERS":      "only 18003569377.",

		"+49 89 55502 10-25":         "or a block as +49 89 55502 10..25",
		"+49 89 5550200-99":          "may be one number or a block",
		"+49 89 8880400-09":          "may be one number or a block",
		"+49 89 5550401 / 02":        "more than one number",
		"49895550401 49895550402":    "more than one number",
		"+49895550401; +49895550402": "more than one number",
		"+49 89 5550401 old":         "a remark",
		"49895550501.0":              "has decimals",
		"+49 89 5550299..00":         "not a block of 2 to 10000",
		"+49 89 55 00000-99999":      "not a block of 2 to 10000",
	} {
		if got := read(text); !strings.Contains(got, want) {
			t.Errorf("%s is read as %q, want %q", text, got, want)
		}
	}
}
