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
