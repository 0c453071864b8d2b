package call

import (
	"context"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/call/tracing"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// Config is what the calls of a node depend on.
type Config struct {
	Place       store.Place
	Incarnation int64
	Clock       clockwork.Clock
	Logger      hclog.Logger
	Legs        leg.Config
	Billing     *billing.Service
	Prompts     *prompt.Library
	// Country is used for numbers without a country code. It may be the zero value.
	Country     telephone.Country
	Carriers    *trunk.CarrierHealth // may be nil
	Tracing     Tracing
	Replication Replication

	Limits Limits
	// MediaTimeout releases a call whose RTP has stopped for this long without hold.
	MediaTimeout time.Duration
	// RingTime is how long a caller may wait for the other party's answer.
	RingTime time.Duration
	// StoreTimeout is the timeout of one database query, after which the replica answers.
	StoreTimeout time.Duration

	InDialog Requests
}

// Limits decides whether the node takes a call. The zero value takes all.
type Limits struct {
	// MaxCalls limits the calls in any state; 0 means no limit.
	MaxCalls int
	// Refuses returns why the node takes no new calls, or "".
	Refuses func() (reason string)
	// Inbound counts a call from outside the customer toward its payer's limit, or returns store.ErrAccountFull.
	Inbound func(context.Context, *Call) error
}

// Requests handles the requests in a call's dialog, on the call's turn.
type Requests struct {
	Refer     func(*Call, signaling.Contact)
	Subscribe func(*Call, *signaling.Subscription)
	// Message is as in signaling.Messenger. It runs outside the turn. The office sets it before the first call.
	Message func(context.Context, *Call, signaling.Request) (_ signaling.Response, taken bool)
	// Video may attach a VideoPart before an offer with video is answered. It runs on the goroutine that negotiates, and may be nil.
	Video func(*Call)
}

// Tracing is where calls are reported. Only Store must be set.
type Tracing struct {
	Store    Traces
	Tracer   *tracing.Tracer // OpenTelemetry
	Messages *ladder.Tracker // SIP messages
	Events   *events.Hub
}

// Traces stores the steps of calls, and the conference in which each stay continues.
type Traces interface {
	PutTrace(ctx context.Context, c store.Call, steps []store.CallStep) error
	AppendCallSteps(ctx context.Context, steps []store.CallStep) error
	MoveStay(ctx context.Context, m store.Move) error
}

// Node is the environment that the calls of one node share. Any goroutine may use it.
type Node struct {
	Config
	Calls Table
	Tasks Tasks
	// Activity has the calls of SIP users at all nodes.
	Activity  *activity.Board
	MOS       mediastats.Histogram // of finished stays
	Handovers Handovers
	Outcomes  Outcomes
	// Users must be set before the first call.
	Users Users

	traces     traceWriter
	challenges challenges
	renewing   atomic.Int32 // calls; see maxRenewing
}

// NewNode returns a node without calls. Call Run.
func NewNode(c Config) *Node {
	n := &Node{Config: c, Activity: activity.NewBoard(c.Place, c.Clock)}
	n.Tasks.logger, n.Handovers.node, n.Outcomes.clock = c.Logger, n, c.Clock
	n.Calls.calls, n.Calls.tasks, n.Calls.limit = map[store.CallID]*Call{}, &n.Tasks, c.Limits.MaxCalls
	n.traces.node, n.traces.outbox = n, outbox.New(maxPendingTraces, c.Logger)
	n.traces.outbox.Gather = traceGather
	return n
}

// Run writes traces while serve runs. Then it stops all calls and, by stop, all other work that Tasks counts. It waits
// for them, and writes the remaining traces.
func (n *Node) Run(ctx context.Context, serve, stop func()) error {
	writing, stopWriting := context.WithCancel(context.WithoutCancel(ctx))
	defer stopWriting()
	written := make(chan error, 1)
	go func() { written <- n.traces.outbox.Run(writing) }()
	serve()
	n.Tasks.close()
	for _, c := range n.Calls.all() {
		c.Shutdown()
	}
	stop()
	n.Tasks.running.Wait()
	n.challenges.recordUnanswered(n.Clock.Now().Add(answerTime))
	n.traces.writeLate(n.Clock.Now().Add(lastMessageTime))
	stopWriting()
	return <-written
}

// Poll does the node's periodic work. Call it about once a second.
func (n *Node) Poll() {
	n.challenges.recordUnanswered(n.Clock.Now().Add(-answerTime))
	n.traces.writeLate(n.Clock.Now().Add(-lastMessageTime))
}

// Flush waits until the calls that have hung up are settled, and all traces so far are written, or until ctx is done.
func (n *Node) Flush(ctx context.Context) {
	for _, closed := range n.Calls.hungUp() {
		select {
		case <-closed:
		case <-ctx.Done():
		}
	}
	n.traces.outbox.Flush(ctx)
}

// Write queues a database write behind the traces. It blocks while the queue is full.
func (n *Node) Write(w outbox.Write) { n.traces.outbox.Put(w) }

// ReleaseAll ends all calls but emergency calls and their callbacks, with an announcement and without failover. It does not wait. Call it
// repeatedly, because it skips a call whose kind is not published yet.
func (n *Node) ReleaseAll() {
	for _, c := range n.Calls.all() {
		if live := c.Live(); live == nil || live.Emergency || live.EmergencyCallback {
			continue
		}
		c.Failover.forbidden.Store(true)
		c.Shutdown()
	}
}

// Refusal returns why the node takes no new calls, or "".
func (n *Node) Refusal() string {
	if n.Limits.Refuses == nil {
		return ""
	}
	return n.Limits.Refuses()
}

// Enlist adds an inbound call to the table, if the node has room for it.
func (n *Node) Enlist(c *Call) *Rejection {
	full := &Rejection{Status: 503, Cause: store.CauseLimit, Step: "capacity", Detail: n.Refusal(), RetryAfter: RetryAfter}
	if full.Detail != "" {
		return full
	}
	if !n.Calls.Add(c) {
		full.Detail, full.RetryAfter = "the node has reached its limit of calls", 30*time.Second
		return full
	}
	return nil
}

// MediaTimeoutOf returns the media timeout of a call, or 0. A caller need not send anything while it waits for the answer.
func (n *Node) MediaTimeoutOf(answered bool) time.Duration {
	if answered || n.MediaTimeout == 0 {
		return n.MediaTimeout
	}
	return n.MediaTimeout + n.RingTime
}

// StoreContext bounds one step of call setup that queries the database. A step makes up to ten queries, and a slow database
// may use the whole timeout for each. The replica needs time after that, or the caller would be refused needlessly.
func (n *Node) StoreContext(ctx context.Context) (context.Context, context.CancelFunc) {
	const queries, replicaTime = 10, 5 * time.Second
	return context.WithTimeout(ctx, queries*n.StoreTimeout+replicaTime)
}

// Called returns the number in the Request-URI. The parameters of a tel URI belong to it. A call on a registered trunk has
// the number in a header instead.
func (n *Node) Called(in *signaling.Invite) telephone.Number {
	if number, registered := n.Carriers.Called(in, n.Country); registered {
		return number
	}
	if uri := in.URI(); len(uri) > 4 && strings.EqualFold(uri[:4], "tel:") {
		return n.Country.Read(uri)
	}
	return n.Country.Read(in.RequestURI().User)
}

// RowOf returns the record of the call that an INVITE begins.
func (n *Node) RowOf(in *signaling.Invite) store.Call {
	return store.Call{
		ID: store.NewCallID(), SIPCallID: strings.Clone(in.CallID()), Direction: Inbound, To: Readable(n.Called(in).Key()),
		Source: in.Source().String(), Transport: strings.ToLower(in.Flow().Network), Node: n.Place, StartedAt: n.Clock.Now().UTC(),
	}
}
