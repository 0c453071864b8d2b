package socket

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"
)

const (
	pingEvery = 20 * time.Second
	// deadAfter is the time without a frame after which the peer counts as dead.
	deadAfter = 50 * time.Second
	// writeTime is the write timeout.
	writeTime = 30 * time.Second
	closeTime = time.Second
)

// ErrClosed means that the peer has closed the socket deliberately.
var ErrClosed = errors.New("the application has closed the WebSocket")

// Options configure an accepted socket.
type Options struct {
	Protocol  string // the subprotocol that is selected if the client offers it
	PingEvery time.Duration
	DeadAfter time.Duration // without any frame from the peer
}

func defaults() Options { return Options{PingEvery: pingEvery, DeadAfter: deadAfter} }

// Conn is an open WebSocket. One goroutine reads; any may write and close.
type Conn struct {
	conn   net.Conn
	side   ws.State
	frames wsutil.Reader
	most   int // size limit of a received message, in bytes
	timing Options
	pinger *time.Timer
	closed sync.Once
	sends  sync.Mutex
}

// Dialer makes connections, and may refuse addresses.
type Dialer func(ctx context.Context, network, address string) (net.Conn, error)

// Dial opens a WebSocket; most is the size limit of its messages, in bytes. Credentials in the URL are sent as in HTTP.
func Dial(ctx context.Context, dial Dialer, address *url.URL, protocol string, header http.Header, most int) (*Conn, error) {
	if header = header.Clone(); header == nil {
		header = http.Header{}
	}
	if password, given := address.User.Password(); given {
		header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(address.User.Username()+":"+password)))
	}
	d := ws.Dialer{NetDial: dial, Header: ws.HandshakeHeaderHTTP(header)}
	if protocol != "" {
		d.Protocols = []string{protocol}
	}
	conn, early, _, err := d.Dial(ctx, address.String())
	if err != nil {
		return nil, fmt.Errorf("open a WebSocket to %s: %w", address.Host, err)
	}
	if early == nil {
		early = bufio.NewReader(conn)
	}
	return newConn(conn, early, ws.StateClientSide, most, defaults()), nil
}

// Accept upgrades a request to a WebSocket. After an error the request has been answered.
func Accept(w http.ResponseWriter, r *http.Request, most int) (*Conn, error) {
	return AcceptWith(w, r, most, defaults())
}

// AcceptWith is Accept with other options.
func AcceptWith(w http.ResponseWriter, r *http.Request, most int, o Options) (*Conn, error) {
	var upgrader ws.HTTPUpgrader
	if o.Protocol != "" {
		upgrader.Protocol = func(offered string) bool { return offered == o.Protocol }
	}
	conn, buffers, _, err := upgrader.Upgrade(r, w)
	if err != nil {
		if conn != nil {
			conn.Close()
		}
		return nil, fmt.Errorf("accept a WebSocket: %w", err)
	}
	return newConn(conn, buffers.Reader, ws.StateServerSide, most, o), nil
}

func newConn(conn net.Conn, from io.Reader, side ws.State, most int, timing Options) *Conn {
	c := &Conn{conn: conn, side: side, most: most, timing: timing}
	c.frames = wsutil.Reader{Source: from, State: side, CheckUTF8: true, MaxFrameSize: int64(most), OnIntermediate: c.control}
	c.sends.Lock() // until ping can find the timer
	defer c.sends.Unlock()
	c.pinger = time.AfterFunc(timing.PingEvery, c.ping)
	return c
}

func (c *Conn) ping() {
	if c.send(ws.OpPing, nil) == nil {
		c.pinger.Reset(c.timing.PingEvery)
	}
}

// Read waits for the next message.
func (c *Conn) Read() (message []byte, text bool, err error) { return c.ReadGated(c.most+1, nil) }

