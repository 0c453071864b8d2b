package signaling

import (
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
)

// errAnswered means that the transaction has its final response.
var errAnswered = errors.New("the request already has a final response")

// errRefused means that the final response was our rejection.
var errRefused = errors.New("the INVITE has been rejected")

// silent is the logger for sipgo, which logs whole messages at error level.
var silent = slog.New(slog.DiscardHandler)

// serverTx is a request that we answer.
type serverTx struct {
	*request
	state    *transaction // outlives the request; nil in registerServer.try
	endpoint *Endpoint
	earlier  *transaction // of the same INVITE, by another path; nil: none
	stranger bool         // see isStranger
	// once makes a rejection stateless (RFC 3261 section 8.2.7), because an untrusted peer may forge its source, and a third party would
	// get the retransmissions. A peer that misses the rejection retransmits its request, which counts as new.
	once bool
}

// transaction is the state kept for half a minute after a response, to absorb retransmissions (RFC 3261 section 17.2). It holds only the
// response's text, and not the request. The state machine is sipgo's.
type transaction struct {
	forget   func()      // removes it from its table
	accepted atomic.Bool // it outlives its state machine

	mu      sync.Mutex
	machine *sip.ServerTx // nil once an INVITE has had its 2xx; see accept
	expiry  *time.Timer   // from then on
	final   int
	invite  *Invite // of an INVITE outside a dialog, until its final response
	tag     string  // ours, of such an INVITE
}

// texts is the flow of a transaction. Each message from the state machine carries its whole text as the body.
type texts struct{ flow }

func (t texts) WriteMsg(m sip.Message) error {
	if len(m.Body()) == 0 {
		return nil // sipgo's own 100, which ours replaces, or a message only for the state machine
	}
	// A datagram that cannot be sent, as while a service address fails over, counts as lost. An error would end the transaction.
	if err := t.send(m.Body()); t.network() != "UDP" {
		return err
	}
	return nil
}

// respond sends a response. After a final one it is an error.
func (t *serverTx) respond(res *sip.Response) error {
	t.state.mu.Lock()
	defer t.state.mu.Unlock()
	if t.state.final != 0 {
		return errAnswered
	}
	if res.StatusCode >= 200 {
		t.state.final, t.state.invite = res.StatusCode, nil
		t.endpoint.stats.answered(t.method, t.state.final)
		t.endpoint.noteResponse(t, t.state.final, res.StatusCode == 401 && isStale(headersOf(res)))
	} else {
		t.once = false // after a provisional response, the request is not retransmitted
	}
	if t.method == "INVITE" && res.IsSuccess() { // the dialog retransmits it, not the transaction (RFC 6026 section 7.1)
		if err := t.flow.WriteMsg(res); err != nil {
			t.state.machine.Terminate()
			return err
		}
		return t.state.accept()
	}
	if t.once && t.state.final != 0 {
		defer t.state.machine.Terminate()
		return t.flow.WriteMsg(res)
	}
	text := &sip.Response{StatusCode: res.StatusCode}
	text.SetBody(encode(res))
	return t.state.machine.Respond(text)
}

// accept enters the state Accepted of RFC 6026. It only absorbs retransmissions until timer L, so the state machine, which is most of
// a transaction's memory, is released. The lock is held.
func (t *transaction) accept() error {
	machine := t.machine
	if err := machine.Err(); err != nil {
		return err
	}
	t.machine, t.expiry = nil, time.AfterFunc(sip.Timer_L, t.forget)
	t.accepted.Store(true)
	machine.Terminate()
	return nil
}

// retransmitted handles a copy of the request. The state machine repeats its last response.
func (t *transaction) retransmitted() {
	if machine := t.stateMachine(); machine != nil {
		_ = machine.Receive(machine.Origin())
	}
}

func (t *transaction) terminate() {
	if machine := t.stateMachine(); machine != nil {
		machine.Terminate()
	} else if t.expiry.Stop() {
		t.forget()
	}
}

func (t *transaction) stateMachine() *sip.ServerTx {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.machine
}

func (t *transaction) answered() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.final
}

// reject answers with a status alone.
func (t *serverTx) reject(status int, toTag string, extra ...Header) {
	if toTag == "" {
		toTag = t.endpoint.statelessTag(t.message)
	}
	err := t.respond(t.endpoint.response(t.message, status, "", toTag, extra...))
	if err != nil && !errors.Is(err, errAnswered) {
		t.endpoint.logger.Debug("sending a response failed", "status", status, "call_id", t.callID, "error", err)
	}
}

// absorbACK passes the ACK of a rejection to the state machine, and consumes it, because sipgo forwards ACKs on a goroutine that blocks
// until they are read.
func (e *Endpoint) absorbACK(t *transaction) {
	machine := t.stateMachine()
	e.tasks.spawnIO(func() {
		select {
		case <-machine.Acks():
		case <-machine.Done():
		}
	})
	_ = machine.Receive(sip.NewRequest(sip.ACK, sip.Uri{}))
}

