package load

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"
)

// phone does the signalling of all callers: the minimum of RFC 3261 for making and ending calls over UDP.
type phone struct {
	options    Options
	conn       *net.UDPConn
	audio      *audio
	attendance *attendance

	mu    sync.Mutex
	calls map[string]*call // by Call-ID; those that are over are not kept
	seats map[int]*call    // the one that a seat has
	count Calls
}

// Calls counts calls by outcome.
type Calls struct {
	Begun, Answered int
	Failed          int      // refused, hung up by the node, or without a response
	Refused         int      // of those, with 503
	Up              int      // at the moment
	Problems        []string // the first few failures, in words
}

// maxProblems is how many failures are described.
const maxProblems = 5

func openPhone(o Options, audio *audio, attendance *attendance) (*phone, error) {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: o.Local.AsSlice()})
	if err != nil {
		return nil, fmt.Errorf("open a socket for SIP: %w", err)
	}
	_ = conn.SetReadBuffer(4 << 20) // as much as the system allows
	return &phone{options: o, conn: conn, audio: audio, attendance: attendance, calls: map[string]*call{}, seats: map[int]*call{}}, nil
}

func (p *phone) close() { p.conn.Close() }

// outcomes returns the calls' outcomes so far.
func (p *phone) outcomes() Calls {
	p.mu.Lock()
	defer p.mu.Unlock()
	count := p.count
	count.Problems = append([]string(nil), count.Problems...)
	return count
}

// dial begins a call of a seat that has none.
func (p *phone) dial(s *seat) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := &call{seat: s, id: fmt.Sprintf("load-%d-%d", s.n, time.Now().UnixNano()), tag: strconv.Itoa(s.n), to: "<" + p.uri() + ">"}
	p.calls[c.id], p.seats[s.n] = c, c
	p.count.Begun++
	c.rtp.ours = p.options.Local
	if !p.options.OnePort {
		c.rtp.ours = addressOf(p.count.Begun)
	}
	sdp := c.offer(c.rtp.ours.String(), p.audio.port())
	if p.options.SRTP {
		sdp = encrypted(sdp)
	}
	p.request(c, c.message("INVITE", 1, p.local(), p.uri(), "Content-Type: application/sdp\r\n", sdp))
}

// hangUp ends the call of a seat, if it talks.
func (p *phone) hangUp(s *seat) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.seats[s.n]
	if c == nil || c.state != talking {
		return
	}
	c.state = leavingCall
	p.count.Up--
	p.attendance.went(s, time.Now())
	p.audio.remove(c.rtp)
	p.request(c, c.message("BYE", 2, p.local(), p.uri(), "", ""))
}

// busy reports whether a seat has a call that is not over.
func (p *phone) busy(s *seat) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.seats[s.n] != nil
}

// pending is how many requests wait for a response.
func (p *phone) pending() (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.calls {
		if c.pending() {
			n++
		}
	}
	return n
}

// maxTries is how often a request is sent before its call has failed.
const maxTries = 10

// repeat retransmits unanswered requests.
func (p *phone) repeat(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.calls {
		if !c.due(now) {
			continue
		}
		if c.tries == maxTries {
			method, _, _ := strings.Cut(c.request, " ")
			p.fail(c, fmt.Sprintf("%v: timeout: no response to %s", c.seat, method))
			continue
		}
		p.write(c)
	}
}

func (p *phone) uri() string   { return fmt.Sprintf("sip:%s@%s", p.options.Number, p.options.SIP) }
func (p *phone) local() string { return p.conn.LocalAddr().String() }

// request sends a request for the first time.
func (p *phone) request(c *call, text string) {
	c.request, c.tries = text, 0
	p.write(c)
}

func (p *phone) write(c *call) {
	c.sent = time.Now()
	c.tries++
	p.send(c.request)
}

// send sends a message. A datagram that is lost is sent again.
func (p *phone) send(text string) {
	_, _ = p.conn.WriteToUDPAddrPort([]byte(text), p.options.SIP)
}

