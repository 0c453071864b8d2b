package video

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/testenv/load"
)

// Tally sums all participants' reception over a period.
type Tally struct {
	Span                     time.Duration
	Pictures, Packets, Bytes int               // that could be decoded
	Broken                   int               // pictures that could not
	Padding                  int               // packets
	Feedback                 int               // transport-wide reports that were sent
	Delay                    load.Distribution // of pictures, from the camera's first packet to the viewer's last

	AudioPackets, AudioLost int
	AudioLateness           load.Distribution // behind the most punctual packet of the stream so far
}

// counter is a Tally that many goroutines add to.
type counter struct {
	mu    sync.Mutex
	since time.Time
	tally Tally
}

func (c *counter) add(change func(*Tally)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change(&c.tally)
}

// take returns the tally, and begins a new one.
func (c *counter) take() Tally {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.tally
	t.Span, c.since, c.tally = time.Since(c.since), time.Now(), Tally{}
	return t
}
