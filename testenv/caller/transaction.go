package caller

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/icholy/digest"
)

// The timers of RFC 3261 section 17.1.1.1.
const (
	t1 = 500 * time.Millisecond
	t2 = 4 * time.Second
)

// request sends a request and returns its final response. It is sent again until there
// is one: an INVITE until any response, at growing intervals, another at T2 at most.
// The wait ends with ctx, or after 64 T1. Over TCP and TLS it is sent once, and fails when the connection closes.
func (p *Phone) request(ctx context.Context, to netip.AddrPort, r *sip.Request) (*sip.Response, error) {
	responses, done := p.expectResponses(r)
	defer done()

	invite, text := r.Method == sip.INVITE, r.String()
	var (
		conn *stream
		lost <-chan struct{}
	)
	interval := t1
	again, limit := time.NewTimer(0), time.NewTimer(64*t1)
	defer again.Stop()
	defer limit.Stop()
	for {
		select {
		case <-again.C:
			if p.streams != nil {
				conn = p.streams.send(to, text)
				lost = conn.open.Done()
				continue
			}
			p.send(to, text)
			again.Reset(interval)
			interval *= 2
			if !invite {
				interval = min(interval, t2)
			}
		case res := <-responses:
			if res.StatusCode >= 200 {
				return res, nil
			}
			if invite { // it has arrived: no more repetitions, and the phone may ring for long
				lost = nil // the final response may come over another connection
				again.Stop()
				limit.Stop()
			}
		case <-lost:
			if len(responses) == 0 {
				return nil, fmt.Errorf("%s to %v: %w", r.Method, to, context.Cause(conn.open))
			}
		case <-limit.C:
			return nil, fmt.Errorf("%s to %v: no response within %v", r.Method, to, 64*t1)
		case <-ctx.Done():
			return nil, fmt.Errorf("%s to %v: %w", r.Method, to, context.Cause(ctx))
		}
	}
}

// sendUntilAnswered sends a non-INVITE request and returns. By UDP it is repeated until any response arrives.
func (p *Phone) sendUntilAnswered(to netip.AddrPort, r *sip.Request) {
	text := r.String()
	if p.streams != nil {
		p.send(to, text)
		return
	}
	responses, done := p.expectResponses(r)
	p.send(to, text)
	p.background(func() error {
		defer done()
		for interval, waited := t1, t1; waited < 64*t1; waited += interval {
			select {
			case <-responses:
				return nil
			case <-p.running.Done():
				return nil
			case <-time.After(interval):
				p.send(to, text)
				interval = min(2*interval, t2)
			}
		}
		return nil
	})
}

// transaction identifies a request that the phone has sent. A CANCEL has the branch of its INVITE (RFC 3261 section 17.1.3).
type transaction struct {
	branch string
	method sip.RequestMethod
}

func transactionOf(via *sip.ViaHeader, cseq *sip.CSeqHeader) transaction {
	branch, _ := via.Params.Get("branch")
	return transaction{branch, cseq.MethodName}
}

// expectResponses returns the channel for the responses to a request, until done is called or the request is sent anew.
func (p *Phone) expectResponses(r *sip.Request) (responses chan *sip.Response, done func()) {
	key := transactionOf(r.Via(), r.CSeq())
	p.mu.Lock()
	defer p.mu.Unlock()
	responses = make(chan *sip.Response, 4)
	p.waiting[key] = responses
	return responses, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.waiting[key] == responses {
			delete(p.waiting, key)
		}
	}
}

// takeResponse gives a response to the request that waits for it. The final response to
// an INVITE is repeated until its ACK arrives, when nobody waits for it any more.
func (p *Phone) takeResponse(r *sip.Response) {
	if r.Via() == nil || r.CSeq() == nil || r.CallID() == nil {
		return
	}
	p.mu.Lock()
	responses := p.waiting[transactionOf(r.Via(), r.CSeq())]
	p.mu.Unlock()
	select {
	case responses <- r:
		return
	default: // nobody waits, or enough wait already
	}
	switch c := p.find(r.CallID().Value()); {
	case c == nil || r.CSeq().MethodName != sip.INVITE:
	case r.StatusCode < 200:
		c.cancelAgain(r)
	default:
		c.acknowledgeLate(r)
	}
}

