package caller

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

const (
	maxUnsent   = 1024
	pongTimeout = 10 * time.Second // RFC 5626 section 4.4.1
)

// streams are a phone's TCP or TLS connections, one to each server.
type streams struct {
	phone   *Phone
	taking  sync.Mutex // makes the readers take turns
	workers sync.WaitGroup

	mu    sync.Mutex
	conns map[netip.AddrPort]*stream
}

// stream is one connection, which may still be connecting.
type stream struct {
	to     netip.AddrPort
	open   context.Context // its cause says why the connection closed
	close  context.CancelCauseFunc
	unsent chan string
	heard  chan struct{} // something has arrived
}

func newStreams(p *Phone) *streams { return &streams{phone: p, conns: map[netip.AddrPort]*stream{}} }

// send queues a message, and connects if there is no connection.
func (s *streams) send(to netip.AddrPort, message string) *stream {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.conns[to]
	if c == nil || c.open.Err() != nil {
		c = &stream{to: to, unsent: make(chan string, maxUnsent), heard: make(chan struct{}, 1)}
		c.open, c.close = context.WithCancelCause(s.phone.running)
		s.conns[to] = c
		if c.open.Err() == nil {
			s.workers.Go(func() { c.close(s.serve(c)) })
		}
	}
	select {
	case c.unsent <- message:
	default:
		c.close(errors.New("the send queue is full"))
	}
	return c
}

// find returns the latest connection to a server, or nil.
func (s *streams) find(to netip.AddrPort) *stream {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.conns[to]
}

// wait returns when all connections of a stopped phone have closed.
func (s *streams) wait() {
	s.mu.Lock() // a send that has not seen the stop finishes first
	clear(s.conns)
	s.mu.Unlock()
	s.workers.Wait()
}

// Disconnect closes the phone's TCP or TLS connection to a server. Calls and registrations stay.
func (p *Phone) Disconnect(server netip.AddrPort) {
	if p.streams == nil {
		return
	}
	if c := p.streams.find(server); c != nil {
		c.close(errors.New("the phone closed the connection"))
	}
}

// serve connects, and writes until the connection fails.
func (s *streams) serve(c *stream) error {
	o := &s.phone.options
	dial := o.Dial
	if dial == nil {
		dial = (&net.Dialer{LocalAddr: &net.TCPAddr{IP: o.Address.AsSlice()}}).DialContext
	}
	raw, err := dial(c.open, "tcp4", c.to.String())
	if err != nil {
		return err
	}
	s.workers.Go(func() {
		<-c.open.Done()
		raw.Close() // wakes the reader and the writer
	})
	conn := raw
	if o.Transport == TLS {
		config := cmp.Or(o.TLS, &tls.Config{}).Clone()
		config.ServerName = cmp.Or(config.ServerName, c.to.Addr().String())
		conn = tls.Client(raw, config)
	}
	s.workers.Go(func() { c.close(fmt.Errorf("connection closed: %w", s.read(c, conn))) })
	return c.write(conn, o.KeepAlive, cmp.Or(o.PongTimeout, pongTimeout))
}

func (c *stream) write(conn net.Conn, keepAlive, timeout time.Duration) error {
	var pings, overdue <-chan time.Time
	if keepAlive > 0 {
		pings = time.Tick(keepAlive)
	}
	for {
		var message string
		select {
		case <-c.open.Done():
			return nil
		case <-c.heard:
			overdue = nil
			continue
		case <-overdue:
			return fmt.Errorf("no response to a keep-alive within %v", timeout)
		case <-pings:
			if overdue != nil {
				continue
			}
			message, overdue = ping, time.After(timeout)
		case message = <-c.unsent:
		}
		if _, err := io.WriteString(conn, message); err != nil {
			return err
		}
	}
}

func (s *streams) read(c *stream, conn net.Conn) error {
	in := bufio.NewReaderSize(conn, 16<<10)
	for blanks := 0; ; {
		text, err := readFrame(in)
		if err != nil {
			return err
		}
		select {
		case c.heard <- struct{}{}:
		default:
		}
		if len(text) == 0 {
			// Two CRLFs that arrive together are the server's ping; one is its pong.
			blanks++
			if in.Buffered() == 0 {
				if blanks > 1 {
					s.send(c.to, "\r\n")
				}
				blanks = 0
			}
			continue
		}
		blanks = 0
		m, err := sip.ParseMessage(text)
		if err != nil {
			return err
		}
		s.taking.Lock()
		s.phone.take(m, c.to)
		s.taking.Unlock()
	}
}

// readFrame returns the next message (RFC 3261 section 18.3), or nothing for a CRLF between messages.
func readFrame(in *bufio.Reader) (text []byte, err error) {
	for length := 0; ; {
		line, err := in.ReadSlice('\n')
		if err != nil {
			return nil, err
		}
		name, value, _ := strings.Cut(strings.ToLower(string(line)), ":")
		name = strings.TrimSpace(name)
		if name == "" && len(text) == 0 {
			return nil, nil
		}
		if name == "content-length" || name == "l" {
			if length, err = strconv.Atoi(strings.TrimSpace(value)); err != nil {
				return nil, fmt.Errorf("read Content-Length: %w", err)
			}
		}
		if text = append(text, line...); length < 0 || length > maxMessage-len(text) {
			return nil, fmt.Errorf("a message is not within %d octets", maxMessage)
		}
		if name == "" {
			body := make([]byte, length)
			_, err := io.ReadFull(in, body)
			return append(text, body...), err
		}
	}
}
