package notifier

import (
	"context"
	"errors"
	"hash/maphash"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	// window is how many NOTIFYs a phone has in flight.
	window = 8
	// maxUnanswered is how many NOTIFYs without a response make a phone count as unreachable.
	maxUnanswered = 3
	// maxSenders bounds the NOTIFYs in flight at a node. A customer has half of them.
	maxSenders = 16_384
	// The pause after a NOTIFY that was refused or could not be sent doubles between these bounds.
	minPause, maxPause = time.Second, 32 * time.Second
)

// The reasons that end a subscription (RFC 6665 section 4.1.3). Only the last NOTIFY after a timeout has a document.
const (
	reasonTimeout    = "timeout"
	reasonRejected   = "rejected"
	reasonNoResource = "noresource"
	reasonRestart    = "probation;retry-after=10"
)

// fatalStatuses are the responses to a NOTIFY that end its subscription (RFC 6665 section 4.2.2).
var fatalStatuses = []int{404, 405, 410, 416, 480, 481, 482, 483, 484, 485, 489, 501, 604}

var (
	documentSeed = maphash.MakeSeed()
	// errNotSent is the result of a turn that had nothing to send.
	errNotSent = errors.New("no NOTIFY was needed")
)

// schedule has a subscription's document sent if it has changed. The lock is held, here and up to startSenders.
func (s *Service) schedule(sub *subscription) {
	sub.due = true
	_, paused := s.table.paused[sub]
	if p := sub.phone; p != nil && sub.queuedAt != p && sub.cancel == nil && sub.accepting == 0 && !paused {
		sub.queuedAt, p.queue = p, append(p.queue, sub)
		s.startSenders(p)
	}
}

// resend has the document sent in any case, and without a pause.
func (s *Service) resend(sub *subscription) {
	sub.forced = true
	delete(s.table.paused, sub)
	s.schedule(sub)
}

// end terminates a subscription, with a last NOTIFY if its phone is reachable.
func (s *Service) end(sub *subscription, reason string) {
	switch {
	case sub.phone == nil || sub.ending != "":
	case sub.phone.unanswered >= maxUnanswered:
		s.forget(sub)
	default:
		sub.ending = reason
		_ = s.records.Delete(sub.key) // a record of a site is only in memory
		s.resend(sub)
	}
}

// forget ends a subscription without a NOTIFY.
func (s *Service) forget(sub *subscription) {
	s.table.drop(sub)
	_ = s.records.Delete(sub.key)
}

func (p *phone) window() int {
	switch {
	case p.disconnected || p.heard.IsZero() && p.flow.Network != "UDP": // each NOTIFY might open a connection
		return 1
	case p.unanswered >= maxUnanswered: // not 1, or a dialog that the phone ignores would hold up the others
		return 2
	}
	return window
}

// startSenders starts a goroutine for each queued subscription that fits into the phone's window.
func (s *Service) startSenders(p *phone) {
	for n := len(p.queue); n > 0 && p.senders < p.window() && !s.stopped; n-- {
		release, err := s.senderSlots.Take(p.subscriber.customer, 1)
		if err != nil {
			return
		}
		p.senders++
		s.senders.Go(func() {
			defer release()
			s.send(p)
		})
	}
}

// turn is the attempt to send one NOTIFY. It has a copy of all that the lock guards.
type turn struct {
	ctx    context.Context
	sub    *subscription
	phone  *phone
	record record
	forced bool
	ending string
}

// send works through a phone's queue.
func (s *Service) send(p *phone) {
	for {
		t, found := s.nextTurn(p)
		if !found {
			return
		}
		s.finishTurn(&t, contain.Do("notifier", s.node.Logger, func() error { return s.notify(&t) }))
	}
}

// nextTurn takes the lock. It returns false if the sender is to end.
func (s *Service) nextTurn(p *phone) (_ turn, found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(p.queue) > 0 && p.senders <= p.window() && s.sending.Err() == nil {
		sub := p.queue[0]
		p.queue = p.queue[1:]
		if len(p.queue) == 0 {
			p.queue = nil
		}
		if sub.queuedAt != p {
			continue
		}
		sub.queuedAt = nil
		if sub.phone != p {
			continue
		}
		t := turn{sub: sub, phone: p, record: sub.record, forced: sub.forced, ending: sub.ending}
		t.ctx, sub.cancel = context.WithCancel(s.sending)
		sub.due, sub.forced = false, false
		return t, true
	}
	p.senders--
	return turn{}, false
}

