package signaling

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
)

// tcpConn is an inbound or outbound TCP connection, with or without TLS and WebSocket. Reads have two timeouts: one between messages, and
// a shorter one within a message.
type tcpConn struct {
	accepted              bool // the peer has opened it
	conn                  net.Conn
	kind                  string      // as in Via
	certified             atomic.Bool // see Origin.Certified
	node                  *nodeConn   // nil: the peer is not authenticated as a node
	server                *tlsServer  // nil unless we have opened it, with TLS, to a host that is no node
	localAddr, remoteAddr netip.AddrPort
	idle, message         time.Duration
	opened                time.Time
	writing               sync.Mutex
	closed                atomic.Bool
	forgotten             atomic.Bool        // a firewall seems to have lost its state; nothing new is sent on it
	messagesSoFar         int                // owned by the reader
	sent                  func(flow, []byte) // called for each message; may be nil
	needed                func() bool        // whether it stays open while idle; nil: no
	watchers              closeWatchers
}

func newTCPConn(c net.Conn, kind string, l Limits) *tcpConn {
	return &tcpConn{
		conn: c, kind: kind, opened: time.Now(),
		localAddr:  unmap(c.LocalAddr().(*net.TCPAddr).AddrPort()),
		remoteAddr: unmap(c.RemoteAddr().(*net.TCPAddr).AddrPort()),
		idle:       l.IdleTimeout, message: l.MessageTimeout,
	}
}

func (c *tcpConn) network() string        { return c.kind }
func (c *tcpConn) local() netip.AddrPort  { return c.localAddr }
func (c *tcpConn) remote() netip.AddrPort { return c.remoteAddr }
func (c *tcpConn) alive() bool            { return !c.closed.Load() && !c.forgotten.Load() && !c.node.revoked() }
func (c *tcpConn) LocalAddr() net.Addr    { return c.conn.LocalAddr() }
func (c *tcpConn) Ref(int) int            { return 1 }
func (c *tcpConn) TryClose() (int, error) { return 1, nil }

// Close does not block on a peer that has stopped reading, as TLS's close_notify would.
func (c *tcpConn) Close() error {
	c.closed.Store(true)
	return bare(c.conn).Close()
}

func (c *tcpConn) WriteMsg(m sip.Message) error { return c.send(encode(m)) }

func (c *tcpConn) send(b []byte) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	if c.sent != nil {
		c.sent(c, b)
	}
	if isWebSocket(c.kind) {
		b = framed(b)
	}
	return c.write(b)
}

// write closes the connection when the peer does not read: half a message may be
// out, and nothing could follow it. The lock is held.
func (c *tcpConn) write(b []byte) error {
	if err := c.conn.SetWriteDeadline(time.Now().Add(c.message)); err != nil {
		return err
	}
	_, err := c.conn.Write(b)
	if err != nil {
		c.server.fail(err)
		c.Close()
	}
	return err
}

// Errors that end a connection. The peer is notified where possible.
var (
	errTooLarge = errors.New("message too large")
	errNoLength = errors.New("missing or malformed Content-Length")
)

// serve reads messages until the connection ends. A message that cannot be framed
// is passed on as far as it goes, with the reason.
func (c *tcpConn) serve(receive func([]byte, flow) bool, broken func([]byte, error)) {
	defer c.watchers.notify(c)
	defer c.Close()
	r := bufio.NewReaderSize(c.conn, 8192)
	next := c.next
	if isWebSocket(c.kind) {
		next = c.nextFrame
	}
	for {
		raw, err := next(r)
		if err != nil {
			c.server.fail(err)
			if errors.Is(err, errTooLarge) || errors.Is(err, errNoLength) {
				broken(raw, err)
			}
			return
		}
		c.server.accept()
		if !receive(raw, c) {
			return
		}
		c.messagesSoFar++
	}
}

// next reads one message (RFC 3261 section 18.3), and answers keep-alives before
// it (RFC 5626 section 3.5.1).
func (c *tcpConn) next(r *bufio.Reader) ([]byte, error) {
	if err := c.keepAlive(r); err != nil {
		return nil, err
	}
	if err := c.conn.SetReadDeadline(time.Now().Add(c.message)); err != nil {
		return nil, err
	}
	var raw []byte
	for {
		line, err := r.ReadSlice('\n')
		raw = append(raw, line...)
		if len(raw) > maxMessage {
			return raw, errTooLarge
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if err != nil {
			return raw, err
		}
		if bytes.HasSuffix(raw, []byte("\n\r\n")) || bytes.HasSuffix(raw, []byte("\n\n")) {
			break
		}
	}
	length, ok := contentLength(raw)
	if !ok {
		return raw, errNoLength
	}
	if length > maxMessage-len(raw) {
		return raw, errTooLarge
	}
	head := len(raw)
	raw = append(raw, make([]byte, length)...)
	_, err := io.ReadFull(r, raw[head:])
	return raw, err
}

// firstWait returns the timeout for the next message. A peer that has just connected is expected to send one.
func (c *tcpConn) firstWait() time.Duration {
	if c.messagesSoFar == 0 {
		return c.message
	}
	return c.idle
}

// await returns when there is data, or after the timeout if the connection is not needed.
func (c *tcpConn) await(r *bufio.Reader, limit time.Time) error {
	for ; ; limit = time.Now().Add(c.idle) {
		if err := c.conn.SetReadDeadline(limit); err != nil {
			return err
		}
		if _, err := r.Peek(1); !errors.Is(err, os.ErrDeadlineExceeded) || c.needed == nil || !c.needed() {
			return err
		}
	}
}

// keepAlive consumes line breaks before a message; two are a ping.
func (c *tcpConn) keepAlive(r *bufio.Reader) error {
	for breaks, limit := 0, time.Now().Add(c.firstWait()); ; {
		if err := c.await(r, limit); err != nil {
			return err
		}
		b, _ := r.ReadByte() // a byte is buffered
		if b != '\r' && b != '\n' {
			return r.UnreadByte()
		}
		if b == '\n' && !c.takesPong() {
			breaks++
		}
		if breaks == 2 {
			breaks, limit = 0, time.Now().Add(c.idle)
			if err := c.send([]byte("\r\n")); err != nil {
				return err
			}
		}
	}
}

// contentLength parses only Content-Length, for framing.
func contentLength(head []byte) (int, bool) {
	for line := range strings.Lines(string(head)) {
		name, value, ok := strings.Cut(line, ":")
		if ok && fieldKey(strings.TrimSpace(name)) == "content-length" {
			n, err := strconv.ParseUint(strings.TrimSpace(value), 10, 31)
			return int(n), err == nil
		}
	}
	return 0, false
}

// acceptPause is how long accept waits after an error, such as too many open files.
const acceptPause = 50 * time.Millisecond

// acceptAll accepts until the listener is closed; no other error ends it.
func acceptAll(l net.Listener, stop <-chan struct{}, accepted func(net.Conn), failed func(error)) {
	for {
		c, err := l.Accept()
		if err == nil {
			accepted(c)
			continue
		}
		if errors.Is(err, net.ErrClosed) {
			return
		}
		failed(err)
		select {
		case <-stop:
			return
		case <-time.After(acceptPause):
		}
	}
}
