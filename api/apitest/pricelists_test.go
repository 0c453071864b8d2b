package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/testenv"
)

const spareRates = "/api/v1/tariffs/spare/rates"

func (f *fixture) importPrices(query, file string) (report v1.RateImport) {
	f.Helper()
	status, text := f.post("operator", spareRates+"/import?"+query, file)
	if status != http.StatusOK {
		f.Fatalf("%d %s", status, text)
	}
	f.must(json.Unmarshal([]byte(text), &report))
	return report
}

func (f *fixture) wantsRates(query, want string) {
	f.Helper()
	var got []string
	for _, r := range put[v1.Page[v1.Rate]](f, http.StatusOK, http.MethodGet, spareRates+"?"+query, "").Items {
		got = append(got, strings.Join(strings.Fields(fmt.Sprintln(r.Prefix, r.Name, r.PerMinute, r.State)), " "))
	}
	if strings.Join(got, ", ") != want {
		f.Errorf("the rates for %q are %q, want %s", query, got, want)
	}
}

func TestPriceListIsPreviewedAndApplied(t *testing.T) {
	f := newFixture(t, false)
	var err error
	f.config.Country, err = telephone.In("RU") // where 86 is also the start of a national number
	f.must(err)
	f.server.Config.Handler = api.New(f.config)
	f.importPrices("", "Destination;Code;Rate;Billing\nAustria;43;0,02;60/1\nGermany;49;0,01;60/1\nChina;86;0,05;60/1\n")
	const before = "43 Austria 0.02, 49 Germany 0.01, 86 China 0.05"
	f.wantsRates("", before)
	f.clock.Advance(time.Minute)

	const list, options = "Code,Our offer\n49,0.015\n49151,0.08\n49900,blocked\n86,0.05\n", "replace=true&first=60&next=1&column=price=2"
	preview := f.importPrices(options+"&dryRun=true", list)
	counts := []int{preview.New.Count, preview.Changed.Count, preview.Blocked.Count, preview.Removed.Count, preview.Unchanged}
	if !reflect.DeepEqual(counts, []int{1, 1, 1, 1, 1}) {
		t.Fatalf("%+v", preview)
	}
	if c := preview.Changed.Items[0]; fmt.Sprintln(c.Row, c.New.Prefix, c.Old.PerMinute, c.New.PerMinute) != "2 49 0.01 0.015\n" {
		t.Errorf("%+v", c)
	}
	for _, c := range []struct {
		query, file string
		status      int
		want        string
	}{
		{options + "&expect=" + preview.Digest, list + "44,0.03\n", http.StatusConflict, "since the preview"},
		{options + "&skipUnread=true", list + "44,ask\n", http.StatusUnprocessableEntity, "row 6"},
		{"", "Code,Rate (EUR)\n44,0.03\n", http.StatusUnprocessableEntity, "the tariff in USD"},
	} {
		if status, text := f.post("operator", spareRates+"/import?"+c.query, c.file); status != c.status || !strings.Contains(text, c.want) {
			t.Errorf("%s: %d %s", c.query, status, text)
		}
	}
	f.wantsRates("", before)

	f.importPrices(options+"&expect="+preview.Digest, list)
	f.wantsRates("current=true", "49 Germany 0.015, 49151 0.08, 49900 0.00 blocked, 86 China 0.05")
	f.wantsRates("current=true&search=%2B49+151+1234", "49 Germany 0.015, 49151 0.08")
	f.wantsRates("search=austr", "43 Austria 0.02, 43 Austria 0.00 removed")
}

func TestLargePriceList(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	list := func(prefixes int, price string) string {
		var file strings.Builder
		file.WriteString("Destination,Code,Rate,Billing,Effective date\n")
		for i := range prefixes {
			fmt.Fprintf(&file, "Germany Mobile Network %d,%d,%s,60/1,2026-01-01\n", i, 49_100_000+i, price)
		}
		return file.String()
	}
	if r := f.importPrices("", list(100_000, "0.01")); r.New.Count != 100_000 || len(r.New.Items) != 100 {
		t.Fatalf("%d new, %d shown", r.New.Count, len(r.New.Items))
	}
	f.wantsRates("current=true&limit=50&search=network+99999", "49199999 Germany Mobile Network 99999 0.01")
	if r := f.importPrices("dryRun=true", list(v1.MaxBatchRates, "0.02")); r.Changed.Count != 100_000 || r.New.Count != 150_000 {
		t.Errorf("%d changed, %d new", r.Changed.Count, r.New.Count)
	}
	status, text := f.post("operator", spareRates+"/import", list(v1.MaxBatchRates+1, "0.02"))
	if status != http.StatusUnprocessableEntity || !strings.Contains(text, "more than 250000 prefixes") {
		t.Errorf("%d %s", status, text)
	}
}
