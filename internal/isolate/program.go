package isolate

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// limitsVariable has the limits of a child that is to become a Program.
const limitsVariable = "CONCLAVE_ISOLATED_LIMITS"

// Program is another executable that reads customers' files, with the priority of a parser and limits of its own.
type Program struct {
	Path     string // absolute
	Dir      string
	Memory   int64         // bytes
	FileSize int64         // bytes of each file that it writes
	Time     time.Duration // of the processor, in whole seconds
}

// Run runs the program to its end. An error has the beginning of its error output.
func (p Program) Run(ctx context.Context, args ...string) error {
	ctx, stop := context.WithTimeoutCause(ctx, stallFactor*p.Time+stallMargin, errStalled)
	defer stop()
	// Go cannot set limits between fork and exec, so the child begins as this executable.
	child := exec.CommandContext(ctx, "/proc/self/exe")
	child.Args, child.Dir = append([]string{p.Path}, args...), p.Dir
	child.Env = []string{fmt.Sprintf("%s=%d %d %d", limitsVariable, p.Memory, p.FileSize, p.Time/time.Second)}
	var stderr head
	child.Stderr = &stderr
	err := StartInBackground(child)
	if err == nil {
		err = child.Wait()
	}
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return fmt.Errorf("run %s: %w: %s", p.Path, err, strings.TrimSpace(stderr.text.String()))
}

func init() {
	if limits := os.Getenv(limitsVariable); limits != "" {
		fmt.Fprintln(os.Stderr, becomeProgram(limits))
		os.Exit(1)
	}
}

// becomeProgram returns only if it fails.
func becomeProgram(limits string) error {
	var memory, size, seconds uint64
	_, err := fmt.Sscan(limits, &memory, &size, &seconds)
	if err != nil {
		return fmt.Errorf("read the limits: %w", err)
	}
	yield(os.Getpid())
	// Unlike RLIMIT_AS, RLIMIT_DATA leaves out the code of shared libraries, whose size differs between systems.
	err = setLimits(map[int]uint64{unix.RLIMIT_DATA: memory, unix.RLIMIT_FSIZE: size, unix.RLIMIT_CPU: seconds, unix.RLIMIT_CORE: 0})
	if err != nil {
		return err
	}
	return unix.Exec(os.Args[0], os.Args, []string{"MALLOC_ARENA_MAX=1", "OMP_NUM_THREADS=1"})
}
