package check

import (
	"encoding/json"
	"os"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// A recorded lab run, whose home site was partitioned for half a minute, passes all checks, and each has data. It fails without the audio
// that the other site's callers heard after the cut.
func TestRunOfALab(t *testing.T) {
	text, err := os.ReadFile("testdata/home-cut.json")
	if err != nil {
		t.Fatal(err)
	}
	var r history.Run
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatal(err)
	}
	for _, v := range All(r, Budgets{}) {
		for _, b := range v.Broken {
			t.Errorf("%s: %s", v.Name, b.What)
		}
		if v.Checked == 0 {
			t.Errorf("%s has looked at nothing", v.Name)
		}
	}
	mended := r.Faults[0].To
	for i := range r.Calls {
		if r.Calls[i].Site != "b" {
			continue
		}
		for j, h := range r.Calls[i].Hears {
			if h.To.After(mended) && h.From.Before(mended) {
				r.Calls[i].Hears[j].To = mended.Add(-10 * time.Second)
			}
		}
	}
	if Kept(All(r, Budgets{})) {
		t.Error("callers of b heard nobody for a minute, and all is well")
	}
}
