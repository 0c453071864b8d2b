package isolate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestProgramHasLimits(t *testing.T) {
	t.Setenv("NODE_SETTING", "visible")
	p := Program{Path: "/bin/sh", Dir: t.TempDir(), Memory: 1 << 30, FileSize: 1024, Time: 7 * time.Second}
	err := p.Run(t.Context(), "-c", `echo "$(ulimit -d) $(ulimit -t) $(($(nice) >= 10)) [$NODE_SETTING]" >&2; printf %2000s x >file`)
	if err == nil || !strings.Contains(err.Error(), "1048576 7 1 []") {
		t.Errorf("memory, time, low priority and environment: %v", err)
	}
	written, err := os.ReadFile(filepath.Join(p.Dir, "file"))
	if len(written) != 1024 {
		t.Errorf("it wrote %d bytes: %v", len(written), err)
	}
}
