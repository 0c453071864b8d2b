package doctor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/uring"
)

const (
	// Thresholds for the journal's disk, on which calls wait for records to be synced.
	slowSync, badSync = 20 * time.Millisecond, 250 * time.Millisecond
	syncs             = 9 // the median counts
	// spareFiles is the number of descriptors that a node needs besides its callers', mostly for API connections.
	spareFiles = 5120
)

// data checks the journal's directory.
func data(_ context.Context, p *examination) {
	dir := p.config.DataDir
	var err error
	if p.running, err = p.config.Running(); err != nil {
		p.add("data", Error, "run this as the node's user, such as: runuser -u conclave -- ...", "%v", err)
		return
	}
	if p.running {
		p.add("data", OK, "", "a running node is using %s", dir)
	}
	for { // it may not exist yet
		if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) || dir == filepath.Dir(dir) {
			break
		}
		dir = filepath.Dir(dir)
	}
	var disk unix.Statfs_t
	if err := unix.Statfs(dir, &disk); err != nil {
		p.add("data", Error, "name another directory with --data", "%s: %v", dir, err)
		return
	}
	need, free := int64(p.config.Storage.JournalSize), int64(disk.Bavail)*disk.Bsize>>20
	level := OK
	if free < need {
		level = Warning
	}
	p.add("data", level, "free disk space, name another disk with --data, or lower --journal-size: a node whose journal cannot grow "+
		"refuses calls",
		"%s has %d MiB free; the journal may need %d", dir, free, need)
	took, err := syncTime(dir)
	switch {
	case err != nil:
		p.add("data", Error, "run this as the node's user, or make that user the directory's owner", "%v", err)
	case took > badSync:
		p.add("data", Error, "name a directory on another disk with --data: each call waits for several fsyncs",
			"%s takes %v to write a record to disk (fsync)", dir, took)
	case took > slowSync:
		p.add("data", Warning, "name a directory on a faster disk with --data", "%s takes %v to write a record to disk (fsync)", dir, took)
	default:
		p.add("data", OK, "", "%s takes %v to write a record to disk (fsync)", dir, took)
	}
}

// syncTime returns the typical time to sync a record.
func syncTime(dir string) (time.Duration, error) {
	f, err := os.CreateTemp(dir, ".doctor-")
	if err != nil {
		return 0, err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	took := make([]time.Duration, syncs)
	for i := range took {
		begun := time.Now()
		if _, err := f.Write(make([]byte, 1024)); err != nil {
			return 0, err
		}
		if err := f.Sync(); err != nil {
			return 0, err
		}
		took[i] = time.Since(begun)
	}
	slices.Sort(took)
	return took[syncs/2].Round(10 * time.Microsecond), nil
}

// limits checks the resource limits of the node's systemd unit, or without one those of this process.
func limits(ctx context.Context, p *examination) {
	unit := unitProperties(ctx)
	p.fileLimit(unit)
	p.priorityLimit(unit)
	for _, limit := range []struct{ name, what string }{{"rmem_max", "read"}, {"wmem_max", "sent"}} {
		most, err := number("/proc/sys/net/core/" + limit.name)
		if err != nil {
			continue
		}
		level := OK
		if most < sockets.Buffer {
			level = Warning
		}
		p.add("limits", level, fmt.Sprintf("sysctl -w net.core.%s=%d, and make it permanent in /etc/sysctl.d", limit.name, sockets.Buffer),
			"a socket buffer holds at most %d KiB waiting to be %s; call bursts and shared RTP ports need %d",
			most>>10, limit.what, sockets.Buffer>>10)
	}
}

const (
	ofUnit   = " in conclave.service"
	editUnit = "systemctl edit conclave, and set "
	// raisedNice is the least priority that serves the audio threads. A resource limit counts down from niceBase.
	raisedNice, niceBase = -10, 20
)

func (p *examination) fileLimit(unit map[string]string) {
	need := uint64(spareFiles)
	if p.places.RTPLast != 0 {
		need += uint64(p.places.RTPLast) - uint64(p.places.RTPFirst) + 1
	}
	where, fix := ofUnit, editUnit
	most, found := unitLimit(unit, "LimitNOFILE")
	if !found {
		var files unix.Rlimit
		if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &files); err != nil {
			p.add("limits", Warning, "", "open files: %v", err)
			return
		}
		most, where, fix = files.Max, "", fmt.Sprintf("ulimit -Hn %d; in a systemd unit ", need)
	}
	level := OK
	if most < need {
		level = Warning
	}
	p.add("limits", level, fmt.Sprintf("%sLimitNOFILE=%d: otherwise callers are refused", fix, need),
		"the open file limit%s is %d; the node needs up to %d", where, most, need)
}

