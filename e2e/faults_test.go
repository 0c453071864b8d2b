package e2e

import (
	"debug/elf"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/node"
)

// The released binary contains none of the injected bugs of package fault.
func TestNoFaultsInTheBinary(t *testing.T) {
	t.Parallel()
	file, err := elf.Open(node.Program(t))
	must(t, err)
	defer file.Close()
	symbols, err := file.Symbols()
	must(t, err)
	const module = "github.com/conclave-voice/conclave/"
	ours := 0
	for _, s := range symbols {
		name, found := strings.CutPrefix(s.Name, module)
		if found {
			ours++
		}
		if strings.HasPrefix(name, "internal/fault.") {
			t.Errorf("the program has %s", s.Name)
		}
	}
	if ours == 0 {
		t.Error("no symbol is found: this test sees nothing")
	}
}
