package sites

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// streams is how many streams of 50 packets a second the router between two sites passes on. Signs of life add a little.
func (w *world) streams(from, to string) float64 {
	packets := func() uint64 {
		for _, c := range w.WAN().Counters() {
			if c.Link == (wan.Link{From: from, To: to}) && c.Class == "rtp" {
				return c.Sent
			}
		}
		return 0
	}
	began, before := time.Now(), packets()
	w.pass(2 * time.Second)
	return float64(packets()-before) / time.Since(began).Seconds() / 50
}

// Between two sites there is a stream for each caller who speaks, however many listen.
func TestStreamsBetweenSites(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 1, 1)
	all := []participant{w.call("alpha-1")}
	for range 5 {
		all = append(all, w.call("beta-1"))
	}
	w.hear(all...)
	for _, speak := range []int{5, 2, 0} {
		for _, c := range all[1+speak:] {
			c.Mute(true) // it sends silence
		}
		w.until("only those are sent who speak", func() bool {
			there, back := w.streams("beta", "alpha"), w.streams("alpha", "beta")
			w.Logf("measured: %d of 5 callers speak: %.2f streams to the home site, where one speaks, and %.2f back", speak, there, back)
			return int(there+0.5) == speak && int(back+0.5) == 1
		})
	}
	w.hangUp(all...)
	w.over()
}
