package apitest

import (
	"strings"
	"testing"
)

func TestANumberBlockIsOneEntry(t *testing.T) {
	newFixture(t, false).exchanges([]exchange{
		{"operator", "POST /numbers", `{"number":"+49 89 555 0000-0999","customerId":"one"}`, 201, `"lastNumber":"49895550999"`},
		{"operator", "GET /numbers/49895550042", "", 200, `"codeSpace":"49895550000"`},
		{"operator", "POST /numbers", `{"number":"+49 89 5550999..1001"}`, 409, "49895550999 already exists"},
		{"operator", "GET /numbers/49895551000", "", 404, ""},
		{"operator", "PATCH /numbers/49895550040..49", `{"earlyMedia":true,"language":"xx"}`, 200, ""},
		{"operator", "GET /setup/warnings", "", 200, "The same holds for 9 more"},
		{"operator", "GET /numbers/49895550042", "", 200, `"earlyMedia":true`},
		{"operator", "DELETE /numbers/49895550000..1000", "", 404, "49895551000"},
		{"operator", "DELETE /numbers/49895550000..999", "", 204, ""},
		{"operator", "GET /numbers/49895550042", "", 404, ""},
	})
}

func TestADryRunShowsTheNumbersAsStored(t *testing.T) {
	f := newFixture(t, false)
	f.answers(201, "operator", "POST", "/numbers", `{"number":"49895550207"}`)
	for row, want := range map[string]string{
		"+1 212-555-0100,,":                          `"new":"12125550100"`,
		"+49 89 55502 00-99,,":                       `"new":99,"changed":0,"same":1,"refused":0`,
		"+49 89 5550401 / 02,,":                      "more than one number",
		"49895550501.0,,":                            "has decimals",
		"2000,+49 171 1234567,account one":           `"new":"tel:+491711234567"`,
		"2000..9,sip:bob@conclave,account one":       `no user or group \"bob\"; add it, or change the destination: line 2"`,
		"10000..19999,,\n20000..29999,,\n30000..1,,": "import it in parts",
	} {
		if _, text := f.upload("operator", "numbers?dryRun=true", "number,forward to,account\n"+row+"\n"); !strings.Contains(text, want) {
			t.Errorf("%s: %.500s; want %s", row, text, want)
		}
	}
}
