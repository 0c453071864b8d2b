package testenv

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// GoZoneData returns the setting by which a Go program uses Go's own time zone data, as it does in the container image.
// That data lists few transitions and computes the others, unlike most systems'.
func GoZoneData(t testing.TB) string {
	t.Helper()
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatalf("find Go's time zone data: %v", err)
	}
	file := filepath.Join(strings.TrimSpace(string(root)), "lib", "time", "zoneinfo.zip")
	if _, err := os.Stat(file); err != nil {
		t.Fatalf("find Go's time zone data: %v", err)
	}
	return "ZONEINFO=" + file
}

// AlsoWithGoZoneData runs the test once more, in a process that uses [GoZoneData].
func AlsoWithGoZoneData(t *testing.T) {
	t.Helper()
	if os.Getenv("ZONEINFO") != "" {
		return
	}
	again := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=2m")
	again.Env = append(os.Environ(), GoZoneData(t))
	if out, err := again.CombinedOutput(); err != nil {
		t.Errorf("with Go's own time zone data: %v\n%s", err, out)
	}
}
