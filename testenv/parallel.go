package testenv

import (
	"flag"
	"runtime"
	"strconv"
)

// ParallelPerCPU changes the default of go test's -parallel flag to n tests per CPU, up to a limit. A package whose tests mostly wait
// calls it in TestMain.
func ParallelPerCPU(n int) {
	const most = 12 // more nodes and phones than that use up the ports of package loopback
	if err := flag.Set("test.parallel", strconv.Itoa(min(most, n*runtime.GOMAXPROCS(0)))); err != nil {
		panic(err)
	}
}

// SpareProcessors adds as many processors to Go's scheduler as a node does. A package whose tests carry audio or route packets in
// their own process calls it in TestMain, after [ParallelPerCPU]. Otherwise a busy machine stops all of that whenever it preempts
// one thread for each CPU.
func SpareProcessors() { runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + 14) }
