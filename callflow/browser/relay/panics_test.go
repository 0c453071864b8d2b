package relay

import (
	"bufio"
	"context"
	"encoding/binary"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/pion/stun/v4"
)

func (b *bench) enter(callback string) {
	if b.panicsIn.CompareAndSwap(callback, "") {
		panic("a bug in " + callback)
	}
}

type faultyConn struct {
	net.Conn
	bench *bench
}

func (c faultyConn) Read(p []byte) (int, error)  { c.bench.enter("read"); return c.Conn.Read(p) }
func (c faultyConn) Write(p []byte) (int, error) { c.bench.enter("write"); return c.Conn.Write(p) }

// rawClient sends any message, with valid credentials.
type rawClient struct {
	*bench
	conn        net.Conn
	stream      *bufio.Reader
	ended       func()
	credentials []stun.Setter
}

var (
	allocateRequest = stun.NewType(stun.MethodAllocate, stun.ClassRequest)
	overUDP         = stun.RawAttribute{Type: stun.AttrRequestedTransport, Value: []byte{17, 0, 0, 0}}
)

func (b *bench) challenged() *rawClient {
	c, a := &rawClient{bench: b}, b.issue("new", "eve", 0)
	c.conn, c.ended = b.connect()
	c.stream = bufio.NewReader(c.conn)
	b.must(c.conn.SetDeadline(time.Now().Add(time.Minute)))
	challenge, err := c.exchange(allocateRequest)
	b.must(err)
	var nonce stun.Nonce
	b.must(nonce.GetFrom(challenge))
	c.credentials = []stun.Setter{nonce, stun.NewUsername(a.Username), stun.NewRealm(realm),
		stun.NewLongTermIntegrity(a.Username, realm, a.Credential)}
	return c
}

func (c *rawClient) write(parts ...stun.Setter) error {
	m, err := stun.Build(append(append(parts, stun.TransactionID), c.credentials...)...)
	if err == nil {
		_, err = c.conn.Write(m.Raw)
	}
	return err
}

func (c *rawClient) exchange(parts ...stun.Setter) (*stun.Message, error) {
	c.must(c.write(parts...))
	frame, m := make([]byte, 1500), new(stun.Message)
	n, err := readFrame(c.stream, frame)
	if err != nil {
		return nil, err
	}
	return m, stun.Decode(frame[:n], m)
}

func TestAPanicEndsOnlyItsConnection(t *testing.T) {
	for _, callback := range []string{"read", "write", "keys", "lookup", "keep"} {
		t.Run(callback, func(t *testing.T) {
			b := newBench(t)
			b.server.config.Keys = func() [][]byte { b.enter("keys"); return keys("new")() }
			b.server.config.Elsewhere = func(_ context.Context, at netip.AddrPort) (netip.AddrPort, bool) { b.enter("lookup"); return at, false }
			switch callback {
			case "lookup":
				b.panicsIn.Store(callback)
				page := b.admitted("eve")
				b.send(page, check, b.listen("127.0.0.2", 0).LocalAddr())
				page.ended()
			case "keep":
				b.panicsIn.Store(callback)
				page := b.admitted("eve")
				b.send(page, check, b.media.LocalAddr())
				b.send(b.media, answer, b.expect(b.media, check))
				page.ended()
			default:
				c := b.challenged()
				b.panicsIn.Store(callback)
				_ = c.write(allocateRequest, overUDP) // the connection may have ended already
				c.ended()
			}
			b.talk(b.admitted("ann"), b.media.LocalAddr(), b.media)
			if b.panicsIn.Load() != "" || b.server.Connections() != 1 {
				t.Errorf("pending panic %q, and %d connections", b.panicsIn.Load(), b.server.Connections())
			}
		})
	}
}

// FuzzRequests sends an authenticated message, and then raw bytes. Each attribute is two bytes of type, one of length, and its value.
func FuzzRequests(f *testing.F) {
	const channelAndPeer = "\x00\x0c\x04\x40\x00\x00\x00" + "\x00\x12\x08\x00\x01\x21\x13\x5e\x12\xa4\x43"
	for kind := range uint16(0x17) {
		f.Add(kind != allocateRequest.Value(), kind, []byte(channelAndPeer+"\x00\x19\x04\x11\x00\x00\x00\x00\x13\x01x"),
			[]byte("\x40\x00\x00\x04data"))
	}
	f.Fuzz(func(t *testing.T, allocated bool, kind uint16, attributes, raw []byte) {
		c := newBench(t).challenged()
		if allocated {
			if m, err := c.exchange(allocateRequest, overUDP); err != nil || m.Type.Class != stun.ClassSuccessResponse {
				t.Fatalf("%v, %v", m, err)
			}
		}
		var messageType stun.MessageType
		messageType.ReadValue(kind)
		parts := []stun.Setter{messageType}
		for rest := attributes; len(rest) >= 3; {
			end := min(3+int(rest[2]), len(rest))
			parts, rest = append(parts, stun.RawAttribute{Type: stun.AttrType(binary.BigEndian.Uint16(rest)), Value: rest[3:end]}), rest[end:]
		}
		// The server may close the connection at any point.
		_ = c.write(parts...)
		_, _ = c.conn.Write(raw)
		_ = c.conn.(*net.TCPConn).CloseWrite()
		c.ended()
		if c.server.Connections() != 0 {
			t.Error("a connection without a call is counted")
		}
	})
}
