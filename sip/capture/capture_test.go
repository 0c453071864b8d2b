package capture

import (
	"bytes"
	"context"
	"encoding/binary"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// chunks parses a HEPv3 packet.
func chunks(t *testing.T, b []byte) map[uint16][]byte {
	t.Helper()
	if len(b) < 6 || string(b[:4]) != "HEP3" || int(binary.BigEndian.Uint16(b[4:])) != len(b) {
		t.Fatalf("no HEPv3, or of another length than %d: %q", len(b), b[:min(len(b), 40)])
	}
	all := map[uint16][]byte{}
	for b = b[6:]; len(b) > 0; {
		size := int(binary.BigEndian.Uint16(b[4:]))
		if size < 6 || size > len(b) {
			t.Fatalf("a chunk of %d bytes, and %d are left", size, len(b))
		}
		all[binary.BigEndian.Uint16(b[2:])] = b[6:size]
		b = b[size:]
	}
	return all
}

func TestPacket(t *testing.T) {
	s := New(Config{Agent: 17, Key: "secret", Node: "m1"})
	at := time.Unix(1_800_000_000, 123_456_789)
	for _, c := range []struct {
		from, to       string
		tcp            bool
		family, source uint16
	}{
		{"192.0.2.1:5060", "192.0.2.2:5070", false, familyIPv4, chunkSource4},
		{"[2001:db8::1]:5060", "[2001:db8::2]:5070", true, familyIPv6, chunkSource6},
	} {
		from, to := netip.MustParseAddrPort(c.from), netip.MustParseAddrPort(c.to)
		got := chunks(t, s.encode(packet{at, c.tcp, from, to, []byte("OPTIONS sip:x SIP/2.0\r\n\r\n"), ""}))
		protocol := byte(protocolUDP)
		if c.tcp {
			protocol = protocolTCP
		}
		for kind, want := range map[uint16][]byte{
			chunkFamily: {byte(c.family)}, chunkProtocol: {protocol}, c.source: from.Addr().AsSlice(), c.source + 1: to.Addr().AsSlice(),
			chunkSourcePort: {0x13, 0xc4}, chunkTargetPort: {0x13, 0xce}, chunkSeconds: {0x6b, 0x49, 0xd2, 0x00}, chunkMicros: {0x00, 0x01, 0xe2, 0x40},
			chunkPayloadType: {1}, chunkAgent: {0, 0, 0, 17}, chunkKey: []byte("secret"), chunkNode: []byte("m1"), chunkPayload: []byte("OPTIONS sip:x SIP/2.0\r\n\r\n"),
		} {
			if !bytes.Equal(got[kind], want) {
				t.Errorf("%s: chunk %#x is %x, want %x", c.from, kind, got[kind], want)
			}
		}
	}
	long := s.encode(packet{raw: make([]byte, 65535), from: netip.MustParseAddrPort("192.0.2.1:1"), to: netip.MustParseAddrPort("192.0.2.1:1")})
	if got := chunks(t, long); len(got[chunkPayload]) != maxPayload || len(long) > 65507 {
		t.Errorf("%d bytes do not fit in a datagram", len(long))
	}
}

func TestCopiesAreMaskedAndCorrelated(t *testing.T) {
	here := netip.MustParseAddrPort("192.0.2.1:5060")
	firstLegs := map[string]string{"b": "a", "c": strings.Repeat("a", maxCorrelation+1)}
	const head = "INVITE sip:x SIP/2.0\r\nConclave-Code: 1234\r\nCall-ID: "
	s := New(Config{Clock: clockwork.NewFakeClock(), Correlation: func(raw []byte) string { return firstLegs[string(raw[len(head):])] }})
	for callID, want := range map[string]string{"a": "", "b": "a", "c": ""} {
		s.Message("UDP", here, here, []byte(head+callID))
		got := chunks(t, s.encode(<-s.queue))
		if id, has := got[0x0011]; string(id) != want || has != (want != "") {
			t.Errorf("leg %s has the correlation id %q (%t), want %q", callID, id, has, want)
		}
		if payload := string(got[chunkPayload]); payload != strings.Replace(head, "1234", "xxxx", 1)+callID {
			t.Errorf("the payload is %q", payload)
		}
	}
}

// Messages that cannot be sent at once are counted, and nothing blocks. The queue is flushed at the end.
func TestQueue(t *testing.T) {
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	s := New(Config{Server: server.LocalAddr().String(), Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
	here := netip.MustParseAddrPort("192.0.2.1:5060")
	for range maxWaiting + 3 {
		s.Message("UDP", here, here, []byte("BYE sip:x SIP/2.0\r\n\r\n"))
	}
	if s.Dropped() != 3 {
		t.Errorf("%d were dropped", s.Dropped())
	}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	done := make(chan error, 1)
	conn, err := s.dial(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	go func() { done <- s.feed(ctx, conn) }()
	if err := <-done; err != nil || s.Sent() != maxWaiting {
		t.Errorf("%d were sent, %v", s.Sent(), err)
	}
}
