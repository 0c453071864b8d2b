package apitest

import (
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

// A tariff with many rates is listed in pages to those who ask for them, and whole to others.
func TestRatesInPages(t *testing.T) {
	f := newFixture(t, false)
	const path = "/api/v1/tariffs/conferencing/rates"
	set := func(body string) v1.Rate {
		t.Helper()
		return put[v1.Rate](f, http.StatusOK, http.MethodPut, path, strings.Replace(body, "{", `{"perMinute":"0.08","firstSeconds":60,"nextSeconds":60,`, 1))
	}
	for _, prefix := range []string{"4989", "49", "4930"} { // next to others, the first of a prefix has always been
		if r := set(`{"prefix":"` + prefix + `"}`); !r.From.IsZero() {
			t.Errorf("the first rate of %s is from %v", prefix, r.From)
		}
	}
	if r := set(`{"prefix":"49","connect":"0.01"}`); !r.From.Equal(f.clock.Now().Truncate(time.Microsecond)) {
		t.Errorf("the second is from %v", r.From)
	}
	whole := put[v1.Page[v1.Rate]](f, http.StatusOK, http.MethodGet, path, "")
	if len(whole.Items) < 5 || whole.Next != "" {
		t.Errorf("%+v", whole)
	}
	var paged []v1.Rate
	for after := ""; ; {
		page := put[v1.Page[v1.Rate]](f, http.StatusOK, http.MethodGet, path+"?limit=2&after="+url.QueryEscape(after), "")
		paged = append(paged, page.Items...)
		if after = page.Next; after == "" {
			break
		}
	}
	if !reflect.DeepEqual(paged, whole.Items) {
		t.Errorf("%+v\nwant\n%+v", paged, whole.Items)
	}
	for _, cursor := range []string{"x", "conferencing/49/soon"} {
		if status, text := f.ask("operator", http.MethodGet, path+"?after="+cursor, ""); status != http.StatusUnprocessableEntity || !strings.Contains(text, "previous page") {
			t.Errorf("%s: %d %s", cursor, status, text)
		}
	}
}

// Many rates are set at once, or none, and the audit trail has one entry of them.
func TestManyRates(t *testing.T) {
	f := newFixture(t, false)
	const path = "/api/v1/tariffs/conferencing/rates"
	rate := func(prefix, more string) string {
		return `{"service":"outgoing","prefix":"` + prefix + `","perMinute":"0.08","firstSeconds":60,"nextSeconds":60` + more + `}`
	}
	count := func() int { return len(put[v1.Page[v1.Rate]](f, http.StatusOK, http.MethodGet, path, "").Items) }
	before := count()
	if status, text := f.ask("operator", http.MethodPost, path, `{"rates":[`+rate("+49 89", "")+`,`+rate("43", `,"from":"2020-01-01T00:00:00Z"`)+`]}`); status != http.StatusUnprocessableEntity || count() != before {
		t.Errorf("with one that has begun: %d %s, and %d rates", status, text, count()-before)
	}
	if status, text := f.ask("operator", http.MethodPost, path, `{"rates":[`+rate("+49 89", "")+`,`+rate("43", "")+`]}`); status != http.StatusNoContent || count() != before+2 {
		t.Errorf("%d %s, and %d rates", status, text, count()-before)
	}
	entries := put[v1.Page[v1.TrailEntry]](f, http.StatusOK, http.MethodGet, "/api/v1/audit?operation=put-rates&newest=true&limit=1", "")
	if len(entries.Items) != 1 || entries.Items[0].ObjectName != "conferencing" || len(entries.Items[0].Fields) == 0 {
		t.Errorf("%+v", entries.Items)
	}
}

// A batch is set whole or not at all.
func TestRateBatch(t *testing.T) {
	f := newFixture(t, false)
	const path = "/api/v1/tariffs/conferencing/rates"
	send := func(token, body string) (int, string) { return f.post(token, path+"/batch", body) }
	const good = `{"service":"outgoing","prefix":"49","perMinute":"0.08","firstSeconds":60,"nextSeconds":60}
{"service":"outgoing","prefix":"49900","state":"blocked","perMinute":"0","firstSeconds":1,"nextSeconds":1}
`
	before := len(put[v1.Page[v1.Rate]](f, http.StatusOK, http.MethodGet, path, "").Items)
	for wrong, want := range map[string]string{
		`{"prefix":"43","firstSeconds":1,"nextSeconds":1}`:                         "line 3: write one rate",
		`{"prefix":"43","perMinute":"1","firstSeconds":1,"nextSeconds":1,"fee":1}`: "line 3: invalid rate",
		`{"prefix":"43","perMinute":"1"}`:                                          "first interval",
		strings.Repeat("{}\n", v1.MaxBatchRates):                                   "limit is 250000",
	} {
		if status, text := send("operator", good+wrong); status != http.StatusUnprocessableEntity || !strings.Contains(text, want) {
			t.Errorf("%.80s: %d %s", wrong, status, text)
		}
	}
	if status, text := send("customer", good); status != http.StatusForbidden {
		t.Errorf("a customer: %d %s", status, text)
	}
	if n := len(put[v1.Page[v1.Rate]](f, http.StatusOK, http.MethodGet, path, "").Items); n != before {
		t.Errorf("%d rates were set", n-before)
	}
	status, text := send("operator", good)
	rates := put[v1.Page[v1.Rate]](f, http.StatusOK, http.MethodGet, path, "").Items
	if status != http.StatusOK || len(rates) != before+2 || rates[len(rates)-1].State != v1.RateBlocked {
		t.Errorf("%d %s: %+v", status, text, rates)
	}
}

func TestAnUnchangedRateGetsNoSuccessor(t *testing.T) {
	f := newFixture(t, false)
	for _, price := range []string{"0.01", "0.01", "0.02", "0.02", "0.01"} {
		f.clock.Advance(time.Minute)
		f.answers(200, "operator", "PUT", "/tariffs/spare/rates", `{"prefix":"+49","perMinute":"`+price+`","firstSeconds":1,"nextSeconds":1}`)
	}
	if text := f.answers(200, "operator", "GET", "/tariffs/spare/rates", ""); strings.Count(text, "perMinute") != 3 {
		t.Errorf("the rates are %s; want one for each of the three changes", text)
	}
}
