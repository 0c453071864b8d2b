package rawio

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"testing"
	"time"
)

func connect(t *testing.T) (a, b *stream) {
	t.Helper()
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	out, err := net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr))
	if err != nil {
		t.Fatal(err)
	}
	in, err := l.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { out.Close(); in.Close() })
	return newStream(out), newStream(in)
}

func TestStreamCarriesMoreThanItsBuffers(t *testing.T) {
	a, b := connect(t)
	a.SetWriteBuffer(128 << 10)
	sent := make([]byte, 4<<20)
	rand.Read(sent)
	go func() {
		defer a.Close()
		if n, err := a.Write(sent); n != len(sent) || err != nil {
			t.Errorf("wrote %d bytes: %v", n, err)
		}
	}()
	if got, err := io.ReadAll(b); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("read %d bytes of %d, or others: %v", len(got), len(sent), err)
	}
}

func TestStreamFailsAsPackageNetDoes(t *testing.T) {
	a, b := connect(t)
	buf := make([]byte, 32<<20)
	fails := func(op string, do func([]byte) (int, error), want error) {
		t.Helper()
		n, err := do(buf)
		e, is := err.(*net.OpError)
		if !is || e.Op != op || !errors.Is(err, want) || e.Timeout() != os.IsTimeout(want) || n < 0 || n >= len(buf) {
			t.Errorf("%s: %d, %v; want %v", op, n, err, want)
		}
	}
	a.SetReadDeadline(time.Now().Add(10 * time.Millisecond))
	fails("read", a.Read, os.ErrDeadlineExceeded)
	a.SetWriteDeadline(time.Now().Add(10 * time.Millisecond))
	fails("write", a.Write, os.ErrDeadlineExceeded)
	a.SetDeadline(time.Time{})
	b.SetLinger(0)
	b.Close()
	fails("read", a.Read, syscall.ECONNRESET)
	fails("write", a.Write, syscall.EPIPE)
	fails("read", b.Read, net.ErrClosed)
}

func TestDatagramsHaveTheirSender(t *testing.T) {
	for bind, host := range map[string]string{"127.0.0.1": "127.0.0.1", "0.0.0.0": "127.0.0.1", "::1": "::1"} {
		t.Run(bind, func(t *testing.T) {
			conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(bind)})
			if err != nil && bind == "::1" {
				t.Skip("no IPv6:", err)
			} else if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			u, self := NewUDP(conn), netip.AddrPortFrom(netip.MustParseAddr(host), conn.LocalAddr().(*net.UDPAddr).AddrPort().Port())
			r := u.NewReceiver(100)
			if _, err := r.Receive(false); err != syscall.EAGAIN {
				t.Errorf("an empty socket: %v", err)
			}
			if err := u.Send(self, []byte("ping"), nil); err != nil {
				t.Fatal(err)
			}
			if d, err := r.Receive(true); err != nil || string(d.Data) != "ping" || d.From != self {
				t.Errorf("%+v, %v; want a ping from %v", d, err, self)
			}
			conn.Close()
			if _, err := r.Receive(true); !errors.Is(err, net.ErrClosed) {
				t.Errorf("a closed socket: %v", err)
			}
		})
	}
}
