package billing

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

type mirrorLog struct {
	round     uint64
	copies    []store.OpenStay
	forgotten []store.ParticipantID
}

func (l *mirrorLog) Round() uint64                 { return l.round }
func (l *mirrorLog) Open(s store.OpenStay)         { l.copies = append(l.copies, s) }
func (l *mirrorLog) Forget(id store.ParticipantID) { l.forgotten = append(l.forgotten, id) }

func TestMirrorGetsEachChangeOfAStay(t *testing.T) {
	w, mirror := newWorld(t, openSQLite(t), byMinute, 10*money.Unit, 0), &mirrorLog{round: 1}
	defer w.stop()
	s, err := w.join()
	w.must(err)
	s.service.mirror = mirror
	began, reservations := w.clock.Now(), map[money.Amount]bool{}
	for range 3600 {
		w.clock.Advance(time.Second)
		s.Tick(t.Context(), w.clock.Now())
		reservations[s.Reserved()] = true
	}
	if len(reservations) < 2 || len(mirror.copies) != len(reservations) {
		t.Errorf("%d copies of %d reservations", len(mirror.copies), len(reservations))
	}
	mirror.round, mirror.copies = 2, nil
	s.Tick(t.Context(), w.clock.Now())
	if c := mirror.copies; len(c) != 1 || c[0].Lasted != w.clock.Since(began) || c[0].Reserved != s.Reserved() {
		t.Errorf("in the next round: %+v", c)
	}
	s.HandedOver()
	if len(mirror.forgotten) != 1 {
		t.Error("the mirror keeps a stay that has moved")
	}
}
