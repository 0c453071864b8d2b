package lab

import (
	"debug/buildinfo"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"
)

// These environment variables inject bugs into a binary built for that.
const (
	faultVariable = "CONCLAVE_FAULT"
	clockVariable = "CONCLAVE_FAULT_CLOCK"
	faultTag      = "faults"
)

// checkFaultSupport returns an error unless the binary supports injected bugs.
func (c Command) checkFaultSupport() error {
	info, err := buildinfo.ReadFile(c.Path)
	if err != nil {
		return fmt.Errorf("check whether %s supports fault injection: %w", c.Path, err)
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" && slices.Contains(strings.Split(s.Value, ","), faultTag) {
			return nil
		}
	}
	return fmt.Errorf("%s does not support fault injection: build it with -tags %s", c.Path, faultTag)
}

// SetClock offsets a node's clock by ahead, which may be negative, and makes it gain drift seconds per second. Other clocks are
// unaffected. The binary must be built with the tag "faults".
func (p *Process) SetClock(ahead time.Duration, drift float64) error {
	err := p.command.checkFaultSupport()
	if err == nil {
		err = os.WriteFile(p.clock()+".new", fmt.Appendf(nil, "%v %v\n", ahead, drift), 0o644)
	}
	if err == nil {
		err = os.Rename(p.clock()+".new", p.clock())
	}
	if err != nil {
		return fmt.Errorf("set the clock of %s: %w", p.Name, err)
	}
	return nil
}

// ResetClock steps a node's clock back to the correct time.
func (p *Process) ResetClock() error {
	if err := os.Remove(p.clock()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("reset the clock of %s: %w", p.Name, err)
	}
	return nil
}

// clock returns the path of the file with the node's clock skew.
func (p *Process) clock() string { return p.Dir + ".clock" }
