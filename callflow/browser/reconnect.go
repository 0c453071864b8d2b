package browser

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// No node can call a browser. When its network changes, its node is lost or it reloads, the page sends a new INVITE that names the
// old call. Whichever node of the site receives it continues that call, with the same participant, stay and mutes.

const (
	// reconnectTimeout bounds the time from the page's INVITE to its ACK.
	reconnectTimeout = 10 * time.Second
	// claimInterval is the time between two attempts to claim a call that nodes are handing to one another.
	claimInterval = 100 * time.Millisecond
)

var errNoReconnect = errors.New("the browser has not reconnected")

// reconnect is the page's new INVITE.
type reconnect struct {
	ctx  context.Context
	in   *signaling.Invite
	done chan struct{}
}

// attempt identifies a reconnect without retaining its INVITE.
type attempt struct {
	arrived time.Time
	cancel  context.CancelFunc
}

// ServeReconnect gives an INVITE to the call that it names. It returns false if it names none.
func (s *Service) ServeReconnect(ctx context.Context, in *signaling.Invite) bool {
	id, hash := store.CallID(header(in, callHeader)), secretHash(in)
	if id == "" || hash == "" {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, reconnectTimeout)
	defer cancel()
	this := &attempt{s.node.Clock.Now(), cancel}
	p, exists := s.claim(ctx, id, hash)
	if p != nil && p.supersede(this) {
		r := reconnect{ctx, in, make(chan struct{})}
		select {
		case p.reconnects <- r:
			p.call.Leg.Wake()
			select {
			case <-r.done:
			case <-ctx.Done():
			}
		default: // another INVITE of the page is waiting
		}
	}
	status := 481
	if exists {
		status = 503
	}
	_ = in.Reject(signaling.Rejection{Status: status}) // fails if the call has answered
	return true
}

// supersede cancels the page's previous INVITE, whose ACK never comes if the page has reloaded again. It returns false if next is
// the older of the two. Any goroutine may call it.
func (p *page) supersede(next *attempt) bool {
	for {
		previous := p.latestReconnect.Load()
		if previous != nil && previous.arrived.After(next.arrived) {
			return false
		}
		if p.latestReconnect.CompareAndSwap(previous, next) {
			if previous != nil {
				previous.cancel()
			}
			return true
		}
	}
}

// claim finds the page's call, and brings it to this node. Without a page, exists reports whether trying again may help.
func (s *Service) claim(ctx context.Context, id store.CallID, hash string) (_ *page, exists bool) {
	replicas := s.node.Replication.Custody
	ofPage := func(state []byte) bool {
		var saved Saved
		cp, err := call.ReadCheckpoint(state)
		return err == nil && cp.Decode(&saved) == nil && saved.Browser != nil && saved.Browser.Seat == hash
	}
	for {
		c := s.node.Calls.Get(id)
		if c != nil {
			p, found := call.Find[*page](c)
			if !found || p.identity.Seat != hash {
				return nil, false
			}
			if !c.Failover.Superseded.IsSet() {
				return p, true
			}
		}
		if replicas == nil || s.node.Refusal() != "" {
			return nil, replicas != nil
		}
		if c == nil {
			found, err := replicas.Claim(ctx, s.config.Calls, id, ofPage)
			if adopter := s.node.Replication.Adopter; err == nil && !found && (adopter == nil || !adopter.Expects()) {
				return nil, false
			} else if err == nil && found {
				continue
			}
		}
		if !pacing.Sleep(ctx, s.node.Clock, claimInterval) {
			return nil, true
		}
	}
}

func (p *page) Ready() func() {
	select {
	case r := <-p.reconnects:
		return func() { _ = p.accept(r) } // the trace has the error, and the page tries again
	default:
		return nil
	}
}

// accept continues the call in the page's new dialog.
func (p *page) accept(r reconnect) error {
	defer close(r.done)
	c := p.call
	if !c.Active() {
		return r.in.Reject(signaling.Rejection{Status: 481})
	}
	if err := r.ctx.Err(); err != nil {
		return err
	}
	c.ContinueInDialog(r.in.CallID())
	if err := c.Leg.Replace(r.ctx, r.in, func(old *signaling.Dialog) { old.Abandon() }); err != nil {
		c.Step("comeback", call.Failed, err.Error())
		return err
	}
	c.Row.Source, p.sent = r.in.Source().String(), pageState{}
	p.cancelDialog()
	p.dialogReplaced, p.cancelDialog = context.WithCancel(context.Background())
	p.unloadedAt = time.Time{}
	c.Step("comeback", call.OK, "from "+c.Row.Source)
	c.Failover.Save()
	return nil
}

// informer returns a function that sends an INFO in the current dialog. It gives up when the page reconnects, so that an INFO
// that the old page never answers does not delay those for the new one.
func (p *page) informer() func(ctx context.Context, contentType string, body []byte) error {
	dialog, replaced := p.call.Leg.Dialog(), p.dialogReplaced
	return func(ctx context.Context, contentType string, body []byte) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(replaced, cancel)()
		return dialog.Inform(ctx, contentType, body)
	}
}

// migrate tells the page to reconnect at the standby site, if it has an address for that. It does not wait.
func (p *page) migrate() bool {
	if len(p.service.config.StandbySockets) == 0 || p.sent.self.Call == "" {
		return false
	}
	inform := p.informer()
	body, _ := json.Marshal(update{Self: p.sent.self, Count: p.sent.roster.count, Migrate: true}) // cannot fail
	p.call.Node.Tasks.Notify(func(ctx context.Context) { _ = inform(ctx, updateType, body) })     // else the call stays
	return true
}

// Recover waits for the page's INVITE after a failover.
func (p *page) Recover(leg.State) error {
	c := p.call
	if err := c.Leg.Open(c.Peer()); err != nil {
		return err
	}
	timeout := c.Node.Clock.NewTimer(call.RecoveryTimeout)
	defer timeout.Stop()
	for {
		select {
		case r := <-p.reconnects:
			if p.accept(r) == nil {
				return nil
			}
		case <-c.Failover.Superseded.Done():
			return call.ErrSuperseded
		case <-c.Failover.Withdrawn.Done():
			return call.ErrSuperseded
		case <-c.Stopping.Done():
			return errNoReconnect
		case <-timeout.Chan():
			if p.unloaded() { // a phone that has hung up meanwhile would answer the re-INVITE so
				return &signaling.StatusError{Status: 481, Reason: "the page was closed"}
			}
			return errNoReconnect
		}
	}
}
