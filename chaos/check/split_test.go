package check

import (
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/chaos/history"
)

// eve and fay take places after 40 s. eve hears and sees fay until a time, and fay does not hear eve after 41 s.
func TestPlacesAreKeptApart(t *testing.T) {
	room1, hearsES, interpretsES := history.Place{Room: 1}, history.Place{Language: "es"}, history.Place{Language: "es", Interprets: true}
	for _, tt := range []struct {
		eve, fay history.Place
		until    float64
		leaks    int
		gap      bool
	}{
		{eve: room1, until: 41},
		{eve: room1, until: 100, leaks: 2},
		{eve: room1, fay: history.Place{Room: 2}, until: 100, leaks: 2},
		{eve: room1, fay: room1, until: 41, gap: true},
		{fay: interpretsES, until: 100, leaks: 1, gap: true},
		{eve: hearsES, fay: interpretsES, until: 100, gap: true},
	} {
		r := healthy()
		e, f := &r.Calls[eve-1], &r.Calls[fay-1]
		e.Placed, f.Placed = history.Placed{Place: tt.eve, From: at(40), To: at(41)}, history.Placed{Place: tt.fay, From: at(40), To: at(41)}
		e.Hears, f.Hears = []history.Span{{Who: fay, From: at(3), To: at(tt.until)}}, []history.Span{{Who: eve, From: at(3), To: at(41)}}
		e.Sees = e.Hears
		w := newWorld(r, Budgets{})
		broken := w.privacy().Broken
		if len(broken) != tt.leaks || tt.leaks > 0 && !strings.Contains(broken[0].What, "from its own place") {
			t.Errorf("%+v: %v", tt, broken)
		}
		if gap := slices.ContainsFunc(w.listen().lapses, lapse.tooLong); gap != tt.gap {
			t.Errorf("%+v: a gap: %v", tt, gap)
		}
	}
}