// ReadGated is like Read, but calls gate after size bytes of a message. The gate may wait, or end the reading with an error.
func (c *Conn) ReadGated(size int, gate func() error) (message []byte, text bool, err error) {
	for {
		_ = c.conn.SetReadDeadline(time.Now().Add(c.timing.DeadAfter)) // the next read reports a closed connection
		head, err := c.frames.NextFrame()
		if err == nil && head.OpCode.IsControl() {
			if err = c.control(head, &c.frames); err == nil {
				continue
			}
		}
		if err == nil {
			message, err = io.ReadAll(io.LimitReader(&c.frames, int64(size)))
		}
		if err == nil && len(message) == size && gate != nil {
			message, err = c.readRest(message, gate)
		}
		if errors.Is(err, wsutil.ErrFrameTooLarge) || len(message) > c.most {
			err = fmt.Errorf("a message has more than %d bytes", c.most)
		}
		return message, head.OpCode == ws.OpText, err
	}
}

func (c *Conn) readRest(begun []byte, gate func() error) ([]byte, error) {
	if err := gate(); err != nil {
		return nil, err
	}
	_ = c.conn.SetReadDeadline(time.Now().Add(c.timing.DeadAfter))
	return io.ReadAll(io.LimitReader(io.MultiReader(bytes.NewReader(begun), &c.frames), int64(c.most)+1))
}

func (c *Conn) control(head ws.Header, r io.Reader) error {
	payload, err := io.ReadAll(r)
	switch {
	case err != nil:
		return err
	case head.OpCode == ws.OpPing:
		return c.send(ws.OpPong, payload)
	case head.OpCode != ws.OpClose:
		return nil
	}
	if code, _ := ws.ParseCloseFrameData(payload); code != 0 && code != ws.StatusNormalClosure {
		return fmt.Errorf("the peer has closed the WebSocket with the code %d", code)
	}
	return ErrClosed
}

// WriteText sends messages in one write.
func (c *Conn) WriteText(messages ...[]byte) error { return c.send(ws.OpText, messages...) }

// WriteBinary sends a message.
func (c *Conn) WriteBinary(message []byte) error { return c.send(ws.OpBinary, message) }

// sendBuffers are reused, because every garbage collection can delay audio.
var sendBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func (c *Conn) send(op ws.OpCode, payloads ...[]byte) error {
	buffer := sendBuffers.Get().(*bytes.Buffer)
	defer sendBuffers.Put(buffer)
	buffer.Reset()
	wire := c.framed(buffer, op, payloads...)
	c.sends.Lock()
	defer c.sends.Unlock()
	_ = c.conn.SetWriteDeadline(time.Now().Add(writeTime)) // Write reports a closed connection
	_, err := c.conn.Write(wire)
	if err != nil {
		c.conn.Close() // half a frame may have been sent
	}
	return err
}

// framed appends a frame for each payload to wire, and returns its content.
func (c *Conn) framed(wire *bytes.Buffer, op ws.OpCode, payloads ...[]byte) []byte {
	for _, p := range payloads {
		header := ws.Header{Fin: true, OpCode: op, Length: int64(len(p)), Masked: c.side.ClientSide()}
		if header.Masked {
			header.Mask = ws.NewMask()
		}
		_ = ws.WriteHeader(wire, header) // a buffer does not fail
		wire.Write(p)
		if header.Masked {
			ws.Cipher(wire.Bytes()[wire.Len()-len(p):], header.Mask, 0)
		}
	}
	return wire.Bytes()
}

// Close closes the socket with a normal closure.
func (c *Conn) Close() { c.close(ws.StatusNormalClosure, "") }

// Abandon closes the connection, and signals to the peer that another one replaces it.
func (c *Conn) Abandon(why string) { c.close(ws.StatusGoingAway, why) }

func (c *Conn) close(code ws.StatusCode, why string) {
	c.closed.Do(func() {
		defer c.conn.Close()
		// The close frame follows a write that is under way, unless the peer has stopped reading.
		defer time.AfterFunc(closeTime, func() { c.conn.Close() }).Stop()
		c.sends.Lock()
		defer c.sends.Unlock()
		c.pinger.Stop()
		_ = c.conn.SetWriteDeadline(time.Now().Add(closeTime))
		_, _ = c.conn.Write(c.framed(new(bytes.Buffer), ws.OpClose, ws.NewCloseFrameBody(code, why))) // the peer may have gone
	})
}
