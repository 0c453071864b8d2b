package server

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/testenv/loopback"
)

// A deadlocked or inactive component is unresponsive after ten consecutive missed probes. One response clears that.
func TestUnresponsiveComponents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lock := make(chan struct{}, 1)
		idle := false
		deadlocked := &livenessProbe{answer: make(chan bool, 1), progressed: func() bool { lock <- struct{}{}; <-lock; return true }}
		lazy := &livenessProbe{answer: make(chan bool, 1), progressed: func() bool { return !idle }}
		look := func(times int) (first, second bool) {
			for range times {
				first, second = deadlocked.poll(), lazy.poll()
				synctest.Wait()
			}
			return first, second
		}
		if a, b := look(3 * stuckAfter); a || b {
			t.Errorf("all is well, and they count as stuck: %v %v", a, b)
		}
		lock <- struct{}{}
		idle = true
		if a, b := look(stuckAfter - 1); a || b {
			t.Errorf("too early: %v %v", a, b)
		}
		if a, b := look(3); !a || !b {
			t.Errorf("they do not count as stuck: %v %v", a, b)
		}
		<-lock
		idle = false
		if a, b := look(3); a || b {
			t.Errorf("they do their work again, and count as stuck: %v %v", a, b)
		}
	})
}

// All components of a node respond, and /healthz names an unresponsive one.
func TestHealthOfANode(t *testing.T) {
	clock := clockwork.NewRealClock()
	n, err := New(t.Context(), labConfig(t), clock, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	defer n.close()
	for _, p := range n.livenessProbes() {
		if !p.progressed() {
			t.Errorf("%s: it stands still", p.name)
		}
	}
	health := func() (int, string) {
		w := httptest.NewRecorder()
		n.serveHealth(w, nil)
		return w.Code, w.Body.String()
	}
	if status, text := health(); status != http.StatusOK {
		t.Errorf("%d %s", status, text)
	}
	part := "conferences"
	n.stuck.Store(&part)
	if status, text := health(); status != http.StatusServiceUnavailable || !strings.Contains(text, part) {
		t.Errorf("%d %s", status, text)
	}
}

// Health and metrics can have an address of their own, and are then not at that of the API.
func TestMonitoringApart(t *testing.T) {
	c := labConfig(t)
	c.Web.Monitoring = loopback.Address(loopback.Ports(t, 1))
	newLab(t, c).run()
	for _, page := range []string{"/healthz", "/readyz", "/metrics"} {
		for at, there := range map[string]bool{c.Web.Monitoring: true, c.Web.HTTP: false} {
			res, err := http.Get("http://" + at + page)
			if err != nil {
				t.Fatal(err)
			}
			res.Body.Close()
			if (res.StatusCode != http.StatusNotFound) != there {
				t.Errorf("%s%s: %s", at, page, res.Status)
			}
		}
	}
}
