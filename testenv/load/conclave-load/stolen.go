package main

import (
	"time"

	"github.com/prometheus/procfs"
)

// stolen is for how long the host of a virtual machine has kept a processor from it, since the machine began. Below 0 it is the mean of
// all. It is 0 where the system does not tell.
func stolen(cpu int) time.Duration {
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return 0
	}
	stat, err := fs.Stat()
	if err != nil {
		return 0
	}
	seconds := stat.CPU[int64(cpu)].Steal
	if cpu < 0 {
		seconds = stat.CPUTotal.Steal / float64(max(len(stat.CPU), 1))
	}
	return time.Duration(seconds * float64(time.Second))
}
