package crowd

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/chaos/history"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func at(looks int) time.Time {
	return time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC).Add(time.Duration(looks) * look)
}

// listen feeds the spans successive polls, from a start time.
func (s *spans) listen(first int, why absence, looks ...[]int) {
	for i, who := range looks {
		var all []heard
		for _, id := range who {
			all = append(all, heard{id, at(first + i)})
		}
		s.hear(at(first+i+1), all, func(int) absence { return why })
	}
}

func (s *spans) want(t *testing.T, want ...history.Span) {
	t.Helper()
	if got := s.all(); !reflect.DeepEqual(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// A continuously heard caller has one span. A gap splits it, and silence ends all spans.
func TestSpans(t *testing.T) {
	var s spans
	s.listen(0, missing, []int{1}, []int{1, 2}, []int{2}, []int{2, 1}, []int{2, 1})
	want := []history.Span{{Who: 1, From: at(0), To: at(2)}, {Who: 2, From: at(1), To: at(5)}, {Who: 1, From: at(3), To: at(5)}}
	s.want(t, want...)
	s.stop()
	s.listen(9, missing, []int{2})
	s.want(t, append(want, history.Span{Who: 2, From: at(9), To: at(10)})...)
	for i := range 2 * maxSpans {
		s.listen(i, missing, []int{i})
	}
	if len(s.over) != maxSpans {
		t.Errorf("%d spans are kept", len(s.over))
	}
}

// A pause is no gap if the speaker is heard after it, or left during it. Otherwise the gap began with the pause.
func TestPauses(t *testing.T) {
	var s spans
	s.listen(0, missing, []int{1})
	s.listen(1, pausing, nil, nil, []int{1}, nil)
	s.want(t, history.Span{Who: 1, From: at(0), To: at(5)})
	broken := spans{open: slices.Clone(s.open)}
	broken.listen(5, missing, nil)
	broken.want(t, history.Span{Who: 1, From: at(0), To: at(4)})
	s.listen(5, left, nil)
	s.want(t, history.Span{Who: 1, From: at(0), To: at(5)})
}

// In a crowded room callers speak in turns, a few at a time. A newly heard one may have been audible since its previous turn.
func TestTurns(t *testing.T) {
	r := &room{}
	var callers []*Caller
	for id := range 10 {
		c := &Caller{id: id + 1, room: r, ended: make(chan struct{})}
		c.since.Store(at(0).UnixNano())
		if id == 3 {
			c.seat.Role = history.Listener
		}
		if speaks, _, _ := c.turnAt(at(id)); !speaks {
			t.Errorf("in a room of %d caller %d does not speak", id, id)
		}
		callers = append(callers, c)
		r.enter(c)
	}
	r.changed.Store(0) // long ago
	spoken := map[*Caller]int{}
	begin := at(0).Truncate(turn).Add(3 * turn)
	for second := range 3 {
		now, speak := begin.Add(time.Duration(second)*turn), 0
		for _, c := range callers {
			speaks, long, before := c.turnAt(now)
			if !speaks {
				continue
			}
			spoken[c]++
			speak++
			if c.seat.Role != history.Listener && (long != 0 || before != now.Add(-2*turn) || callers[0].unheard(c, now) != before) {
				t.Errorf("caller %d speaks for %v, and did until %v", c.id, long, now.Sub(before))
			}
			if c.absent(now) == missing && c.seat.Role != history.Listener || c.absent(now.Add(settling)) != missing {
				t.Errorf("caller %d may be absent after, not before %v", c.id, settling)
			}
		}
		if speak > together+1 {
			t.Errorf("%d speak at once", speak)
		}
	}
	if len(spoken) != len(callers) || spoken[callers[0]] != 1 || spoken[callers[3]] != 3 {
		t.Errorf("%d of %d have spoken", len(spoken), len(callers))
	}
	r.leave(callers[0])
	if speaks, _, _ := callers[1].turnAt(begin.Add(turn)); !speaks || len(r.all()) != 9 {
		t.Error("with one less there are still turns")
	}
}
