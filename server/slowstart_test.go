package server

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

// While the schema migration waits, systemd's timeout is extended again and again, and the node is healthy but not ready.
func TestMigratingNodeInformsSupervisors(t *testing.T) {
	await := listenAsSystemd(t)
	c := labConfig(t)
	lock, err := os.Create(filepath.Join(c.DataDir, "conclave.db.migrating"))
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		t.Fatal(err)
	}
	started := make(chan error, 1)
	go func() {
		n, err := New(t.Context(), c, clockwork.NewRealClock(), hclog.NewNullLogger())
		if err == nil {
			n.close()
		}
		started <- err
	}()
	for range 2 {
		await("STATUS=migrating the database\nEXTEND_TIMEOUT_USEC=120000000")
	}
	for path, want := range map[string]int{"/healthz": 200, "/readyz": 503, "/readyz?ignore=drain": 503, "/api/v1/rooms": 503} {
		res, err := http.Get("http://" + c.Web.HTTP + path)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(res.Body)
		res.Body.Close()
		if res.StatusCode != want || want == 503 && !strings.Contains(string(body), "migrating the database") {
			t.Errorf("%s: %s %s", path, res.Status, body)
		}
	}
	silent, err := net.Dial("tcp", c.Web.HTTP) // must not hold up the start
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	lock.Close()
	if err := <-started; err != nil {
		t.Error(err)
	}
}

// Kubernetes' readiness probe ignores a drain, and nothing else.
func TestReadinessThatIgnoresDrains(t *testing.T) {
	l := newLab(t, labConfig(t))
	defer l.node.close()
	l.clock.Advance(2 * recoveryTime)
	l.node.joined.Store(true)
	for _, c := range []struct {
		drain    clustering.Drain
		stopping bool
		query    string
		want     int
	}{
		{query: "", want: 200},
		{drain: clustering.Drain{On: true}, want: 503},
		{drain: clustering.Drain{On: true}, query: "?ignore=drain", want: 200},
		{drain: clustering.Drain{On: true, Removed: true}, query: "?ignore=drain", want: 503},
		{drain: clustering.Drain{On: true}, stopping: true, query: "?ignore=drain", want: 503},
		{query: "?ignore=store", want: 400},
	} {
		l.node.draining.Store(&c.drain)
		l.node.ready.Store(!c.stopping)
		w := httptest.NewRecorder()
		l.node.serveReady(w, httptest.NewRequest(http.MethodGet, "/readyz"+c.query, nil))
		if w.Code != c.want {
			t.Errorf("%+v: %d %s", c, w.Code, w.Body)
		}
	}
}

func TestTheStartupsPortIsFreeDespiteACopyOfItsSocket(t *testing.T) {
	first, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: loopback.Ports(t, 1)})
	if err != nil {
		t.Fatal(err)
	}
	inherited, err := first.File()
	if err != nil {
		t.Fatal(err)
	}
	defer inherited.Close()
	briefListener{first}.Close()
	second, err := net.Listen("tcp", first.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	second.Close()
}
