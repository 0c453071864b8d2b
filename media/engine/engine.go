package engine

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/sockets"
)

// FrameTime is the tick interval, and the default packet time.
const FrameTime = 20 * time.Millisecond

// lateAfter is how much later than its time a tick may begin before it counts as
// late. A receiver's jitter buffer hides less than a frame.
const lateAfter = 5 * time.Millisecond

// heavyTick is the mean CPU time per tick, a tenth of a processor, from which late ticks are blamed on the worker's own audio. Below it,
// other work has had the processors.
const heavyTick = FrameTime / 10

// Ticker is called once per FrameTime, by one goroutine at a time, and must not block. now is the time since New. The worker's traffic is
// flushed after all its tickers have run. A ticker that panics is not called again.
type Ticker interface {
	Tick(now time.Duration, by *session.Traffic)
}

// Engine drives tickers. Make one with New, call Run.
type Engine struct {
	lastTick atomic.Int64 // when it began, by Now
	stalls   stalls
	start    time.Time
	workers  []*worker
	sending  sockets.Method
	spent    func() time.Duration // processor time of a worker's thread
	keep     func(time.Duration)  // see alarm

	ticks, late, skipped atomic.Uint64
	own, delayed         atomic.Uint64
	worst                atomic.Int64 // ns, the largest lateness so far
	busy                 atomic.Int64 // ns spent in ticks, over all workers
}

// worker owns some of the tickers.
type worker struct {
	// phase is when in each FrameTime the worker's ticks are due: workers take turns, so
	// that packets leave evenly, and not in one burst of all cores.
	phase time.Duration
	takes time.Duration // processor time of a tick, on average of the last second or so

	forwarded atomic.Int64 // sessions, as of the last tick

	mu      sync.Mutex
	tickers []Ticker
	at      int           // index of the running ticker
	wake    chan struct{} // holds one: the list is no longer empty
}

// Option configures a new engine.
type Option func(*Engine)

// Sending sets the workers' send method. By default, every datagram is sent at once.
func Sending(m sockets.Method) Option { return func(e *Engine) { e.sending = m } }

// New makes an engine with n workers; 0 means one for each processor.
func New(n int, options ...Option) *Engine {
	if n <= 0 {
		n = runtime.GOMAXPROCS(0)
	}
	e := &Engine{start: time.Now(), sending: sockets.OneByOne, spent: threadTime}
	for _, o := range options {
		o(e)
	}
	for i := range n {
		e.workers = append(e.workers, &worker{phase: FrameTime * time.Duration(i) / time.Duration(n), wake: make(chan struct{}, 1)})
	}
	return e
}

// Now returns the time that tickers are given.
func (e *Engine) Now() time.Duration { return time.Since(e.start) }

// Active reports whether there was a tick within the last second.
func (e *Engine) Active() bool {
	last := time.Duration(e.lastTick.Load())
	return last > 0 && e.Now()-last < time.Second
}

// Delayed counts the ticks that began late although their worker was idle for most of the time.
func (e *Engine) Delayed() uint64 { return e.delayed.Load() }

// Add starts ticking t, on the worker with the fewest tickers.
func (e *Engine) Add(t Ticker) {
	best, least := e.workers[0], int(^uint(0)>>1)
	for _, w := range e.workers {
		if n := w.len(); n < least {
			best, least = w, n
		}
	}
	best.add(t)
}

// Remove stops ticking t. When it returns, no tick of t is running and none will
// be; hence it must not be called from t's own tick, nor with a lock held that
// the tick takes.
func (e *Engine) Remove(t Ticker) {
	for _, w := range e.workers {
		if w.remove(t) {
			return
		}
	}
}

// Run ticks until ctx is done.
func (e *Engine) Run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, w := range e.workers {
		g.Go(func() error { return e.work(ctx, w) })
	}
	return g.Wait()
}

// next is the worker's first tick after now.
func (w *worker) next(now time.Duration) time.Duration {
	return (now - w.phase).Truncate(FrameTime) + FrameTime + w.phase
}

