package leg

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"
)

// tickCounter is an application with nothing to do.
type tickCounter struct {
	Application
	ticks int
	over  bool
}

func (a *tickCounter) Ready() func()  { return nil }
func (a *tickCounter) Due() time.Time { return time.Time{} }
func (a *tickCounter) Tick()          { a.ticks++ }
func (a *tickCounter) Over() bool     { return a.over }

// Time limits and the media timeout depend on the tick, so an endpoint must not be able to hold it off.
func TestFrequentEventsDoNotPostponeTheTick(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		app, ended := &tickCounter{}, make(chan struct{})
		l := New(&Config{Clock: clockwork.NewRealClock()}, app)
		l.Begin(func() {}, func() { close(ended) })
		for range 36 {
			time.Sleep(290 * time.Millisecond)
			l.Wake()
		}
		l.Do(func() { app.over = true })
		<-ended
		if app.ticks != 10 {
			t.Errorf("%d ticks in 10.4 s", app.ticks)
		}
	})
}
