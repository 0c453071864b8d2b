package caller

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/tone"
)

// Options say where a phone lives.
type Options struct {
	// Listen opens a UDP socket; the port may be 0. nil: in this program's namespace.
	Listen  func(local netip.AddrPort) (*net.UDPConn, error)
	Address netip.Addr // ours; written into SIP and SDP
	Domain  string     // the host in From and To; empty: the addresses
	Port    uint16     // of SIP; 0: any
	Tones   []int      // that are listened for, in Hz; nil: the nine of [tone.Caller]
	Log     hclog.Logger

	Habits

	Transport Transport // of SIP; empty: UDP
	// Dial opens a TCP connection. nil: in this program's namespace.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	TLS  *tls.Config // nil: the system's CAs
	// Proxy is the outbound proxy, which gets all requests outside a dialog. Zero: there is none.
	Proxy netip.AddrPort
	// KeepAlive is the interval of CRLF keep-alives (RFC 5626 section 3.5.1); 0: none. They go over each connection, or by UDP to
	// the servers of lines and calls.
	KeepAlive time.Duration
	// PongTimeout closes a connection that does not answer a keep-alive; 0: 10 s.
	PongTimeout time.Duration
}

// Phone is a socket for SIP and its calls.
type Phone struct {
	options Options
	conn    *net.UDPConn // nil with TCP and TLS
	streams *streams     // nil with UDP
	local   netip.AddrPort
	running context.Context // ends with Close
	stop    context.CancelFunc
	parts   *errgroup.Group
	added   chan struct{} // wakes speak for a new call

	mu       sync.Mutex
	closed   bool
	calls    map[string]*Call // by Call-ID; an ended one stays a while, to answer repetitions
	speakers map[string]*Call // those of them whose audio is the phone's
	waiting  map[transaction]chan *sip.Response
	lines    map[string]*Line         // by user
	gateway  *Line                    // takes the calls for all other users; may be nil
	watching map[string]*Subscription // by Call-ID
}

// Open opens the socket. Close closes it.
func Open(o Options) (*Phone, error) {
	if o.Log == nil {
		o.Log = hclog.NewNullLogger()
	}
	if o.Listen == nil {
		o.Listen = func(local netip.AddrPort) (*net.UDPConn, error) {
			return net.ListenUDP("udp4", net.UDPAddrFromAddrPort(local))
		}
	}
	o.Tones = slices.Clone(o.Tones)
	if o.Tones == nil {
		for n := range 9 {
			o.Tones = append(o.Tones, int(tone.Caller(n)))
		}
	}
	p := &Phone{options: o,
		calls: map[string]*Call{}, speakers: map[string]*Call{}, waiting: map[transaction]chan *sip.Response{},
		lines: map[string]*Line{}, watching: map[string]*Subscription{}}
	p.running, p.stop = context.WithCancel(context.Background())
	p.parts, p.added = new(errgroup.Group), make(chan struct{}, 1)
	if err := p.openTransport(); err != nil {
		p.stop()
		return nil, err
	}
	p.parts.Go(func() error { return p.speak(p.running) })
	return p, nil
}

// Local is the address in the phone's Via and Contact. With TCP and TLS nothing listens there.
func (p *Phone) Local() netip.AddrPort { return p.local }

// Close ends the phone as if its plug were pulled: without a BYE. See [Call.HangUp].
func (p *Phone) Close() error {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.stop()
	p.closeTransport()
	for _, c := range p.all() {
		c.finish("the phone was closed")
	}
	if err := p.parts.Wait(); err != nil {
		return fmt.Errorf("phone at %v: %w", p.local, err)
	}
	return nil
}

// ListenFor adds a tone, in Hz, to those that the phone's calls listen for from now on.
func (p *Phone) ListenFor(tone int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.Contains(p.options.Tones, tone) {
		return
	}
	p.options.Tones = append(p.options.Tones, tone)
	for _, c := range p.calls {
		c.listenFor(p.options.Tones)
	}
}

// Calls returns the calls that have not ended.
func (p *Phone) Calls() []*Call {
	return slices.DeleteFunc(p.all(), func(c *Call) bool { return c.hasEnded() })
}

func (p *Phone) all() (calls []*Call) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.calls {
		calls = append(calls, c)
	}
	return calls
}

// add puts a call into the table and begins to listen, and takes out those calls that
// ended so long ago that nothing of them is repeated any more (RFC 3261 section
// 17.1.1.2, timer B).
func (p *Phone) add(c *Call) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return fmt.Errorf("phone at %v: %w", p.local, net.ErrClosed)
	}
	for id, old := range p.calls {
		if old.endedBefore(time.Now().Add(-64 * t1)) {
			delete(p.calls, id)
			delete(p.speakers, id)
		}
	}
	p.calls[c.id] = c
	if !c.dial.Apart {
		c.listenFor(p.options.Tones)
		p.speakers[c.id] = c
		p.parts.Go(c.listen)
		select {
		case p.added <- struct{}{}:
		default:
		}
	}
	return nil
}