// work keeps to a fixed grid: a worker's ticks are due at its phase in each FrameTime, so
// that lateness does not add up and the packets of a call leave evenly.
func (e *Engine) work(ctx context.Context, w *worker) error {
	ownThread()
	by := session.NewTraffic(e.sending)
	defer by.Close()
	alarm := alarm{now: e.Now, sleep: sleepInKernel, keep: e.keep, timer: time.NewTimer(0)}
	defer alarm.timer.Stop()
	defer e.stalls.rest()
	due := w.next(e.Now())
	for {
		if w.len() == 0 {
			// Nothing to tick: an idle node does not wake up.
			w.forwarded.Store(0)
			e.stalls.rest()
			select {
			case <-ctx.Done():
				return nil
			case <-w.wake:
				due = w.next(e.Now())
			}
		}
		if !e.forwardUntil(ctx, due, &alarm, by) || !alarm.wait(ctx, due) {
			return nil
		}
		due = e.tick(w, due, by)
	}
}

// tick runs all of a worker's tickers and returns when the next tick is due.
func (e *Engine) tick(w *worker, due time.Duration, by *session.Traffic) time.Duration {
	begun := e.Now()
	e.lastTick.Store(int64(begun))
	e.stalls.tick(begun)
	unpunctual := 0
	if late := begun - due; late > lateAfter {
		e.late.Add(1)
		unpunctual++
		if w.takes < FrameTime/2 {
			e.delayed.Add(1)
		}
		if int64(late) > e.worst.Load() {
			e.worst.Store(int64(late))
		}
	}
	// Ticks missed in a stall (a stopped process, a paused machine) are skipped: the peers would discard a burst of old audio.
	missed := 0
	for ; begun >= due+FrameTime; due += FrameTime {
		missed++
	}
	e.skipped.Add(uint64(missed))
	if w.takes >= heavyTick {
		e.own.Add(uint64(unpunctual + missed))
	}
	by.Missed(missed)
	by.SetLateness(begun - due)
	before := e.spent()
	forward(begun, by)
	w.tickAll(begun, by)
	w.forwarded.Store(int64(by.Forwarded()))
	w.takes += (e.spent() - before - w.takes) / 50
	e.ticks.Add(1)
	e.busy.Add(int64(e.Now() - begun))
	return due + FrameTime
}

// tickAll ticks all tickers. One that panics is removed, and the others continue.
func (w *worker) tickAll(now time.Duration, by *session.Traffic) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for w.at = 0; w.at < len(w.tickers); {
		if contain.Do("media tick", nil, func() error { w.tickRest(now, by); return nil }) != nil {
			w.drop(w.at)
		}
	}
	by.Flush() // before Remove can return, so that a removed ticker has no packet pending
}

// tickRest ticks those whose turn has not come yet. The lock is held.
func (w *worker) tickRest(now time.Duration, by *session.Traffic) {
	for ; w.at < len(w.tickers); w.at++ {
		w.tickers[w.at].Tick(now, by)
	}
}

// Load holds the engine's statistics since its creation.
type Load struct {
	Ticks   uint64        // over all workers
	Late    uint64        // ticks that began more than 5 ms late
	Skipped uint64        // ticks left out after a stall
	Own     uint64        // late or skipped ticks caused by audio load, not by CPU contention
	Worst   time.Duration // the greatest lateness so far
	Busy    time.Duration // time spent inside ticks and on forwarding, over all workers
	Tickers int
	Workers int

	Forwarded int // sessions whose audio is forwarded, and not mixed
}

// Load is a snapshot.
func (e *Engine) Load() Load {
	l := Load{
		Ticks: e.ticks.Load(), Late: e.late.Load(), Skipped: e.skipped.Load(), Own: e.own.Load(),
		Worst: time.Duration(e.worst.Load()), Busy: time.Duration(e.busy.Load()), Workers: len(e.workers),
	}
	for _, w := range e.workers {
		l.Tickers += w.len()
		l.Forwarded += int(w.forwarded.Load())
	}
	return l
}

func (w *worker) len() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.tickers)
}

func (w *worker) add(t Ticker) {
	w.mu.Lock()
	w.tickers = append(w.tickers, t)
	w.mu.Unlock()
	pacing.Wake(w.wake)
}

func (w *worker) remove(t Ticker) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, x := range w.tickers {
		if x == t {
			w.drop(i)
			return true
		}
	}
	return false
}

// drop removes a ticker, and moves the last one to its place. The lock is held.
func (w *worker) drop(i int) {
	last := len(w.tickers) - 1
	w.tickers[i] = w.tickers[last]
	w.tickers[last] = nil
	w.tickers = w.tickers[:last]
}
