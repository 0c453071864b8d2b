package garbage

import (
	"os"
	"runtime"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// timeSlice has run out by the next beat.
	timeSlice = 400 * time.Microsecond
	// maxCPUs is the size of the largest node that needs a metronome. On larger ones, few threads share a CPU.
	maxCPUs = 8
	// beatNice is the priority of its threads, where the system allows it.
	beatNice = -15
)

// metronome makes the kernel choose the next thread on each CPU at every beat, not only at its own timer tick.
//
// It has a parked thread on each CPU, which a kernel timer wakes by SIGURG. Go's runtime uses that signal for preemption, and
// ignores one that it has not sent. So a beat needs no processor of Go's scheduler, and goes on while the world is stopped.
type metronome struct {
	timers  []timer
	pace    pace
	closed  chan struct{}
	threads sync.WaitGroup
}

// newMetronome returns one that is silent. It leaves out the CPUs for which the system refuses a thread or a timer.
func newMetronome() *metronome {
	m := &metronome{closed: make(chan struct{})}
	for _, cpu := range crowdedCPUs() {
		created := make(chan timer)
		m.threads.Go(func() { m.park(cpu, created) })
		if t, ok := <-created; ok {
			m.timers = append(m.timers, t)
		}
	}
	return m
}

// park keeps a thread on a CPU until the metronome is closed. It sends the timer that wakes the thread, or closes the channel.
func (m *metronome) park(cpu int, created chan<- timer) {
	runtime.LockOSThread() // never unlocked, so the pinned thread ends with this goroutine
	t, err := newTimer(unix.Gettid())
	if err != nil {
		close(created)
		return
	}
	defer t.delete()
	// If the system refuses these, a beat is only less likely to interrupt that CPU.
	var only unix.CPUSet
	only.Set(cpu)
	_ = unix.SchedSetaffinity(0, &only)
	_ = unix.Setpriority(unix.PRIO_PROCESS, t.thread, beatNice)
	created <- t
	<-m.closed
}

func (m *metronome) setPace(p pace) {
	if p.shortSlices != m.pace.shortSlices && len(m.timers) > 0 {
		shortenSlices(p.shortSlices)
	}
	if p.beat != m.pace.beat {
		for _, t := range m.timers {
			t.repeat(p.beat)
		}
	}
	m.pace = p
}

// shortenSlices lets the kernel switch between the threads of this process at each beat, or restores its default. Their share of
// the CPUs stays the same, and new threads inherit the setting. Linux before 6.12 ignores it, and switches after 1 to 3 ms.
func shortenSlices(short bool) {
	var slice time.Duration
	if short {
		slice = timeSlice
	}
	threads, _ := os.ReadDir("/proc/self/task") // a thread that is left out keeps its slice, here and below
	for _, thread := range threads {
		id, _ := strconv.Atoi(thread.Name())
		if attr, err := unix.SchedGetAttr(id, 0); err == nil && attr.Policy == unix.SCHED_NORMAL {
			attr.Runtime = uint64(slice)
			_ = unix.SchedSetAttr(id, attr, 0)
		}
	}
}

func (m *metronome) close() {
	close(m.closed)
	m.threads.Wait()
}

// crowdedCPUs returns the CPUs of the process, unless it has more than maxCPUs.
func crowdedCPUs() (cpus []int) {
	var set unix.CPUSet
	if unix.SchedGetaffinity(0, &set) != nil || set.Count() > maxCPUs {
		return nil
	}
	for cpu := 0; len(cpus) < set.Count(); cpu++ {
		if set.IsSet(cpu) {
			cpus = append(cpus, cpu)
		}
	}
	return cpus
}
