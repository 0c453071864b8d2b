package callflow

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/testenv"
)

func TestMain(m *testing.M) {
	testenv.ParallelPerCPU(4)
	testenv.SpareProcessors()
	goleak.VerifyTestMain(m)
}