// notify renders and sends the document, and waits for the response.
func (s *Service) notify(t *turn) (err error) {
	sub := t.sub
	n := signaling.Notification{Reason: t.ending, ContentType: sub.pkg.ContentType()}
	hasDocument := t.ending == "" || t.ending == reasonTimeout
	if hasDocument && sub.poller != nil {
		n.Body, err = t.poll()
	} else if hasDocument && !t.forced && maphash.Bytes(documentSeed, t.render(sub.last.version)) == sub.last.hash {
		err = errNotSent
	}
	if err != nil {
		return err
	}
	version, owned := s.nextVersion(t)
	if !owned {
		return errNotSent
	}
	if hasDocument && sub.poller == nil {
		n.Body = t.render(version)
	}
	n.CSeq, n.Lasts = version+1, t.record.Expires.Sub(s.node.Clock.Now())
	sub.last.version, sub.last.hash = version, maphash.Bytes(documentSeed, n.Body)
	return s.sip.Notify(t.ctx, &t.record.Dialog, n)
}

// render returns the document of a package that is not polled.
func (t *turn) render(version uint32) []byte {
	pkg, dialog := t.sub.pkg.(Package), &t.record.Dialog
	view := View{Entity: dialog.Entity, Version: version, Room: dialog.Room(pkg.ContentType())}
	return pkg.Document(Resource{t.sub.key.Customer, t.record.Resource}, view)
}

// nextVersion takes the lock. It returns false if the subscription has left this node.
func (s *Service) nextVersion(t *turn) (version uint32, owned bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sub := t.sub
	if sub.phone == nil {
		return 0, false
	}
	s.reserve(sub)
	if t.phone.waitingSince.IsZero() {
		t.phone.waitingSince = s.node.Clock.Now()
	}
	sub.next++
	return sub.next - 1, true
}

// finishTurn takes the lock, and acts on the result of a turn.
func (s *Service) finishTurn(t *turn, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sub, now, cancelled := t.sub, s.node.Clock.Now(), t.ctx.Err() != nil
	sub.cancel()
	sub.cancel = nil
	refusal, refused := errors.AsType[*signaling.StatusError](err)
	if !cancelled {
		t.phone.note(err, now)
		s.startSenders(t.phone) // its window may have opened
	}
	switch {
	case errors.Is(err, errGone) && s.stillOwns(sub):
		s.end(sub, reasonNoResource)
	case sub.phone == nil, errors.Is(err, errNotSent):
	case t.ending != "" && sub.ending != "":
		s.table.drop(sub)
	case err == nil:
		sub.failures = 0
	case cancelled, errors.Is(err, signaling.ErrTimeout): // the timeout has been pause enough
		sub.due, sub.forced = true, true
	case refused && slices.Contains(fatalStatuses, refusal.Status):
		s.forget(sub)
	case refused && refusal.Status == 500 && sub.Inherited && sub.failures+1 >= maxOutranked && s.stillOwns(sub):
		s.forget(sub)
	case sub.ending == "":
		s.node.Logger.Debug("NOTIFY failed; it will be repeated", "user", sub.User, "event", sub.pkg.Event(), "error", err)
		s.table.paused[sub] = now.Add(pacing.Backoff(minPause, maxPause, int(sub.failures)+1))
		sub.failures = min(sub.failures+1, 8)
		sub.outOfOrder = refused && refusal.Status == 500 // RFC 3261 section 12.2.2
	}
	if sub.due {
		s.schedule(sub)
	}
}

// note records whether the phone has responded to a NOTIFY.
func (p *phone) note(err error, now time.Time) {
	refusal, refused := errors.AsType[*signaling.StatusError](err)
	switch {
	case errors.Is(err, errNotSent):
	case err == nil, refused && refusal.Status != 408: // a 408 is a proxy's
		p.hear(now)
	default:
		p.unanswered++
		p.disconnected = errors.Is(err, signaling.ErrTransport)
	}
}

func (p *phone) hear(now time.Time) {
	p.unanswered, p.disconnected, p.waitingSince, p.heard = 0, false, time.Time{}, now
}
