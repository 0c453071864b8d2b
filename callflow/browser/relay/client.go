package relay

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/jonboulle/clockwork"
	pion "github.com/pion/turn/v5"
	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/callflow/browser/turn"
)

const (
	// allocateTimeout bounds the time until a client has shown its credentials.
	allocateTimeout = 10 * time.Second
	// ringTimeout bounds the time from then until it reaches a call. A softphone allocates before its callee rings.
	ringTimeout = 15 * time.Minute
	// consentTimeout bounds the time between two answered ICE checks. A browser gives a path up after 30 s (RFC 7675).
	consentTimeout = time.Minute

	// maxFrameRate, per second, is several times that of a camera and a screen. A faster client is slowed down.
	maxFrameRate = 5000
	// These bound the permissions and channels, which last 10 minutes at most.
	permissionBurst, permissionInterval = 32, 5 * time.Second

	stunHeader, channelHeader = 20, 4
)

var (
	errUnused      = errors.New("it carries no call")
	errBadUsername = errors.New("the username is invalid or has expired")
)

// client is a browser's connection, as the net.PacketConn of a pion server. That server's reader calls ReadFrom and the callbacks.
type client struct {
	net.Conn
	server *Server
	keep   func()
	own    netip.Addr // of the relayed address

	ctx    context.Context
	end    context.CancelCauseFunc
	unused clockwork.Timer
	unread chan struct{} // closed when the reader has stopped

	stream              *bufio.Reader
	frames, permissions *rate.Limiter

	// The credentials are constant once there is a socket.
	name   string
	key    []byte
	user   turn.User
	socket *socket
}

func newClient(ctx context.Context, s *Server, conn net.Conn, keep func()) *client {
	c := &client{Conn: conn, server: s, keep: keep, unread: make(chan struct{}), stream: bufio.NewReader(conn),
		frames: rate.NewLimiter(maxFrameRate, maxFrameRate), permissions: rate.NewLimiter(rate.Every(permissionInterval), permissionBurst)}
	c.own, _ = s.config.Ports.Facing(addressOf(conn.LocalAddr()).Addr())
	c.ctx, c.end = context.WithCancelCause(ctx)
	c.unused = s.config.Clock.AfterFunc(allocateTimeout, func() { c.end(errUnused) })
	return c
}

// close must not be called while the reader runs.
func (c *client) close() {
	c.end(nil)
	if c.socket != nil {
		c.socket.Close()
		<-c.socket.unread
	}
	c.unused.Stop()
}

// LocalAddr makes pion relay in an address family that the node has media ports of.
func (c *client) LocalAddr() net.Addr { return &net.TCPAddr{IP: c.own.AsSlice()} }

func (c *client) ReadFrom(b []byte) (n int, _ net.Addr, err error) {
	err = c.guard(func() error {
		if n, err = readFrame(c.stream, b); err != nil {
			return err
		}
		preparse(b[:n])
		return c.frames.Wait(c.ctx)
	})
	if err != nil {
		c.end(err)
		close(c.unread)
	}
	return n, c.RemoteAddr(), err
}

// readFrame reads a STUN or ChannelData message (RFC 8656 section 12.5). pion's STUNConn recurses once for each piece of a frame.
func readFrame(stream *bufio.Reader, b []byte) (int, error) {
	header, err := stream.Peek(channelHeader)
	if err != nil {
		return 0, err
	}
	length := int(binary.BigEndian.Uint16(header[2:]))
	size := stunHeader + length
	if isChannel := header[0] >= 0x40; isChannel {
		size = channelHeader + (length+3)&^3
	}
	if size > len(b) {
		return 0, fmt.Errorf("a frame of %d bytes is too long", size)
	}
	return io.ReadFull(stream, b[:size])
}

// WriteTo waits for a slow client. The socket then drops media, and the connection ends after consentTimeout.
func (c *client) WriteTo(b []byte, _ net.Addr) (n int, err error) {
	err = c.guard(func() error { n, err = c.Write(b); return err })
	return n, err
}

// authenticate lets an allocation outlast the expiry of its credentials, and a rotation of the keys.
func (c *client) authenticate(r *pion.RequestAttributes) (id string, key []byte, ok bool) {
	if c.socket == nil && c.guard(func() error { return c.setCredentials(r.Username) }) != nil {
		return "", nil, false
	}
	return c.name, c.key, r.Username == c.name
}

func (c *client) setCredentials(name string) error {
	user, password, valid := c.server.config.Keys.Password(name, c.server.config.Clock.Now())
	if !valid {
		return errBadUsername
	}
	c.name, c.key, c.user = name, pion.GenerateAuthKey(name, realm, password), user
	return nil
}

// permit leaves the choice of peers to the socket, because a permission names no port.
func (c *client) permit(net.Addr, net.IP) bool {
	return c.permissions.AllowN(c.server.config.Clock.Now(), 1)
}

// addressOf returns the zero value for an address that is neither of TCP nor of UDP.
func addressOf(a net.Addr) netip.AddrPort {
	var at netip.AddrPort
	if ip, is := a.(interface{ AddrPort() netip.AddrPort }); is {
		at = ip.AddrPort()
	}
	return netip.AddrPortFrom(at.Addr().Unmap(), at.Port())
}
