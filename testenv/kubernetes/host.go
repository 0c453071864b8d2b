package kubernetes

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

// volatile are the writable sysctls that the kernel changes by itself.
var volatile = []string{"/proc/sys/kernel/ns_last_pid", "/proc/sys/kernel/perf_event_max_sample_rate", "/proc/sys/kernel/tainted"}

// watchHost fails the test if this system's sysctls or firewall have changed by its end.
func watchHost(t testing.TB) {
	t.Helper()
	before := hostSettings(t)
	t.Cleanup(func() {
		after := hostSettings(t)
		for name, was := range before {
			if is, found := after[name]; found && is != was { // an interface may be gone, with its sysctls
				t.Errorf("%s of this system has changed from %q to %q", name, was, is)
			}
		}
	})
}

func hostSettings(t testing.TB) map[string]string {
	t.Helper()
	rules, err := exec.Command("nft", "--stateless", "list", "ruleset").CombinedOutput()
	if err != nil {
		t.Fatalf("listing the firewall's rules: %v: %s", err, rules)
	}
	settings := map[string]string{"the firewall": string(rules)}
	err = filepath.WalkDir("/proc/sys", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || slices.Contains(volatile, path) {
			return err
		}
		if info, err := entry.Info(); err == nil && info.Mode()&0o600 == 0o600 {
			if value, err := os.ReadFile(path); err == nil { // some cannot be read until they are set
				settings[path] = string(value)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatalf("reading the sysctls: %v", err)
	}
	return settings
}
