package conference

import (
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

// daily has the timers of a test's clock, and the time of the machine's.
type daily struct{ clockwork.Clock }

func (daily) Now() time.Time { return time.Now() }

// The end of a stay has a monotonic reading, so that a clock that is set meanwhile
// changes no charge.
func TestEndOfAStayIsMonotonic(t *testing.T) {
	h := newHall(t, func(c *Config, _ *Spec) { c.Clock = daily{c.Clock} })
	g := h.join(store.RoleSpeaker)
	g.seat.Leave(store.CauseHangup)
	if at := g.released(t).At; !strings.Contains(at.String(), " m=") {
		t.Errorf("it ended at %v, by the time of day alone", at)
	}
}
