package isolate

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/quota"
)

const (
	// SmallFile is the size in bytes up to which a file does not wait behind larger ones.
	SmallFile = 512 << 10
	// Memory is how many bytes a child may take.
	Memory = 320 << 20
	// maxWaiting is how many files of one customer may wait for a worker, of each size.
	maxWaiting = 64
	// A child may hang without using the processor, so it lives at most stallFactor times its processor time, and stallMargin more.
	// On a busy machine it needs the margin to start.
	stallFactor, stallMargin = 5, time.Minute

	taskVariable = "CONCLAVE_ISOLATED_TASK"
)

// ErrBusy means that too many of the customer's files wait for a worker.
var ErrBusy = fmt.Errorf("%d files of this customer are waiting to be read, which is the limit; try again later", maxWaiting)

var errStalled = errors.New("the child process has stalled")

// Workers bounds the number of children, and shares them between customers. A node has one.
type Workers struct {
	small, large *quota.Turns[string]
	logger       hclog.Logger
}

// NewWorkers returns workers for half of the processors, and at least two. One customer gets half of them.
func NewWorkers(logger hclog.Logger) *Workers {
	n := min(max(runtime.NumCPU()/2, 2), 4)
	limits := quota.Limits{Running: n, RunningEach: n / 2, WaitingEach: maxWaiting}
	return &Workers{small: quota.NewTurns[string](limits), large: quota.NewTurns[string](limits), logger: logger}
}

// job is one run of a task.
type job struct {
	name, customer string
	time           time.Duration
	small          bool
	input          io.Reader
	output         func(io.Reader) error
}

func (w *Workers) run(ctx context.Context, j job) error {
	turns := w.large
	if j.small {
		turns = w.small
	}
	done, err := turns.Wait(ctx, j.customer)
	if errors.Is(err, quota.ErrShare) {
		return ErrBusy
	} else if err != nil {
		return err
	}
	defer done()

	running, stop := context.WithTimeoutCause(ctx, stallFactor*j.time+stallMargin, errStalled)
	defer stop()
	child := exec.CommandContext(running, "/proc/self/exe") // still this version after an upgrade has replaced the file
	child.Args = []string{"conclave-parse-" + j.name}
	// The C library would reserve 64 MiB of address space for each thread.
	child.Env = []string{taskVariable + "=" + j.name, "GOMAXPROCS=1", "MALLOC_ARENA_MAX=1", "GORACE=atexit_sleep_ms=0"}
	var stderr head
	child.Stdin, child.Stderr = j.input, &stderr
	stdout, err := child.StdoutPipe()
	if err == nil {
		err = StartInBackground(child)
	}
	if err != nil {
		return fmt.Errorf("start the %s parser: %w", j.name, err)
	}
	unread := j.output(stdout)
	stdout.Close() // a child that still writes ends
	if err = cmp.Or(child.Wait(), unread); err == nil {
		return nil
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}

	reason, log := "the file cannot be read: its parser has crashed; save the file again, or in another format", stderr.text.String()
	killed := !child.ProcessState.Exited() && running.Err() == nil
	switch used := child.ProcessState.UserTime() + child.ProcessState.SystemTime(); {
	case used >= j.time*9/10, killed && used >= j.time/2: // the kernel enforces the limit by samples, which err on a busy machine
		reason = fmt.Sprintf("timeout: reading the file takes longer than the limit of %v; make it smaller", j.time)
	case running.Err() != nil:
		reason = "timeout: this node is too busy to read the file; try again later"
	case slices.ContainsFunc(outOfMemory, func(message string) bool { return strings.Contains(log, message) }):
		reason = fmt.Sprintf("reading the file takes more than the limit of %d MiB of memory; make it smaller", Memory>>20)
	}
	w.logger.Warn("parser process failed", "parser", j.name, "customer", j.customer, "reason", reason, "error", err, "stderr", log)
	return &Refusal{reason}
}

// head keeps the beginning of a child's error output, which has the cause and the first stack.
type head struct{ text bytes.Buffer }

func (h *head) Write(p []byte) (int, error) {
	const limit = 2 << 10
	h.text.Write(p[:min(len(p), limit-h.text.Len())])
	return len(p), nil
}
