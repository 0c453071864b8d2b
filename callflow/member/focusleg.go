package member

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// inviteTimeout is how long the focus may take to answer the INVITE. The caller hears nothing meanwhile. It allows for
	// a lost packet.
	inviteTimeout = 3 * time.Second
	// byeTimeout bounds the wait for the answer to a BYE.
	byeTimeout = 5 * time.Second
	// correlationHeader names the Call-ID of the call's first leg, by which capture servers show all legs as one call.
	correlationHeader = "X-CID"
)

// remoteSeat is a seat at another node.
type remoteSeat interface {
	seat
	signaling.DialogHandler
	// connect makes the caller hear the conference.
	connect()
	// hangUp sends the BYE and waits for its answer.
	hangUp(cause store.ReleaseCause)
}

// focusLeg is the call from the ingress to the focus: the common part of mixedSeat and relayedSeat.
type focusLeg struct {
	member      *Member
	node        store.Place
	participant store.ParticipantID
	room        store.RoomID
	epoch       uint64 // of the conference
	encrypted   bool   // SIP uses TLS, and relayed audio SRTP
	relays      bool   // for metrics and quality queries
	dialog      *signaling.Dialog
	sdp         localSDP
	rpcs        rpcQueue
	report      lastReport
	health      focusHealth
	parting     atomic.Pointer[conference.Parting] // for the BYE; may be nil
	older       *focusLeg                          // of the same caller; guarded by Service.mu

	updates     chan *roster.ParticipantState // holds the latest
	released    chan conference.Release
	releaseOnce sync.Once
}

// localSDP is the version state of our session description.
type localSDP struct {
	mu    sync.Mutex // the dialog and the call both negotiate
	local offeranswer.Local
}

// next returns a new version of the description, with an RTP address. The lock is held.
func (d *localSDP) next(addr netip.AddrPort) offeranswer.Local {
	if d.local.SessionID == 0 {
		d.local.SessionID = mathrand.Uint64() >> 2 // some peers read it into a signed 64-bit integer
	}
	d.local.Version++
	d.local.Addr = addr
	return d.local
}

// dialFocus calls a focus at which a seat is reserved.
func (m *Member) dialFocus(ctx context.Context, node store.Place, a conference.Admission, mixed bool) (remoteSeat, error) {
	c, config := m.call, &m.service.config
	addr, known := config.Foci.SIP(node)
	if !known {
		return nil, fmt.Errorf("the SIP address of node %s is not known", node.Node)
	}
	ctx, cancel := inviteContext(ctx)
	defer cancel()
	sipCallID := rand.Text()
	token, err := config.InviteTokens.Sign(focus.InviteToken{Participant: a.Participant, Call: c.Row.ID, From: c.Node.Place, To: node},
		sipCallID)
	if err != nil {
		return nil, fmt.Errorf("authorize the INVITE to the focus: %w", err)
	}
	request := signaling.DialRequest{
		Target: "sip:room@" + addr.String() + ";transport=tcp", From: signaling.Party{User: c.Row.From},
		CallID: sipCallID, MaxForwards: c.Party.Hops,
		Headers: []signaling.Header{{Name: focus.TokenHeader, Value: token}, {Name: correlationHeader, Value: c.Root().SIPCallID}},
	}
	l := &focusLeg{
		member: m, node: node, participant: a.Participant, room: a.Room.ID, epoch: a.Epoch, relays: !mixed,
		updates: make(chan *roster.ParticipantState, 1), released: make(chan conference.Release, 1),
	}
	if config.EncryptsTo != nil && config.EncryptsTo(node) {
		request.Node, l.encrypted = focus.NodeName(node), true
	}
	var s remoteSeat
	if mixed {
		s, err = newMixedSeat(l, a)
	} else {
		s, err = newRelayedSeat(l)
	}
	if err != nil {
		return nil, err
	}
	m.service.addLeg(l) // before the INVITE: the focus sends the participant state as soon as it has the call
	established := false
	defer unless(&established, func() {
		s.close()
		if m.audio.mixed == nil {
			c.Leg.Attach()
		}
	})
	if err := l.invite(ctx, request, s); err != nil {
		return nil, err
	}
	established = true
	return s, nil
}

// inviteContext ends with signaling.ErrTimeout, also at the deadline of its parent. With another cause, the INVITE would wait for 32 s
// until a focus that has fallen silent after its 100 confirms the CANCEL.
func inviteContext(parent context.Context) (context.Context, context.CancelFunc) {
	deadline, _ := parent.Deadline()
	deadline = call.Earliest(deadline, time.Now().Add(inviteTimeout))
	return context.WithDeadlineCause(context.WithoutCancel(parent), deadline, signaling.ErrTimeout)
}

