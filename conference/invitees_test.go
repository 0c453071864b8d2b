package conference

import (
	"testing"
	"testing/synctest"

	"github.com/conclave-voice/conclave/store"
)

func TestEndingAConferenceCancelsItsDialOuts(t *testing.T) {
	for _, ended := range []bool{true, false} {
		withLoner(t, store.Room{}, func(t *testing.T, l *loner) {
			if ended {
				l.must(l.seat.Conference().Do(Command{Verb: End, By: By{API: "desk"}}))
			} else {
				l.seat.Leave(store.CauseHangup)
			}
			synctest.Wait()
			if l.cancelled.Load() != ended {
				t.Errorf("ended %v, cancelled %v", ended, l.cancelled.Load())
			}
		})
	}
}
