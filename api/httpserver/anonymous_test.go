package httpserver

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

// Idle unauthenticated connections lock nobody out, and an authenticated one is not evicted.
func TestIdleConnectionsLockNobodyOut(t *testing.T) {
	const limit = 8
	s := newConnections(limit)
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "" {
			s.Authenticated(r.Context())
		}
		_, _ = io.WriteString(w, r.RemoteAddr) // the client would see it
	}))
	s.watch(srv.Config, nil)
	srv.Start()
	defer srv.Close()
	var idle []net.Conn
	come := func() {
		for range 3 * limit {
			c, err := net.Dial("tcp", srv.Listener.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { c.Close() })
			idle = append(idle, c)
		}
	}
	operator := &http.Client{Transport: &http.Transport{}}
	defer operator.CloseIdleConnections()
	ask := func() string {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, srv.URL, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer x")
		res, err := operator.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		from, err := io.ReadAll(res.Body)
		if err != nil {
			t.Fatal(err)
		}
		return string(from)
	}
	come()
	first := ask()
	come()
	if second := ask(); second != first {
		t.Errorf("the operator's connection was closed: from %s, then from %s", first, second)
	}
	if _, err := idle[0].Read(make([]byte, 1)); err == nil {
		t.Error("an evicted connection received data")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.order.Len() > limit || len(s.at) != s.order.Len() {
		t.Errorf("%d connections are listed, %d are indexed", s.order.Len(), len(s.at))
	}
}