// background runs a task until the phone is closed at the latest.
func (p *Phone) background(task func() error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.closed {
		p.parts.Go(task)
	}
}

func (p *Phone) find(id string) *Call {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.calls[id]
}

// maxMessage is the largest datagram of UDP.
const maxMessage = 64 << 10

// read takes SIP messages until the socket is closed. It never waits.
func (p *Phone) read(ctx context.Context) error {
	buffer := make([]byte, maxMessage)
	for {
		n, from, err := p.conn.ReadFromUDPAddrPort(buffer)
		if ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read SIP: %w", err)
		}
		m, err := sip.ParseMessage(slices.Clone(buffer[:n]))
		if err != nil {
			p.options.Log.Debug("not understood", "from", from, "error", err)
			continue
		}
		p.take(m, from)
	}
}

// take handles one message at a time.
func (p *Phone) take(m sip.Message, from netip.AddrPort) {
	switch m := m.(type) {
	case *sip.Response:
		p.takeResponse(m)
	case *sip.Request:
		p.takeRequest(m, from)
	}
}

// due are the calls that speak in a part of the frame.
func (p *Phone) due(slot int) (calls []*Call) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.speakers {
		if c.slot == slot {
			calls = append(calls, c)
		}
	}
	return calls
}

// slots is how many parts the calls send in, one after the other within a frame.
const slots = 4

// speak sends the audio of all calls until ctx is done. It rests without calls, so that hundreds of idle phones cost no CPU time.
func (p *Phone) speak(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-p.added:
			p.speakInCalls(ctx)
		}
	}
}

// speakInCalls returns within a second after the last call has ended.
func (p *Phone) speakInCalls(ctx context.Context) {
	ticker, check := time.NewTicker(frame/slots), time.NewTicker(time.Second)
	defer ticker.Stop()
	defer check.Stop()
	begun, sent := time.Now(), 0
	for {
		select {
		case <-ctx.Done():
			return
		case <-check.C:
			if len(p.Calls()) == 0 {
				return
			}
		case <-ticker.C:
		}
		// A ticker drops late ticks, so the clock determines which slots are due.
		due := int(time.Since(begun) / (frame / slots))
		if due-sent > slots*50 {
			sent = due - 1 // the machine stood still for a second: that is over
		}
		for ; sent < due; sent++ {
			for _, c := range p.due(sent % slots) {
				c.speak()
			}
		}
	}
}

// takeRequest finds the call that a request is for.
func (p *Phone) takeRequest(r *sip.Request, from netip.AddrPort) {
	if r.CallID() == nil || r.From() == nil || r.To() == nil || r.CSeq() == nil || r.Via() == nil {
		return // nothing that could be answered
	}
	if c := p.find(r.CallID().Value()); c != nil {
		c.takeRequest(r, from)
		return
	}
	p.mu.Lock()
	line, subscription := p.lines[r.Recipient.User], p.watching[r.CallID().Value()]
	if line == nil {
		line = p.gateway
	}
	p.mu.Unlock()
	switch {
	case r.Method == sip.ACK:
	case r.Method == sip.OPTIONS:
		p.send(from, response(r, 200, "OK", "").String())
	case r.Method == sip.NOTIFY && subscription != nil:
		subscription.takeNotify(r, from)
	case r.To().Params.Has("tag"):
		p.send(from, response(r, 481, "Call/Transaction Does Not Exist", "").String())
	case r.Method == sip.INVITE && line != nil:
		line.ring(r, from)
	case r.Method == sip.INVITE:
		p.send(from, response(r, 486, "Busy Here", "").String()) // nobody has registered
	case line != nil && r.Method == sip.MESSAGE:
		p.send(from, line.inbox.take(r, from))
	case line != nil && r.Method == sip.NOTIFY:
		p.send(from, response(r, 200, "OK", "").String())
	default:
		p.send(from, response(r, 481, "Call/Transaction Does Not Exist", "").String())
	}
}

// response builds a response. tag is ours, and added where the request has none.
func response(r *sip.Request, status int, reason, tag string) *sip.Response {
	res := sip.NewResponseFromRequest(r, status, reason, nil)
	if tag != "" && res.To() != nil && !r.To().Params.Has("tag") {
		res.To().Params.Add("tag", tag)
	}
	res.AppendHeader(sip.NewHeader("Allow", "INVITE, ACK, CANCEL, BYE, OPTIONS, INFO, UPDATE, NOTIFY"))
	return res
}
