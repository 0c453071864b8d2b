package garbage

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// allowed is the garbage that starts a collection, in percent of the memory in use. With Go's default of 100, garbage would be
	// half of a caller's resident memory. Frequent collections cost little, because calls make garbage mostly during their setup.
	allowed = 25
	// backstop is the runtime's own limit while there is audio. The nearer a collection comes to it, the more marking the runtime
	// demands of goroutines that allocate, ticks among them. So it is far above what the quotas let customers allocate meanwhile.
	backstop = 16 * allowed
	// least is the garbage that is always allowed. Otherwise each API request would cause a collection on a node with few callers.
	least = 32 << 20
	// checkInterval is how often the garbage is measured while there is audio, and idleInterval how often Run looks for audio.
	checkInterval, idleInterval = 50 * time.Millisecond, time.Second
)

// Audio is the node's media clock.
type Audio interface {
	Active() bool
	// Delayed counts the ticks that other work has delayed.
	Delayed() uint64
}

// Collector runs the garbage collections of a node. The zero value is ready.
type Collector struct {
	// Limit is the memory of the node and its child processes, in bytes; 0: no limit.
	Limit int64
}

// Run sets the limit on garbage until ctx is done, and starts the collections while audio is active. If the environment
// sets GOGC, it leaves both to the runtime.
func (c *Collector) Run(ctx context.Context, audio Audio) error {
	if os.Getenv("GOGC") != "" {
		defer c.applyLimit(0)()
		<-ctx.Done()
		return nil
	}
	defer debug.SetGCPercent(debug.SetGCPercent(allowed))
	ballast := newBallast()
	defer runtime.KeepAlive(ballast)
	defer c.applyLimit(len(ballast))()
	beat := newMetronome()
	defer beat.close()
	// With the ballast, the runtime would keep the memory of the node's start for ever.
	if pacing.Sleep(ctx, pacing.Real, idleInterval) && !audio.Active() {
		debug.FreeOSMemory()
	}
	for pacing.Sleep(ctx, pacing.Aligned(pacing.Real), idleInterval) {
		if audio.Active() {
			c.collectBesideAudio(ctx, audio, beat)
		}
	}
	return nil
}

func (c *Collector) collectBesideAudio(ctx context.Context, audio Audio, beat *metronome) {
	defer debug.SetGCPercent(debug.SetGCPercent(backstop))
	defer beat.setPace(calm)
	heap, load := newGauge(), congestion{delays: audio.Delayed()}
	for audio.Active() && pacing.Sleep(ctx, pacing.Real, checkInterval) {
		if heap.due() {
			beat.setPace(collecting)
			runtime.GC()
			heap.due() // notes the end of the collection
			load.collectedAt = time.Now()
		}
		beat.setPace(load.pace(time.Now(), audio.Delayed()))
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
