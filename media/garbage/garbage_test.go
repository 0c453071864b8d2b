package garbage

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"sync/atomic"
	"testing"
	"unsafe"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var rubbish []byte

func litter(bytes int) {
	for range bytes >> 20 {
		rubbish = make([]byte, 1<<20)
	}
}

func TestCollectionIsDueAtAQuarterOfTheHeap(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	for _, c := range []struct{ live, garbage int }{{0, least}, {8 * least, 2 * least}} {
		live := make([]byte, c.live)
		runtime.GC()
		heap := newGauge()
		heap.due()
		litter(c.garbage - 4<<20)
		if heap.due() {
			t.Errorf("with %d MiB in use, a collection is due before %d MiB of garbage", c.live>>20, c.garbage>>20)
		}
		litter(8 << 20)
		if !heap.due() {
			t.Errorf("with %d MiB in use, no collection is due after %d MiB of garbage", c.live>>20, c.garbage>>20)
		}
		runtime.GC()
		if heap.due() {
			t.Error("a collection is due right after one")
		}
		runtime.KeepAlive(live)
	}
}

func metric(name string) uint64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

type switchedAudio struct {
	on    atomic.Bool
	asked chan struct{}
}

func (a *switchedAudio) Delayed() uint64 { return 0 }

func (a *switchedAudio) Active() bool {
	select {
	case a.asked <- struct{}{}:
	default:
	}
	return a.on.Load()
}

func TestRunStartsCollectionsOnlyBesideAudio(t *testing.T) {
	t.Setenv("GOGC", "")
	const all, forced, limit = "/gc/cycles/total:gc-cycles", "/gc/cycles/forced:gc-cycles", "/gc/gogc:percent"
	percent := metric(limit)
	audio := &switchedAudio{asked: make(chan struct{}, 1)}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	before := metric(forced)
	go func() { ended <- new(Collector).Run(ctx, audio) }()
	<-audio.asked
	<-audio.asked
	if n := metric(forced) - before; n != 1 {
		t.Errorf("%d collections of the garbage of the start", n)
	}
	cycles, started := metric(all), metric(forced)
	litter(4 * least)
	if metric(all)-cycles > 5 || metric(forced) != started || metric(limit) != allowed {
		t.Errorf("without audio: %d collections for %d MiB, %d of them by Run; the runtime's limit is %d %%",
			metric(all)-cycles, 4*least>>20, metric(forced)-started, metric(limit))
	}
	for audio.on.Store(true); metric(forced) == started; {
		rubbish = make([]byte, 256)
	}
	if got := metric(limit); got != backstop {
		t.Errorf("beside audio, the runtime's limit is %d %%, want %d %%", got, backstop)
	}
	stop()
	if err := <-ended; err != nil || metric(limit) != percent {
		t.Errorf("Run returned %v and left the limit at %d %%, want %d %%", err, metric(limit), percent)
	}
}

// wakeUps is how often a thread has gone to sleep.
func wakeUps(t *testing.T, thread int) int {
	status, err := os.ReadFile(fmt.Sprintf("/proc/self/task/%d/status", thread))
	if err != nil {
		t.Fatal(err)
	}
	count, _ := strconv.Atoi(string(regexp.MustCompile(`\nvoluntary_ctxt_switches:\s*(\d+)`).FindSubmatch(status)[1]))
	return count
}

func TestMetronomeWakesAThreadOnEachCPUWhileItBeats(t *testing.T) {
	cpus := crowdedCPUs()
	m := newMetronome()
	defer m.close()
	if len(m.timers) != len(cpus) {
		t.Fatalf("%d timers for the CPUs %v", len(m.timers), cpus)
	}
	m.setPace(collecting)
	for _, timer := range m.timers {
		for enough := wakeUps(t, timer.thread) + 20; wakeUps(t, timer.thread) < enough; {
		}
	}
	m.setPace(calm)
	for i, timer := range m.timers {
		var set unix.CPUSet
		if err := unix.SchedGetaffinity(timer.thread, &set); err != nil || set.Count() != 1 || !set.IsSet(cpus[i]) {
			t.Errorf("the thread for CPU %d may run on %d CPUs: %v", cpus[i], set.Count(), err)
		}
		var left unix.ItimerSpec
		_, _, errno := unix.RawSyscall(unix.SYS_TIMER_GETTIME, uintptr(timer.id), uintptr(unsafe.Pointer(&left)), 0)
		if errno != 0 || left != (unix.ItimerSpec{}) {
			t.Errorf("without a beat, the timer of CPU %d is at %+v: %v", cpus[i], left, errno)
		}
	}
}

func TestShortTimeSlicesKeepThePriorityAndEnd(t *testing.T) {
	runtime.LockOSThread() // never unlocked, so the thread's low priority ends with the test
	if err := unix.Setpriority(unix.PRIO_PROCESS, unix.Gettid(), 19); err != nil {
		t.Fatal(err)
	}
	before, err := unix.SchedGetAttr(0, 0)
	if err != nil {
		t.Fatal(err)
	}
	m := newMetronome()
	defer m.close()
	m.setPace(busy)
	want := *before
	if before.Runtime != 0 && before.Policy == unix.SCHED_NORMAL && len(crowdedCPUs()) > 0 { // older kernels report no slice
		want.Runtime = uint64(timeSlice)
	}
	if after, err := unix.SchedGetAttr(0, 0); err != nil || *after != want {
		t.Errorf("the thread has %+v, want %+v: %v", after, want, err)
	}
	m.setPace(calm)
	if after, err := unix.SchedGetAttr(0, 0); err != nil || *after != *before {
		t.Errorf("afterwards the thread has %+v, want %+v: %v", after, before, err)
	}
}

func TestLimitBoundsTheHeapWhateverGOGC(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "")
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	limit, err := MemoryLimit(256)
	if err != nil {
		t.Fatal(err)
	}
	runtime.GC()
	defer (&Collector{Limit: limit}).applyLimit(0)()
	cycles := metric("/gc/cycles/total:gc-cycles")
	litter(2 * int(limit))
	if goal := metric("/gc/heap/goal:bytes"); goal > uint64(limit) || metric("/gc/cycles/total:gc-cycles") == cycles {
		t.Errorf("the heap may grow to %d MiB, or was not collected", goal>>20)
	}
}
