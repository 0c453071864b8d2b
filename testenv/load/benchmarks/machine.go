package main

import (
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv"
)

// awaitIdle waits a little, because the machine may still be writing the builds to disk.
func awaitIdle(ctx context.Context) error {
	const share, window, tries = 0.9, 2 * time.Second, 15
	priority, err := unix.Getpriority(unix.PRIO_PROCESS, 0) // 20 - nice
	if err == nil && priority != 20 {
		return errors.New("the nodes would inherit this priority: run without nice")
	}
	for range tries {
		if ctx.Err() != nil || testenv.CPUIsIdle(share, window) {
			return ctx.Err()
		}
	}
	return fmt.Errorf("the CPUs were not %.0f %% idle within %v: stop other work, or try the loads with --smoke", 100*share, tries*window)
}

// describe names the program's commit and Go version, and the CPU model.
func describe(program string) (string, error) {
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return "", fmt.Errorf("name an executable of Conclave: %w", err)
	}
	commit, changes, model := "unknown", "", runtime.GOARCH
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = fmt.Sprintf("`%.8s`", s.Value)
		case s.Key == "vcs.modified" && s.Value == "true":
			changes = " with changes"
		}
	}
	cpus, _ := os.ReadFile("/proc/cpuinfo") // not every system names its model
	if m := regexp.MustCompile(`model name\s*: (.+)`).FindSubmatch(cpus); m != nil {
		model = string(m[1])
	}
	return fmt.Sprintf("Commit %s%s, %s, %s with %d CPUs.", commit, changes, info.GoVersion, model, runtime.NumCPU()), nil
}
