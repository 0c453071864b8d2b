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
		got := chunks(t, s.encode(packet{at, c.tcp, from, to, []byte("OPTIONS sip:x SIP/2.0\r\n\r\n")}))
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

// An access code that is sent by INFO does not leave the node.
func TestDigitsAreNotCopied(t *testing.T) {
	info := "INFO sip:b@192.0.2.1 SIP/2.0\r\nCSeq: 12 INFO\r\n\r\nSignal=7\r\nDuration=160\r\n"
	if got := string(redacted([]byte(info))); got != strings.Replace(info, "Signal=7\r\nDuration=160", "Signal=x\r\nDuration=xxx", 1) {
		t.Errorf("%q", got)
	}
	head := "INFO sip:b@192.0.2.1 SIP/2.0\r\nContent-Type: audio/telephone-event\r\n\r\n"
	if got := string(redacted([]byte(head + "\x07\x8a\x05\x00"))); got != head+"xxxx" {
		t.Errorf("a telephone event is copied as %q, want it masked", got)
	}
	invite := "INVITE sip:b@192.0.2.1 SIP/2.0\r\n\r\nm=audio 4000"
	if got := string(redacted([]byte(invite))); got != invite {
		t.Errorf("%q", got)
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

func TestSecretsAreNotCopied(t *testing.T) {
	for _, line := range []string{"Conclave-Link: secret", "conclave-code:secret", "Conclave-Seat: secret", "a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:secret", "a=ice-pwd:secret",
		"Contact: <sip:a@b;PN-PRID=secret:voip&secret:remote;pn-provider=apns>", "m: <sip:a@b>;pn-tok=secret"} {
		message := "INVITE sip:room@example.com SIP/2.0\r\n" + line + "\r\nkept\r\n"
		if got := string(redacted([]byte(message))); strings.Contains(got, "secret") || len(got) != len(message) || !strings.HasSuffix(got, "\r\nkept\r\n") {
			t.Errorf("%q", got)
		}
	}
}

func TestChatIsNotCopied(t *testing.T) {
	for _, contentType := range []string{"application/conclave-wish", "application/conclave-scene+json"} {
		head, body := "INFO sip:room@example.com SIP/2.0\r\nContent-Type: "+contentType+"\r\n\r\n", `{"text":"Grüße"}`
		if got := string(redacted([]byte(head + body))); got != head+strings.Repeat("x", len(body)) {
			t.Errorf("%q", got)
		}
	}
}