func (l *focusLeg) invite(ctx context.Context, request signaling.DialRequest, h signaling.DialogHandler) (err error) {
	c := l.member.call
	if request.Offer, err = h.LocalOffer(); err != nil {
		return err
	}
	c.FollowDialog(request.CallID, ladder.Peer{Kind: ladder.Node, Name: l.node.Node})
	var answer []byte
	if l.dialog, answer, err = c.Node.Legs.Dial(ctx, request, h); err != nil {
		return err
	}
	if err = h.RemoteAnswer(answer); err != nil {
		l.hangUp(store.CauseError)
	}
	return err
}

func (l *focusLeg) foci() Foci { return l.member.service.config.Foci }

// Info is not used between nodes.
func (l *focusLeg) Info(string, []byte) int { return 415 }

// Ended is called when the focus has released the caller, or is gone.
func (l *focusLeg) Ended(end signaling.End) {
	l.releaseWith(cmp.Or(focus.CauseOf(end), store.CauseLost), focus.PartingOf(end))
}

// update takes the participant state from an RPC. It replaces one that the call has not read yet.
func (l *focusLeg) update(st roster.ParticipantState) {
	for {
		select {
		case l.updates <- &st:
			l.member.call.Leg.Wake()
			return
		default:
		}
		select {
		case <-l.updates:
		default:
		}
	}
}

// release ends the seat, and reports whether it was still open. Any goroutine may call it.
func (l *focusLeg) release(cause store.ReleaseCause) (first bool) {
	return l.releaseWith(cause, conference.Parting{})
}

func (l *focusLeg) releaseWith(cause store.ReleaseCause, p conference.Parting) (first bool) {
	l.releaseOnce.Do(func() {
		first = true
		l.released <- conference.Release{Cause: cause, Parting: p, At: l.member.call.Now(), Prompts: conference.Farewell(cause)}
		l.member.call.Leg.Wake()
	})
	return first
}

func (l *focusLeg) Released() <-chan conference.Release { return l.released }

// Transfer waits for the focus, because the caller may hang up as soon as it is notified.
func (l *focusLeg) Transfer(to conference.Transfer) error {
	ctx, cancel := context.WithTimeout(context.Background(), focus.RPCTimeout)
	defer cancel()
	return l.foci().Transfer(ctx, l.node, l.participant, to)
}

func (l *focusLeg) execute(ctx context.Context, k conference.Command) error {
	ctx, cancel := context.WithTimeout(ctx, focus.RPCTimeout)
	defer cancel()
	return l.foci().Command(ctx, l.node, l.participant, k)
}

func (l *focusLeg) PassOn(p conference.Parting) { l.parting.Store(&p) }

// Leave does not wait for the answer to the BYE, which may never come. The stay must be settled while this node lives.
func (l *focusLeg) Leave(cause store.ReleaseCause) {
	l.release(cause) // before our own BYE ends the leg
	l.hangUpLater(cause)
}

func (l *focusLeg) recoverable(cause store.ReleaseCause) bool {
	switch cause {
	case store.CauseLost, store.CauseShutdown, store.CauseError, store.CauseNodeFailure:
		return !l.member.call.ShuttingDown()
	}
	return false
}

func (l *focusLeg) giveUp() { l.release(store.CauseMoved) }

func (l *focusLeg) vacate(<-chan conference.Release) { l.hangUpLater(store.CauseMoved) }

func (l *focusLeg) hangUpLater(cause store.ReleaseCause) {
	l.member.call.Node.Tasks.Go("call", func() { l.hangUp(cause) })
}

func (l *focusLeg) hangUp(cause store.ReleaseCause) {
	ctx, cancel := context.WithTimeout(context.Background(), byeTimeout)
	defer cancel()
	parting := cmp.Or(l.parting.Load(), &conference.Parting{})
	if err := l.dialog.Hangup(ctx, focus.Reason(cause, *parting)); err != nil {
		l.member.call.Log().Debug("BYE to the focus failed", "error", err)
	}
}

// suspend stops all RPCs to the focus.
func (l *focusLeg) suspend() {
	l.member.service.monitors.remove(l)
	l.rpcs.close()
}

func (l *focusLeg) close() {
	l.member.service.removeLeg(l)
	l.suspend()
}
