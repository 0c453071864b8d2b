package callflow

import (
	"runtime"
	"testing"

	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/testenv"
)

// spareProcessors are those that a real node adds to Go's scheduler (engine.TakeProcessors). Without them, a busy machine stops all
// mixers and handsets of this process whenever it preempts two threads, and no tone arrives whole.
const spareProcessors = 14

func TestMain(m *testing.M) {
	testenv.ParallelPerCPU(4)
	runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + spareProcessors)
	goleak.VerifyTestMain(m)
}
