package intake

import (
	"runtime/metrics"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// usableShare of the processors' time may be in use while new calls begin. Without a reserve, audio waits for locks whose holders
	// wait for a processor, and the journal falls behind.
	usableShare = 0.85
	// creditTime is for how long the processors may be fully used at once. The debt from that is limited to as much.
	creditTime = 200 * time.Millisecond
	// runnableEach is how many goroutines may wait for each processor on a node that keeps up.
	runnableEach = 4
)

// Processors reports whether this process has CPU time for another call. It is safe for concurrent use.
type Processors struct {
	count int

	mu     sync.Mutex
	budget budget
}

// NewProcessors is for a process that may use count CPUs.
func NewProcessors(count int) *Processors { return &Processors{count: count} }

// Busy reports whether the process has used its share of the processors lately, or goroutines are waiting for one. The latter also
// shows a node whose processors are taken by other programs.
func (p *Processors) Busy() bool {
	runnable := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(runnable)
	var used unix.Timespec
	p.mu.Lock()
	defer p.mu.Unlock()
	_ = unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &used) // fails only for an unknown clock
	spent := p.budget.spent(time.Now(), time.Duration(used.Nano())/time.Duration(p.count))
	return spent || runnable[0].Value.Uint64() > uint64(runnableEach*p.count)
}

// budget is a token bucket of processor time.
type budget struct {
	at     time.Time
	used   time.Duration
	credit time.Duration
}

// spent takes the time that each processor has worked so far, and reports whether no credit is left.
func (b *budget) spent(now time.Time, used time.Duration) bool {
	const most = time.Duration((1 - usableShare) * float64(creditTime))
	earned := time.Duration(usableShare*float64(now.Sub(b.at))) - (used - b.used)
	b.at, b.used, b.credit = now, used, min(max(b.credit+earned, -most), most)
	return b.credit < 0
}