// serverTable holds a bounded number of server transactions (RFC 3261 section 17.2.3).
type serverTable struct {
	limit int

	mu      sync.Mutex
	byKey   map[string]*transaction
	invites map[string]*transaction // out-of-dialog INVITEs: for each copyKey, the one that holds the call
	origins map[origin]*sip.Request
}

// origin has the parts of a request that a state machine needs. Transactions with equal origins share one.
type origin struct{ method, network string }

// request returns a placeholder for a request. The lock is held.
func (s *serverTable) request(r *request) *sip.Request {
	o := origin{strings.Clone(r.method), r.flow.network()}
	if s.origins[o] == nil {
		s.origins[o] = sip.NewRequest(sip.RequestMethod(o.method), sip.Uri{})
		s.origins[o].SetTransport(o.network)
	}
	return s.origins[o]
}

func newServerTable(limit int) *serverTable {
	return &serverTable{limit: limit, byKey: map[string]*transaction{},
		invites: map[string]*transaction{}, origins: map[origin]*sip.Request{}}
}

func (s *serverTable) size() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.byKey)
}

func (s *serverTable) find(key string) *transaction {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.byKey[key]
}

// replace makes t the holder of its INVITE's call in place of former, and returns nil. If there is another holder by now, it returns that.
func (s *serverTable) replace(former *transaction, t *serverTx) *transaction {
	s.mu.Lock()
	defer s.mu.Unlock()
	same := copyKey(t.request)
	if holder := s.invites[same]; holder != nil && holder != former {
		return holder
	}
	if s.byKey[serverKey(t.request, "INVITE")] == t.state { // or it has ended already, and nothing would remove it
		s.invites[same] = t.state
	}
	return nil
}

// serverKey matches retransmissions of a request and, with the method INVITE, its ACK or CANCEL.
func serverKey(r *request, method string) string {
	parts := append(make([]string, 0, 6), method)
	if branch := r.via.branch(); len(branch) > len(sip.RFC3261BranchMagicCookie) && strings.HasPrefix(branch, sip.RFC3261BranchMagicCookie) {
		parts = append(parts, branch, strings.ToLower(r.via.host), strconv.Itoa(r.via.port))
	} else { // a client of RFC 2543
		parts = append(parts, r.uri, r.from.param("tag"), r.callID, strconv.Itoa(int(r.cseq)), r.list("via")[0])
	}
	return strings.Join(parts, "\x00")
}

// copyKey is equal for copies of an INVITE that arrived by several paths (RFC 3261 section 8.2.2.2).
func copyKey(r *request) string {
	return strings.Join([]string{r.callID, r.from.param("tag"), strconv.Itoa(int(r.cseq))}, "\x00")
}

// isStranger reports whether a request belongs to no dialog, and comes from neither a carrier nor a node.
func (e *Endpoint) isStranger(r *request) bool {
	return !certified(r.flow) && !isInternal(r.flow) && !e.limiter.trusts(r.flow.remote().Addr()) &&
		(!r.inDialog() || e.dialogs.find(r.callID, r.to.param("tag")) == nil)
}

// addServerTx creates a transaction, or returns a refusal if the table is full.
func (e *Endpoint) addServerTx(r *request, key string) (*serverTx, *refusal) {
	s := e.servers
	stranger := e.isStranger(r)
	tx := &serverTx{request: r, endpoint: e, stranger: stranger, once: stranger && r.flow.network() == "UDP"}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.byKey) >= room(s.limit, stranger) && !tx.hasReserve(len(s.byKey), s.limit) {
		pause := overloadPause
		if r.method == "REGISTER" {
			pause = jittered(pause)
		}
		return nil, &refusal{status: 503, extra: []Header{retryAfter(pause)}}
	}
	t := &transaction{machine: sip.NewServerTx(key, s.request(r), texts{r.flow}, silent)}
	if err := t.machine.Init(); err != nil {
		return nil, &refusal{status: 500}
	}
	same := ""
	t.forget = func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.byKey[key] == t {
			delete(s.byKey, key)
		}
		if s.invites[same] == t {
			delete(s.invites, same)
		}
	}
	t.machine.OnTerminate(func(string, error) {
		if !t.accepted.Load() {
			t.forget()
		}
	})
	s.byKey[key], tx.state = t, t
	if r.method == "INVITE" && !r.inDialog() {
		same = copyKey(r)
		if tx.earlier = s.invites[same]; tx.earlier == nil {
			s.invites[same] = t
		}
	}
	return tx, nil
}

func (s *serverTable) terminateAll() {
	s.mu.Lock()
	all := slices.Collect(maps.Values(s.byKey))
	s.mu.Unlock()
	for _, t := range all {
		t.terminate()
	}
}
