package rpc

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
)

// firewall is a dialer whose connections lose what they receive once it has restarted, and optionally what they send.
type firewall struct {
	restarts      atomic.Int32
	dropsRequests bool
}

type filteredConn struct {
	net.Conn
	firewall *firewall
	restarts int32
}

func (f *firewall) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, network, address)
	return &filteredConn{c, f, f.restarts.Load()}, err
}

func (c *filteredConn) dead() bool { return c.restarts != c.firewall.restarts.Load() }

func (c *filteredConn) Write(b []byte) (int, error) {
	if c.dead() && c.firewall.dropsRequests {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func (c *filteredConn) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		if err != nil || !c.dead() {
			return n, err
		}
	}
}

func TestCallSurvivesAFirewallRestartAndRunsOnce(t *testing.T) {
	for name, f := range map[string]*firewall{"request lost": {dropsRequests: true}, "response lost": {}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			var runs, told atomic.Int32
			nodes := []*certs.Bundle{w.bundle("east", "b"), w.bundle("east", "c")}
			for _, b := range nodes {
				s := newServer(nil, nil)
				s.Reconnected = func(string) { told.Add(1) }
				Handle(s, "count", func(context.Context, certs.Identity, struct{}) (int32, error) { return runs.Add(1), nil })
				w.serve(b, s)
			}
			c := NewClient(w.bundle("west", "a"), w.addresses, codes, f)
			defer c.Close()
			c.isSilent = func(conn net.Conn, _ time.Duration) bool {
				return conn != nil && conn.(*tls.Conn).NetConn().(*filteredConn).dead()
			}
			var reconnects, want int32
			c.OnReconnect(func(string) { reconnects++ })
			for range 2 {
				for _, b := range nodes {
					want++
					got, err := Call[struct{}, int32](t.Context(), c, b.Identity(), "count", struct{}{})
					if got != want || err != nil {
						t.Fatalf("call %d was run %d: %v", want, got, err)
					}
				}
				f.restarts.Store(1)
			}
			if reconnects != 1 || told.Load() == 0 {
				t.Errorf("%d reconnects, of which the site was told %d times", reconnects, told.Load())
			}
		})
	}
}

func TestHistoryNeverRunsARequestTwice(t *testing.T) {
	h := newHistory()
	since := h.generation()
	first := func(id uint64, since string, size int) {
		h.once(t.Context(), id, since, func() response { return response{http.StatusOK, make([]byte, size)} })
	}
	second := func(name string, id uint64, since string, want int) {
		got := h.once(t.Context(), id, since, func() response { return response{status: http.StatusCreated} })
		if got.status != want {
			t.Errorf("%s: status %d, want %d", name, got.status, want)
		}
	}
	first(1, "", 1)
	first(2, "", maxKeptBody+1)
	first(3, since, 1)
	second("a repeat", 1, since, http.StatusOK)
	second("a large response", 2, since, http.StatusConflict)
	for i := range uint64(2 * generationSize) {
		first(10+i, "", 1)
	}
	second("a late repeat", 1, since, http.StatusConflict)
	second("a late original", 3, "", http.StatusOK)
	h = newHistory()
	second("a repeat after a restart", 1, since, http.StatusConflict)
}
