package radius

import (
	"bytes"
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	wire "layeh.com/radius"

	"github.com/conclave-voice/conclave/store/journal/wal"
)

// deaf returns the socket of a server that never responds by itself.
func deaf(t *testing.T) *net.UDPConn {
	t.Helper()
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

func received(t *testing.T, conn *net.UDPConn) []byte {
	t.Helper()
	b := make([]byte, wire.MaxPacketLength)
	n, err := conn.Read(b)
	if err != nil {
		t.Fatal(err)
	}
	return b[:n]
}

// A retransmission is identical, so that the server detects it (RFC 5080 section 2.2.1).
func TestRequestIsSentAgainUnchanged(t *testing.T) {
	conn, clock := deaf(t), clockwork.NewFakeClock()
	c := Config{Authentication: servers(conn.LocalAddr().String()), Identifier: "conclave"}
	client, err := Open(c, clock, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	result := make(chan error, 1)
	go func() {
		_, err := client.Authorize(t.Context(), Request{User: "conf1234"})
		result <- err
	}()
	first := received(t, conn)
	for _, wait := range []time.Duration{time.Second, 2 * time.Second} {
		if err := clock.BlockUntilContext(t.Context(), 1); err != nil {
			t.Fatal(err)
		}
		clock.Advance(wait + wait/4) // with the jitter
		if again := received(t, conn); !bytes.Equal(again, first) {
			t.Errorf("sent again as %x, and first as %x", again, first)
		}
	}
	if err := clock.BlockUntilContext(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	clock.Advance(5 * time.Second)
	if err := <-result; !errors.Is(err, ErrNoAnswer) {
		t.Errorf("got %v", err)
	}
	if client.Stats().Resting != 1 {
		t.Error("the server does not rest")
	}
}

func TestCallerWhoHangsUp(t *testing.T) {
	conn := deaf(t)
	client, _ := running(t, Config{Authentication: servers(conn.LocalAddr().String()), FirstWait: maxWait})
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		received(t, conn)
		cancel()
	}()
	if _, err := client.Authorize(ctx, Request{}); !errors.Is(err, ErrNoAnswer) || !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	if client.Stats().Resting != 0 {
		t.Error("the server rests because a caller hung up")
	}
}

// A full disk is handled as doc.go describes.
func TestFullLog(t *testing.T) {
	conn := deaf(t)
	c := Config{Identifier: "conclave", Authentication: servers(conn.LocalAddr().String()), Accounting: servers(conn.LocalAddr().String()),
		Log: wal.Config{Dir: t.TempDir(), SegmentBytes: 4096, MaxBytes: 32768}}
	client, err := Open(c, clockwork.NewRealClock(), hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for err == nil {
		err = client.Start(stay("a"))
	}
	if !errors.Is(err, wal.ErrFull) {
		t.Fatal(err)
	}
	if err := client.Stop(stay("a")); err != nil {
		t.Errorf("there is no room for the end: %v", err)
	}
	if _, err := client.Authorize(t.Context(), Request{}); !errors.Is(err, wal.ErrFull) {
		t.Errorf("a stay may begin: %v", err)
	}
}

func TestUnwantedRecordIsADeadLetter(t *testing.T) {
	c := Config{Identifier: "conclave", Accounting: servers("127.0.0.1:1813"), Log: wal.Config{Dir: t.TempDir()}}
	client, err := Open(c, clockwork.NewRealClock(), hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if err := client.Stop(stay("unwanted")); err != nil {
		t.Fatal(err)
	}
	d := client.delivery
	d.fill()
	d.giveUp(d.queue.lanes["unwanted"], ErrNoAnswer)
	file, err := os.ReadFile(filepath.Join(c.Log.Dir, "unwanted.jsonl"))
	if err != nil || !strings.Contains(string(file), `"unwanted"`) {
		t.Errorf("the file has %q, %v", file, err)
	}
	if s := client.Stats(); s.Waiting != 0 || s.Unwanted != 1 {
		t.Errorf("got %+v", s)
	}
}