func (p *examination) priorityLimit(unit map[string]string) {
	limit, found := unitLimit(unit, "LimitNICE")
	may, where, fix := limit >= niceBase-raisedNice || unitGrants(unit, "CAP_SYS_NICE"), ofUnit, editUnit
	if !found {
		may, where, fix = canRaisePriority(), "", "ulimit -e 35; in a systemd unit "
	}
	if may {
		p.add("limits", OK, "", "the audio threads may raise their priority (nice)%s", where)
	} else {
		p.add("limits", Warning, fix+"LimitNICE=-15",
			"the audio threads may not raise their priority (nice)%s: audio is late when the machine is busy", where)
	}
}

// canRaisePriority reports whether a thread may raise its priority, as the media engine does.
func canRaisePriority() bool {
	may := make(chan bool)
	go func() {
		runtime.LockOSThread() // never unlocked: the thread ends with this goroutine
		may <- unix.Setpriority(unix.PRIO_PROCESS, unix.Gettid(), raisedNice) == nil
	}()
	return <-may
}

func number(file string) (int, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(string(text)))
}

// kernel checks the kernel features that benefit the node.
func kernel(ctx context.Context, p *examination) { p.uring(unitProperties(ctx), uring.Probe()) }

// uring judges the result of a probe. The rings count as locked memory, of which the node's unit may allow more than this process has.
func (p *examination) uring(unit map[string]string, err error) {
	var own unix.Rlimit
	limit, _ := unitLimit(unit, "LimitMEMLOCK")
	if errors.Is(err, unix.ENOMEM) && unix.Getrlimit(unix.RLIMIT_MEMLOCK, &own) == nil && limit > own.Cur {
		p.add("kernel", OK, "", "io_uring was not tested, because this shell may lock less memory than conclave.service")
		return
	}
	if err != nil {
		p.add("kernel", Warning, "sysctl kernel.io_uring_disabled must be 0, the kernel 6.1 or later, and neither a container's "+
			"seccomp profile nor ulimit -l may block it",
			"io_uring is unavailable, so callers with a port of their own cost more CPU: %v", err)
		return
	}
	p.add("kernel", OK, "", "io_uring sends the audio of many callers at once")
}

// clock checks that this machine's clock is synchronized.
func clock(_ context.Context, p *examination) {
	var t unix.Timex
	state, err := unix.Adjtimex(&t)
	if err != nil {
		p.add("clock", Warning, "", "cannot tell whether it is synchronised: %v", err)
		return
	}
	if state == unix.TIME_ERROR || t.Status&unix.STA_UNSYNC != 0 {
		p.add("clock", Warning, "apt-get install chrony, or timedatectl set-ntp true; a virtual machine may get its time from the host",
			"this machine's clock is not synchronised (NTP)")
		return
	}
	p.add("clock", OK, "", "it is synchronised, to within %v", time.Duration(t.Maxerror)*time.Microsecond)
}

// codecs tests the codecs that need a library.
func codecs(_ context.Context, p *examination) {
	var on, off []string
	for _, s := range codec.All(mixer.MaxRate, false).Status() {
		switch {
		case !s.Available && !slices.Contains(off, s.Name):
			off = append(off, s.Name)
			p.add("codecs", Warning, "if callers use the codec, install it on all nodes: docs/operator/codecs.md", "without %s: %v", s.Name, s.Reason)
		case s.Available && !slices.Contains(on, s.Name):
			on = append(on, s.Name)
		}
	}
	p.add("codecs", OK, "", "%s", strings.Join(on, ", "))
}