// run reads what the node sends until the socket is closed.
func (p *phone) run(ctx context.Context) error {
	buf := make([]byte, 64<<10)
	for {
		n, _, err := p.conn.ReadFromUDPAddrPort(buf)
		if err != nil {
			if ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return nil
			}
			return fmt.Errorf("read SIP: %w", err)
		}
		p.take(string(buf[:n]))
	}
}

// take handles one message. It also responds to unknown calls, because the node may retransmit an ended call's BYE.
func (p *phone) take(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.calls[header(text, "Call-ID")]
	first, _, _ := strings.Cut(text, "\r\n")
	status, isResponse := strings.CutPrefix(first, "SIP/2.0 ")
	if !isResponse {
		p.asked(c, text, first)
		return
	}
	code, _ := strconv.Atoi(status[:min(3, len(status))])
	if c == nil || code < 200 {
		return
	}
	if strings.HasSuffix(header(text, "CSeq"), "INVITE") {
		p.final(c, code, text, first)
	} else if c.state == leavingCall {
		p.forget(c)
	}
}

// final takes the final response to the INVITE, which may be repeated.
func (p *phone) final(c *call, code int, text, first string) {
	c.to = header(text, "To")
	ack := c.message("ACK", 1, p.local(), p.uri(), "", "")
	if code >= 300 { // it has the INVITE's branch, or the node repeats the refusal (RFC 3261 section 17.1.1.3)
		ack = strings.Replace(ack, c.id+"ACK", c.id+"INVITE", 1)
	}
	p.send(ack)
	if c.state != calling {
		return
	}
	if code == 503 && p.options.Fill > 0 {
		p.forget(c)
		return
	}
	if code == 503 {
		p.count.Refused++
	}
	if code >= 300 {
		p.fail(c, fmt.Sprintf("%v: %s", c.seat, first))
		return
	}
	var sealed *keys
	if p.options.SRTP {
		var err error
		if sealed, err = keysOf(c.request, text); err != nil {
			p.fail(c, fmt.Sprintf("%v: %v", c.seat, err))
			return
		}
	}
	port, payloadType := mediaLine(text)
	c.rtp.nodes, c.state, c.answered = port, talking, time.Now()
	p.count.Answered++
	p.count.Up++
	if payloadType != int(c.seat.codec.PayloadType) || port == 0 {
		p.problem(fmt.Sprintf("%v: answered with payload type %d on port %d", c.seat, payloadType, port))
		p.count.Failed++
	}
	p.attendance.came(c.seat, c.answered)
	p.audio.add(c.seat, c.rtp, sealed, c.answered)
}

// asked answers a request of the node: a BYE or a liveness check.
func (p *phone) asked(c *call, text, first string) {
	if strings.HasPrefix(first, "ACK") {
		return
	}
	p.send(response(text))
	if c == nil || c.state != talking || !strings.HasPrefix(first, "BYE") {
		return
	}
	p.count.Up--
	p.attendance.went(c.seat, time.Now().Add(-goneBeforeBye))
	p.audio.remove(c.rtp)
	p.fail(c, fmt.Sprintf("%v was hung up on after %v: %s", c.seat, time.Since(c.answered).Round(time.Millisecond), header(text, "Reason")))
}

// fail ends a call that should have gone on.
func (p *phone) fail(c *call, why string) {
	p.count.Failed++
	p.problem(why)
	p.forget(c)
}

// outside notes that callers who were answered did not come into their conferences.
func (p *phone) outside(n, up int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.count.Failed += n
	p.problem(fmt.Sprintf("%d of %d callers who were answered are in no conference after 30 s", n, up))
}

// forget ends a call.
func (p *phone) forget(c *call) {
	c.state = over
	delete(p.calls, c.id)
	delete(p.seats, c.seat.n)
}

func (p *phone) problem(text string) {
	if len(p.count.Problems) < maxProblems {
		p.count.Problems = append(p.count.Problems, text)
	}
}
