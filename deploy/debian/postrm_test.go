package debian

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestAPurgeNamesAllThatItLeaves(t *testing.T) {
	for want, files := range map[string][]string{
		"": {"etc/conclave/node.yaml"},
		`/var/lib/conclave stays: it may hold records of calls that the database does not have yet.
Your own files stay too. They may hold passwords and private keys:
  /etc/conclave/cluster
  /etc/conclave/store-url
  /etc/conclave/tls.key
  /etc/systemd/system/conclave.service.d/https.conf
The user conclave stays. When its files are gone: deluser conclave
`: {"etc/conclave/node.yaml", "etc/conclave/store-url", "etc/conclave/tls.key", "etc/conclave/cluster/node.key", "etc/passwd",
			"etc/systemd/system/conclave.service.d/https.conf", "var/lib/conclave/journal"},
	} {
		root := t.TempDir()
		for _, file := range files {
			file = filepath.Join(root, file)
			if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, []byte("conclave:"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		purge := exec.CommandContext(t.Context(), "sh", "postrm", "purge")
		purge.Env = append(os.Environ(), "DPKG_ROOT="+root)
		if out, err := purge.CombinedOutput(); err != nil || string(out) != want {
			t.Errorf("%v; it prints:\n%s\nwant:\n%s", err, out, want)
		}
	}
}
