package e2e

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

func TestMain(m *testing.M) {
	testenv.ParallelPerCPU(2)
	m.Run()
}
