package nginx

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// outer stands for the system's nginx.conf. Paths are relative to the test's directory.
const outer = `daemon off;
master_process off;
pid nginx.pid;
error_log stderr;
events {}
http {
    access_log off;
    client_body_temp_path tmp;
    proxy_temp_path tmp;
    fastcgi_temp_path tmp;
    uwsgi_temp_path tmp;
    scgi_temp_path tmp;
    include conclave.conf;
}
`

// Start serves the example file until the test ends, and returns its HOST:PORT on loopback. It changes only the file's addresses and
// its certificate, which is self-signed. upstream is the URL of the node.
func Start(t testing.TB, example, upstream string) string {
	t.Helper()
	tools.Need(t, tools.Nginx)
	text, err := os.ReadFile(example)
	if err != nil {
		t.Fatal(err)
	}
	dir, address, site := t.TempDir(), loopback.Address(loopback.Ports(t, 1)), string(text)
	cert, key := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")
	selfsigned.Write(t, cert, key, time.Now().AddDate(1, 0, 0))
	for theirs, ours := range map[string]string{"listen 443 ": "listen " + address + " ", "listen [::]:443 ssl;": "",
		"http://127.0.0.1:8080;": upstream + ";", "/etc/conclave/tls.crt": cert, "/etc/conclave/tls.key": key} {
		if !strings.Contains(site, theirs) {
			t.Fatalf("%s must have %q", example, theirs)
		}
		site = strings.ReplaceAll(site, theirs, ours)
	}
	for name, content := range map[string]string{"nginx.conf": outer, "conclave.conf": site} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	proxy := process.Start(t, process.Command{Name: "nginx", Path: tools.Nginx.Program, Args: []string{"-p", dir, "-c", "nginx.conf"}})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err = proxy.Poll(ctx, func() error {
		c, err := net.Dial("tcp", address)
		if err == nil {
			c.Close()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return address
}
