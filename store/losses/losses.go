package losses

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Evidence is the database's information about its lost commits.
type Evidence struct {
	// Rewinds are those that no operator has acknowledged, by their beginning.
	Rewinds []store.Rewind
	// Watermarks has the times of each node's watermarks in ascending order. A node has one for each disk that it has had.
	Watermarks map[string][]time.Time
	// Removed has the times at which an operator has declared nodes lost.
	Removed   map[string]time.Time
	Copies    []Copy // by their beginning
	Conflicts []Conflict
	Gaps      []Gap
}

// Gap is a period that neither the database nor any journal knows, as after a restore when all disks were lost. It lasts from the last
// watermark until a node started on a new or stale disk. The nodes may have been down for any part of it.
type Gap struct{ From, To time.Time }

// Lost describes the gap to an operator.
func (g Gap) Lost() string {
	return fmt.Sprintf("The database has no records from %s to %s, and no node that was running has returned with its disk. "+
		"Any charges, payments, configuration changes and erasures of that period are lost.",
		g.From.UTC().Format(Layout), g.To.UTC().Format(Layout))
}

// Copy says that another node has delivered the charges that a node recorded in a period.
type Copy struct {
	Node, Holder string
	From, Until  time.Time
}

// Conflict is a configuration change or a payment that was not replayed, or not wholly.
type Conflict struct {
	At           time.Time
	Node, Reason string // of its dead letter
}

// Span is one loss of commits.
type Span struct {
	store.Rewind
	// Incomplete nodes have replayed journals that do not cover the span.
	Incomplete []string
	// Absent nodes have not replayed their journals yet. Replaced ones have lost them, and so have Removed ones.
	Absent, Replaced, Removed []Stranded
	Conflicts                 []Conflict
}

// Stranded is a node whose journal is not replayed.
type Stranded struct {
	Node string
	// Copied is the time up to which the database has its charges all the same; zero: it has none of the span.
	Copied time.Time
}

// Spans has one for the rewinds that overlap: each node reports the same event.
func (e Evidence) Spans() (spans []Span) {
	for list := e.Rewinds; len(list) > 0; {
		s := Span{Rewind: list[0]}
		for first := true; len(list) > 0 && (first || !list[0].From.After(s.To)); list, first = list[1:], false {
			if w := list[0]; w.Incomplete {
				s.Incomplete = append(s.Incomplete, w.Journal.Node)
			}
			s.To = slices.MaxFunc([]time.Time{s.To, list[0].To}, time.Time.Compare)
			s.NoticedAt = slices.MinFunc([]time.Time{s.NoticedAt, list[0].NoticedAt}, time.Time.Compare)
		}
		for _, node := range slices.Sorted(maps.Keys(e.Watermarks)) {
			times := e.Watermarks[node]
			switch i := slices.IndexFunc(times, s.Strands); {
			case i < 0:
			case s.Strands(times[len(times)-1]) && e.Removed[node].After(times[len(times)-1]):
				s.Removed = append(s.Removed, e.stranded(node, times[i]))
			case s.Strands(times[len(times)-1]):
				s.Absent = append(s.Absent, e.stranded(node, times[i]))
			default: // a later journal is up to date
				s.Replaced = append(s.Replaced, e.stranded(node, times[i]))
			}
		}
		for _, c := range e.Conflicts {
			if c.At.After(s.From.Add(-store.WatermarkSlack)) && c.At.Before(s.To.Add(store.WatermarkSlack)) {
				s.Conflicts = append(s.Conflicts, c)
			}
		}
		spans = append(spans, s)
	}
	return spans
}

// stranded follows the copies of a node from its last watermark to their first gap.
func (e Evidence) stranded(node string, watermark time.Time) Stranded {
	s, reached := Stranded{Node: node}, watermark
	for _, c := range e.Copies {
		if c.Node == node && !c.From.After(reached) && c.Until.After(reached) {
			s.Copied, reached = c.Until, c.Until
		}
	}
	return s
}

// Layout is that of the times in messages.
const Layout = time.DateTime + " UTC"

// namedConflicts is how many conflicts Lost names.
const namedConflicts = 10

// Pending has a sentence for each node whose records may still come back.
func (s Span) Pending() (sentences []string) {
	for _, n := range s.Absent {
		text := "The records of " + n.Node + " are not replayed yet"
		if !n.Copied.IsZero() {
			text += ", except its charges until " + n.Copied.UTC().Format(Layout)
		}
		sentences = append(sentences, text+"; exports of new usage records wait for them.")
	}
	return sentences
}

// Lost has a sentence for each thing that does not come back by itself.
func (s Span) Lost() (sentences []string) {
	for _, n := range s.Replaced {
		sentences = append(sentences, n.loss("has lost a disk"))
	}
	for _, n := range s.Removed {
		sentences = append(sentences, n.loss("was declared lost")+" Exports of new usage records wait until the alarm is acknowledged.")
	}
	if len(s.Incomplete) > 0 {
		sentences = append(sentences, "Charges are lost: the journal of "+strings.Join(s.Incomplete, ", ")+" does not cover the whole period.")
	}
	for _, c := range s.Conflicts[:min(len(s.Conflicts), namedConflicts)] {
		sentences = append(sentences, fmt.Sprintf("Not replayed (a dead letter at %s): %s.", c.Node, c.Reason))
	}
	if more := len(s.Conflicts) - namedConflicts; more > 0 {
		sentences = append(sentences, fmt.Sprintf("%d more changes or payments are dead letters.", more))
	}
	return sentences
}

func (n Stranded) loss(event string) string {
	if n.Copied.IsZero() {
		return "The charges of " + n.Node + " in that period are lost with a disk, and so are its payments and changes if it reached no other node."
	}
	return fmt.Sprintf("%s %s; its charges until %s are back from a copy, those of calls in progress too. Any later ones on that disk are lost.",
		n.Node, event, n.Copied.UTC().Format(Layout))
}
