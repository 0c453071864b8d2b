package signaling

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/emiago/sipgo/sip"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/stack"
)

// maxResponses is how many responses of one transaction may wait for its state
// machine. When that many do, further ones are dropped: they come again.
const maxResponses = 16

var (
	// ErrTimeout: no response within 64*T1.
	ErrTimeout = errors.New("no response (timeout)")
	// ErrTransport: the request could not be sent.
	ErrTransport = errors.New("request could not be sent")
)

// clientTx is a request that we sent. The state machine is sipgo's.
type clientTx struct {
	*sip.ClientTx
	layer *clientLayer
	path  *requestPath
	heard atomic.Bool // there was a response
	final atomic.Bool // a final one has arrived, and may still be queued

	refusal atomic.Pointer[error] // of the TLS connection, if that has ended the transaction

	mu      sync.Mutex
	waiting []*sip.Response
	feeding bool
}

// receive hands a response to the state machine, in order and without waiting:
// sipgo's Receive waits until somebody reads the response.
func (t *clientTx) receive(res *sip.Response) {
	t.heard.Store(true)
	if res.StatusCode >= 200 {
		t.final.Store(true)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.waiting) >= maxResponses {
		t.layer.stats.dropped("queue_full")
		return
	}
	t.waiting = append(t.waiting, res)
	if !t.feeding {
		t.feeding = t.layer.tasks.spawnIO(t.feed)
	}
}

func (t *clientTx) feed() {
	stack.Reserve()
	for {
		t.mu.Lock()
		if len(t.waiting) == 0 {
			t.feeding = false
			t.mu.Unlock()
			return
		}
		res := t.waiting[0]
		t.waiting = t.waiting[1:]
		t.mu.Unlock()
		t.Receive(res)
	}
}

// clientLayer sends requests, and runs their client transactions (RFC 3261 section 17.1).
type clientLayer struct {
	config    *Config
	logger    hclog.Logger
	stats     *counters
	tasks     *tasks
	transport *transport
	isStuck   func(net.Conn) bool // tcp.IsStuck, except in tests

	mu      sync.Mutex
	byKey   map[string]*clientTx
	stopped bool
}

func (cl *clientLayer) size() int {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	return len(cl.byKey)
}

func (cl *clientLayer) find(key string) *clientTx {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	return cl.byKey[key]
}

// stop ends all transactions, and refuses new ones: the end of an INVITE may start a CANCEL, which nobody would end.
func (cl *clientLayer) stop() {
	cl.mu.Lock()
	cl.stopped = true
	all := slices.Collect(maps.Values(cl.byKey))
	cl.mu.Unlock()
	for _, t := range all {
		t.Terminate()
	}
}

// start sends a request. again sees further 2xx of an INVITE.
func (cl *clientLayer) start(req *sip.Request, f flow, again func(*sip.Response)) (*clientTx, error) {
	key, err := sip.ClientTxKeyMake(req)
	if err != nil {
		return nil, fmt.Errorf("start transaction: %w", err)
	}
	w := &requestPath{flow: f}
	t := &clientTx{ClientTx: sip.NewClientTx(key, req, w, silent), layer: cl, path: w}
	t.OnTerminate(func(string, error) {
		cl.mu.Lock()
		defer cl.mu.Unlock()
		delete(cl.byKey, key)
	})
	if again != nil {
		t.OnRetransmission(again)
	}
	cl.mu.Lock()
	if cl.stopped {
		cl.mu.Unlock()
		return nil, fmt.Errorf("%w: %w", ErrTransport, errStopped)
	}
	cl.byKey[key] = t
	cl.mu.Unlock()
	c, isStream := f.(*tcpConn)
	if err := t.Init(); err != nil {
		t.Terminate()
		if isStream { // a server may refuse the connection even before the first request
			err = cmp.Or(c.server.refused(), err)
		}
		return nil, fmt.Errorf("%w: %w", ErrTransport, err)
	}
	if isStream && !isWebSocket(c.kind) {
		cl.tasks.spawnIO(func() { cl.watchConn(t, w, c) })
	}
	return t, nil
}

// exchange sends a request that is no INVITE and waits for its final response.
func (cl *clientLayer) exchange(ctx context.Context, req *sip.Request, f flow) (*message, error) {
	t, err := cl.start(req, f, nil)
	if err != nil {
		return nil, err
	}
	// Later copies of the response need no answer.
	defer t.Terminate()
	for {
		select {
		case res := <-t.Responses():
			if res.StatusCode >= 200 {
				cl.stats.sentAndGot(string(req.Method), res.StatusCode)
				return responseMessage(res, f), nil
			}
		case <-t.Done():
			return nil, cl.unanswered(req, t)
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// unanswered is why a transaction ended without a final response.
func (cl *clientLayer) unanswered(req *sip.Request, t *clientTx) error {
	cl.stats.sentAndGot(string(req.Method), 0)
	if err := t.refusal.Load(); err != nil {
		return fmt.Errorf("%s: %w: %w", req.Method, ErrTransport, *err)
	}
	if err := t.Err(); !errors.Is(err, sip.ErrTransactionTimeout) {
		return fmt.Errorf("%s: %w: %w", req.Method, ErrTransport, err)
	}
	return fmt.Errorf("%s: %w", req.Method, ErrTimeout)
}

// responseMessage converts a sipgo response to a message.
func responseMessage(res *sip.Response, f flow) *message {
	m := &message{flow: f, status: res.StatusCode, reason: res.Reason, body: res.Body()}
	for _, h := range res.Headers() {
		m.fields = append(m.fields, field{fieldKey(h.Name()), h.Value()})
	}
	return m
}

// sipResponse is the opposite of responseMessage.
func (m *message) sipResponse() *sip.Response {
	res := sip.NewResponse(m.status, m.reason)
	for _, f := range m.fields {
		if f.key != "content-length" {
			res.AppendHeader(sip.NewHeader(f.key, f.value))
		}
	}
	res.SetBody(m.body)
	return res
}
