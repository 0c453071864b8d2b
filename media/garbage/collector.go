package garbage

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// allowed is the garbage that starts a collection, in percent of the memory in use. With Go's default of 100, garbage would be
	// half of a caller's resident memory. Frequent collections cost little, because calls make garbage mostly during their setup.
	allowed = 25
	// backstop is the runtime's own limit while there is audio. It slows down goroutines that outrun a collection.
	backstop = 2 * allowed
	// least is the garbage that is always allowed. Otherwise each API request would cause a collection on a node with few callers.
	least = 32 << 20
	// checkInterval is how often the garbage is measured while there is audio, and idleInterval how often Run looks for audio.
	checkInterval, idleInterval = 100 * time.Millisecond, time.Second
	// calmTime is how long after a collection the time slices stay short. A flood causes the next one sooner.
	calmTime = 10 * time.Second
)

// Run sets the limit on garbage until ctx is done, and starts the collections while hasAudio returns true. If the environment
// sets GOGC, it leaves both to the runtime.
func Run(ctx context.Context, hasAudio func() bool) error {
	if os.Getenv("GOGC") != "" {
		<-ctx.Done()
		return nil
	}
	defer debug.SetGCPercent(debug.SetGCPercent(allowed))
	defer runtime.KeepAlive(newBallast())
	beat := newMetronome()
	defer beat.close()
	for pause(ctx, idleInterval) {
		if hasAudio() {
			collectBesideAudio(ctx, hasAudio, beat)
		}
	}
	return nil
}

func collectBesideAudio(ctx context.Context, hasAudio func() bool, beat *metronome) {
	defer debug.SetGCPercent(debug.SetGCPercent(backstop))
	defer beat.shortenSlices(false)
	heap := newGauge()
	var collected time.Time
	for hasAudio() && pause(ctx, checkInterval) {
		if heap.due() {
			beat.shortenSlices(true)
			beat.during(runtime.GC)
			heap.due() // notes the end of the collection
			collected = time.Now()
		} else if time.Since(collected) > calmTime {
			beat.shortenSlices(false)
		}
	}
}

// pause returns false if ctx is done first.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// newBallast returns memory that counts as in use, so that the runtime allows the least garbage. It is never touched, so it is not
// resident.
func newBallast() []byte {
	ballast := make([]byte, least*100/allowed)
	// Go clears all of it if some of its addresses were in use before. If this fails, it only takes that memory.
	_ = unix.Madvise(ballast, unix.MADV_DONTNEED)
	return ballast
}

// gauge measures the allocations since the last collection.
type gauge struct {
	samples           []metrics.Sample
	cycles, allocated uint64 // as of the last collection
}

func newGauge() *gauge {
	return &gauge{samples: []metrics.Sample{
		{Name: "/gc/cycles/total:gc-cycles"}, {Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}}
}

// due reports whether there is enough garbage for a collection.
func (g *gauge) due() bool {
	metrics.Read(g.samples)
	cycles, allocated, live := g.samples[0].Value.Uint64(), g.samples[1].Value.Uint64(), g.samples[2].Value.Uint64()
	if cycles != g.cycles {
		g.cycles, g.allocated = cycles, allocated
	}
	return allocated-g.allocated >= max(live/100*allowed, least)
}
