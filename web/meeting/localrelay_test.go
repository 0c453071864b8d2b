package meeting

import (
	"bytes"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var loopback = netip.MustParseAddr("127.0.0.1")

func listen(t *testing.T, host netip.Addr) (*net.UDPConn, netip.AddrPort) {
	t.Helper()
	c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: host.AsSlice()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	return c, c.LocalAddr().(*net.UDPAddr).AddrPort()
}

func serviceFor(t *testing.T, media netip.AddrPort) *LocalRelays {
	if _, err := localAddresses(true); err != nil {
		t.Skip(err)
	}
	s := NewLocalRelays(func(a netip.AddrPort) bool { return a == media })
	t.Cleanup(s.Close)
	return s
}

func request(s *LocalRelays, client string, target netip.AddrPort) (int, netip.AddrPort) {
	body, _ := json.Marshal(candidate{target.Addr(), target.Port()})
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/", bytes.NewReader(body))
	r.RemoteAddr = client + ":1234"
	r.Header.Set("Content-Type", "application/json")
	s.ServeHTTP(w, r)
	var c candidate
	_ = json.Unmarshal(w.Body.Bytes(), &c)
	return w.Code, netip.AddrPortFrom(c.Address, c.Port)
}

func TestRelayServesOneLocalSender(t *testing.T) {
	node, media := listen(t, loopback)
	status, at := request(serviceFor(t, media), "127.0.0.1", media)
	if status != http.StatusOK || at.Addr().IsLoopback() {
		t.Fatal(status, at)
	}
	send := func(c *net.UDPConn, text string, to netip.AddrPort) {
		if _, err := c.WriteToUDPAddrPort([]byte(text), to); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(c *net.UDPConn, want string) netip.AddrPort {
		packet := make([]byte, maxDatagram)
		n, from, err := c.ReadFromUDPAddrPort(packet)
		if err != nil || string(packet[:n]) != want {
			t.Fatalf("got %q, %v; want %q", packet[:max(n, 0)], err, want)
		}
		return from
	}
	stranger, _ := listen(t, loopback) // not among localAddresses, like another machine
	browser, _ := listen(t, at.Addr())
	second, _ := listen(t, at.Addr())
	send(stranger, "stranger", at)
	send(browser, "check", at)
	back := expect(node, "check")
	if back.Addr().IsLoopback() {
		t.Errorf("the node sees %v, which Firefox would not accept as its mapped address", back)
	}
	send(node, "response", back)
	expect(browser, "response")
	send(second, "second", at)
	send(browser, "audio", at)
	expect(node, "audio")
}

func TestRefusals(t *testing.T) {
	_, media := listen(t, loopback)
	_, other := listen(t, loopback)
	s := serviceFor(t, media)
	expect := func(want int, client string, target netip.AddrPort) {
		t.Helper()
		if got, _ := request(s, client, target); got != want {
			t.Fatalf("got %d, want %d", got, want)
		}
	}
	expect(http.StatusForbidden, "203.0.113.1", media)
	expect(http.StatusForbidden, "127.0.0.1", other)
	for range maxRelays {
		expect(http.StatusOK, "127.0.0.1", media)
	}
	expect(http.StatusServiceUnavailable, "127.0.0.1", media)
}
