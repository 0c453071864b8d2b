package signaling

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/conclave-voice/conclave/internal/fault"
)

// SIP over WebSocket (RFC 7118), for browsers. Each WebSocket message is one SIP message.

const subprotocol = "sip"

// ServeHTTP accepts a WebSocket. It ignores Origin and cookies, because a caller presents a password or a link, unless a call rule trusts
// WebSockets by name (screening.Decide). The source and the transport come from the request, and differ from the connection's behind a
// trusted proxy.
func (e *Endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !slices.Contains(split(r.Header.Get("Sec-WebSocket-Protocol"), ','), subprotocol) {
		http.Error(w, "this is SIP over WebSocket (RFC 7118): connect with the subprotocol sip", http.StatusBadRequest)
		return
	}
	if e.draining.Load() || e.transport.connections.webSockets() >= e.config.Limits.MaxWebSockets {
		w.Header().Set("Retry-After", "1")
		http.Error(w, "this node is not accepting new calls", http.StatusServiceUnavailable)
		return
	}
	upgrader := ws.HTTPUpgrader{Timeout: e.config.Limits.MessageTimeout, Protocol: func(p string) bool { return p == subprotocol }}
	c, _, _, err := upgrader.Upgrade(r, w) // a client sends nothing before the answer, so the buffer is empty
	if err != nil {
		if c != nil {
			c.Close()
		}
		return
	}
	kind := "WS"
	if r.TLS != nil {
		kind = "WSS"
	}
	t := newTCPConn(c, kind, e.config.Limits)
	t.accepted = true
	if client, err := netip.ParseAddrPort(r.RemoteAddr); err == nil && !fault.Planted(fault.ProxyAsSource) {
		t.remoteAddr = unmap(client)
	}
	_ = e.transport.open(t, func() bool { return true }) // a refusal is counted, and closes it
}

func isWebSocket(network string) bool { return network == "WS" || network == "WSS" }

// nextFrame reads one message, and answers keep-alives before it.
func (c *tcpConn) nextFrame(r *bufio.Reader) ([]byte, error) {
	frames := wsutil.NewServerSideReader(r)
	frames.MaxFrameSize, frames.OnIntermediate = maxMessage, c.control
	for wait := c.firstWait(); ; wait = c.idle {
		if err := c.await(r, time.Now().Add(wait)); err != nil {
			return nil, err
		}
		if err := c.conn.SetReadDeadline(time.Now().Add(c.message)); err != nil {
			return nil, err
		}
		h, err := frames.NextFrame()
		if err != nil {
			return nil, err
		}
		if h.OpCode.IsControl() {
			if err := c.control(h, frames); err != nil {
				return nil, err
			}
			continue
		}
		raw, err := io.ReadAll(io.LimitReader(frames, maxMessage+1))
		switch {
		case len(raw) > maxMessage:
			return raw, errTooLarge
		case err == nil && bytes.Equal(raw, []byte("\r\n\r\n")): // scripts cannot send WebSocket pings
			err = c.send([]byte("\r\n"))
		default:
			return raw, err
		}
		if err != nil {
			return nil, err
		}
	}
}

// control answers a ping or a close frame.
func (c *tcpConn) control(h ws.Header, payload io.Reader) error {
	var answer bytes.Buffer
	err := wsutil.ControlHandler{Src: payload, Dst: &answer, State: ws.StateServerSide, DisableSrcCiphering: true}.Handle(h)
	c.writing.Lock()
	defer c.writing.Unlock()
	if failed := c.write(answer.Bytes()); err == nil {
		err = failed
	}
	return err
}

// framed returns a message as a WebSocket text frame. It replaces invalid UTF-8, which echoed input from peers may contain.
func framed(b []byte) []byte {
	return ws.MustCompileFrame(ws.NewTextFrame(bytes.ToValidUTF8(b, []byte("?"))))
}
