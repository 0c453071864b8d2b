package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/conclave-voice/conclave/testenv/figure"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/released"
)

// loadTimeout is over twice the time of the longest load.
const loadTimeout = 4 * time.Minute

// runner runs loads as child processes.
type runner struct {
	root, program, logs string
	smoke               bool
}

func (r *runner) executable(pkg string) string {
	return filepath.Join(r.root, "bin", "benchmarks", filepath.Base(pkg))
}

// build builds all that the sections need, and completes the runner's paths.
func (r *runner) build(ctx context.Context, chosen []section) (err error) {
	const program = "./cmd/conclave"
	commands := map[string][]string{} // by package
	if r.program == "" {
		// The tables name the program's commit, also if GOFLAGS turns its stamp off.
		r.program, commands[program] = r.executable(program), []string{"build", "-buildvcs=auto"}
	}
	r.logs = cmp.Or(r.logs, filepath.Join(r.root, "bin", "benchmarks", time.Now().UTC().Format("20060102-150405")))
	for _, path := range []*string{&r.root, &r.program, &r.logs} {
		*path, err = filepath.Abs(*path)
		if err != nil {
			return fmt.Errorf("find the working directory: %w", err)
		}
	}
	for _, s := range chosen {
		for _, l := range s.loads {
			commands[l.pkg] = []string{"test", "-c", "-vet=off"}
			if l.pkg == tool {
				commands[l.pkg] = []string{"build"}
			}
		}
	}
	if commands[cost] != nil { // its tests would else build the release within their time limit
		fmt.Fprintln(os.Stderr, "building the release", released.Floor)
		if _, err := released.Build(ctx, r.root, released.Floor); err != nil {
			return err
		}
	}
	for pkg, args := range commands {
		fmt.Fprintln(os.Stderr, "building", pkg)
		cmd := exec.CommandContext(ctx, "go", append(args, "-trimpath", "-o", r.executable(pkg), pkg)...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = r.root, os.Stderr, os.Stderr
		if pkg == program {
			cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
		}
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("build %s: %w", pkg, err)
		}
	}
	return nil
}

// run runs a load, and keeps its output and figures under a name. A load that fails may have figures too.
func (r *runner) run(ctx context.Context, l load, name string) (figure.Set, error) {
	path := filepath.Join(r.logs, name)
	if err := errors.Join(os.MkdirAll(r.logs, 0o755), os.WriteFile(path+".json", nil, 0o644)); err != nil {
		return nil, fmt.Errorf("create a file for the figures: %w", err)
	}
	log, err := os.Create(path + ".log")
	if err != nil {
		return nil, fmt.Errorf("create the log: %w", err)
	}
	defer log.Close()
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	cmd := r.command(ctx, l)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(cmd.Env, figure.FileVariable+"="+path+".json"), log, log
	fmt.Fprintln(log, cmd)
	failure := cmd.Run()
	figures, err := figure.Read(path + ".json")
	return figures, cmp.Or(ctx.Err(), failure, err)
}

func (r *runner) command(ctx context.Context, l load) *exec.Cmd {
	cmd := exec.CommandContext(ctx, r.executable(l.pkg))
	cmd.Dir, cmd.WaitDelay = filepath.Join(r.root, l.pkg), 25*time.Second
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // so that it stops its servers
	cmd.Env = append(cmd.Environ(), node.ProgramVariable+"="+r.program, node.DefaultsVariable+"=1")
	size := strings.Fields(l.size)
	if r.smoke {
		size = strings.Fields(l.smokeSize)
	}
	if l.pkg != tool {
		cmd.Args, cmd.Env = append(cmd.Args, "-test.v", "-test.run", l.run), append(cmd.Env, size...)
		return cmd
	}
	// With --busy, the tool's own lateness is a figure and not a failure.
	cmd.Args = append(append(cmd.Args, strings.Fields(l.run)...), append(size, "--defaults", "--busy", "--node", r.program)...)
	return cmd
}
