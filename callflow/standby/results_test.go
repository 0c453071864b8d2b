package standby

import (
	"strconv"
	"testing"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/store"
)

func TestResultIndex(t *testing.T) {
	var f resultIndex
	f.add(result{"x", 1, false})
	first := f.of("x", 0)
	f.add(result{"x", 1, false})
	if second := f.of("x", 0); first.Moved || first.Attempt == 0 || second.Attempt <= first.Attempt {
		t.Errorf("two failed takeovers: %+v, %+v", first, second)
	}
	f.add(result{"x", 1, true})
	f.add(result{"x", 1, false}) // of the node that has forwarded the takeover
	if !f.of("x", 0).Moved {
		t.Error("a failure at one node hides the success at another")
	}
	if back := f.of("x", 2); back != (ownership.SiteOutcome{}) {
		t.Errorf("a call that has come back: %+v", back)
	}
}

func TestResultsArePagedAndBounded(t *testing.T) {
	var l resultLog
	const all = 2*maxResults + 1
	for i := range all {
		l.add("a", result{store.CallID(strconv.Itoa(i)), 1, true})
	}
	p, got := page{Open: true, Cursor: cursor{"of an earlier run", all}}, 0
	for p.Open {
		p = l.since("a", p.Cursor)
		got += len(p.Results)
	}
	if got != maxResults+1 || l.moved("0", 1) || !l.moved(store.CallID(strconv.Itoa(maxResults)), 1) {
		t.Errorf("%d results are kept, want the last %d", got, maxResults+1)
	}
	release := l.hold("a")
	if other := l.since("c", cursor{}); !l.since("a", p.Cursor).Open || other.Open || len(other.Results) > 0 {
		t.Error("a takeover under way must hold up its own site, and no other")
	}
	release()
	if l.since("a", p.Cursor).Open {
		t.Error("the page stays open")
	}
}