// requestBuilder returns a new request with its destination.
type requestBuilder func() (*sip.Request, netip.AddrPort)

// authorized is answerChallenges for a request that must succeed. A refusal is a [*Refused].
func (p *Phone) authorized(ctx context.Context, user, password string, build requestBuilder) (*sip.Response, error) {
	res, err := p.answerChallenges(ctx, user, password, build)
	if err == nil && res.StatusCode >= 300 {
		return nil, &Refused{string(res.CSeq().MethodName), res.StatusCode, res.Reason}
	}
	return res, err
}

// answerChallenges sends a request other than INVITE, and again with credentials if it is challenged. It returns the final response.
func (p *Phone) answerChallenges(ctx context.Context, user, password string, build requestBuilder) (*sip.Response, error) {
	r, to := build()
	res, err := p.request(ctx, to, r)
	if err != nil {
		return nil, err
	}
	for try := 0; mayAnswer(res, try); try++ {
		credentials, challenged := authorize(r, res, user, password)
		if !challenged {
			break
		}
		r, to = build()
		r.AppendHeader(credentials)
		if res, err = p.request(ctx, to, r); err != nil {
			return nil, err
		}
	}
	return res, nil
}

// maxChallenges bounds the challenges that are answered for one request.
const maxChallenges = 3

// mayAnswer reports whether a challenge is to be answered after so many others. A further one refuses the password, unless it says
// that the nonce was stale (RFC 7616 section 3.3), as when a service address has moved to another node.
func mayAnswer(res *sip.Response, answered int) bool {
	stale := slices.ContainsFunc(slices.Concat(res.GetHeaders("WWW-Authenticate"), res.GetHeaders("Proxy-Authenticate")),
		func(h sip.Header) bool {
			challenge, err := digest.ParseChallenge(h.Value())
			return err == nil && challenge.Stale
		})
	return answered == 0 || stale && answered < maxChallenges
}

// authorize answers the first challenge that it can (RFC 3261 section 22).
func authorize(r *sip.Request, res *sip.Response, user, password string) (sip.Header, bool) {
	ask, give := "WWW-Authenticate", "Authorization"
	if res.StatusCode == sip.StatusProxyAuthRequired {
		ask, give = "Proxy-Authenticate", "Proxy-Authorization"
	}
	for _, h := range res.GetHeaders(ask) {
		challenge, err := digest.ParseChallenge(h.Value())
		if err != nil || !digest.CanDigest(challenge) || user == "" {
			continue
		}
		credentials, err := digest.Digest(challenge,
			digest.Options{Method: string(r.Method), URI: r.Recipient.String(), Username: user, Password: password})
		if err == nil {
			return sip.NewHeader(give, credentials.String()), true
		}
	}
	return nil, false
}

// responses are those to a dialog's last requests, for their retransmissions.
type responses []sentResponse

type sentResponse struct {
	branch string
	method sip.RequestMethod
	text   string
}

// respond returns the response to a request. It calls decide unless the request is a retransmission.
func (s *responses) respond(r *sip.Request, decide func(*sip.Request) *sip.Response) string {
	branch, _ := r.Via().Params.Get("branch")
	if i := slices.IndexFunc(*s, func(k sentResponse) bool { return k.branch == branch && k.method == r.Method }); i >= 0 {
		return (*s)[i].text
	}
	text := decide(r).String()
	*s = append(*s, sentResponse{branch, r.Method, text})
	*s = (*s)[max(0, len(*s)-maxKept):]
	return text
}
