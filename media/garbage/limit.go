package garbage

import (
	"errors"
	"os"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// runtimeShare of a limit, in percent, is for Go's runtime. The rest is for parser processes, codec libraries, SQLite and sockets.
const runtimeShare = 75

// MemoryLimit returns a setting in bytes. For 0 it returns the limit of the process's cgroup, which is 0 if there is none.
func MemoryLimit(mebibytes int) (int64, error) {
	if mebibytes > 0 {
		return int64(mebibytes) << 20, nil
	}
	limit, err := memlimit.FromCgroup()
	if errors.Is(err, memlimit.ErrNoLimit) || errors.Is(err, memlimit.ErrNoCgroup) {
		return 0, nil
	}
	return int64(limit), err
}

// applyLimit makes the runtime collect more often as it nears the limit, unless the environment sets GOMEMLIMIT. The ballast counts
// for the runtime, but is not resident.
func (c *Collector) applyLimit(ballast int) (restore func()) {
	if c.Limit == 0 || os.Getenv("GOMEMLIMIT") != "" {
		return func() {}
	}
	before := debug.SetMemoryLimit(c.Limit/100*runtimeShare + int64(ballast))
	return func() { debug.SetMemoryLimit(before) }
}
