package acceptance

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

func TestMain(m *testing.M) {
	testenv.ParallelPerCPU(3)
	m.Run()
}
