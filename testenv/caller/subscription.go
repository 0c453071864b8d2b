package caller

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Subscription is one lamp of a phone. Like a strict phone, it refuses a NOTIFY with a wrong tag or an old CSeq, and ignores a document
// with an old version. It accepts NOTIFYs from any address.
type Subscription struct {
	line            *Line
	event, resource string

	mu sync.Mutex
	dialog
	kept     responses
	received []Notification
	dropped  int
	shown    Notification  // the last one that set the lamp
	over     bool          // a NOTIFY has terminated it
	changed  chan struct{} // closed and replaced at each NOTIFY
}

// Subscribe subscribes to an event package of a user, an extension or a park slot, once, for an hour. It returns after the first NOTIFY.
func (l *Line) Subscribe(ctx context.Context, event, target string) (*Subscription, error) {
	a := l.Account()
	s := &Subscription{line: l, event: event, resource: target, dialog: l.phone.newDialog(a.User, target, a.Server),
		changed: make(chan struct{})}
	l.phone.mu.Lock()
	l.phone.watching[s.id] = s
	l.phone.mu.Unlock()
	if err := s.Refresh(ctx); err != nil {
		return nil, err
	}
	return s, s.await(ctx, "notified", func() bool { return len(s.received) > 0 })
}

// Refresh sends a SUBSCRIBE to the node that has notified last.
func (s *Subscription) Refresh(ctx context.Context) error { return s.subscribe(ctx, expiry) }

// Unsubscribe ends the subscription, and waits for the last NOTIFY.
func (s *Subscription) Unsubscribe(ctx context.Context) error {
	if err := s.subscribe(ctx, "0"); err != nil {
		return err
	}
	return s.await(ctx, "terminated", func() bool { return s.over })
}

func (s *Subscription) subscribe(ctx context.Context, expires string) error {
	a := s.line.Account()
	res, err := s.line.phone.authorized(ctx, a.login(), a.Password, func() (*sip.Request, netip.AddrPort) {
		s.mu.Lock()
		defer s.mu.Unlock()
		r := s.newRequest(sip.SUBSCRIBE)
		r.AppendHeader(sip.NewHeader("Event", s.event))
		r.AppendHeader(sip.NewHeader("Expires", expires))
		if accept := contentTypes[s.event]; accept != "" {
			r.AppendHeader(sip.NewHeader("Accept", accept))
		}
		return r, s.next
	})
	if err != nil {
		return fmt.Errorf("subscribe to %s: %w", s, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.remoteTag == "" { // a NOTIFY may have overtaken the response
		s.remoteTag, _ = res.To().Params.Get("tag")
		s.recordRoute(res)
		s.follow(res.Contact())
	}
	return nil
}

// String names the subscription in errors.
func (s *Subscription) String() string {
	return fmt.Sprintf("%s of %s at the phone of %s", s.event, s.resource, s.contact.User)
}

// Notifications returns all NOTIFYs so far, also those that were refused, but no retransmissions.
func (s *Subscription) Notifications() []Notification {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.received)
}

// Shown returns the NOTIFY whose state the lamp shows.
func (s *Subscription) Shown() Notification {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.shown
}

// Await waits until the lamp has a state.
func (s *Subscription) Await(ctx context.Context, lamp Lamp) error {
	return s.await(ctx, string(lamp), func() bool { return s.shown.Lamp == lamp })
}

// AwaitMessages waits until the message lamp shows so many new and old messages.
func (s *Subscription) AwaitMessages(ctx context.Context, unheard, heard int) error {
	return s.await(ctx, fmt.Sprintf("at %d new and %d old messages", unheard, heard), func() bool {
		return s.shown.New == unheard && s.shown.Old == heard && (s.shown.Lamp == Lit) == (unheard > 0)
	})
}

// await calls reached with mu held, after each NOTIFY.
func (s *Subscription) await(ctx context.Context, state string, reached func() bool) error {
	for {
		s.mu.Lock()
		done, changed := reached(), s.changed
		s.mu.Unlock()
		if done {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			var log strings.Builder
			for _, n := range s.Notifications() {
				fmt.Fprintf(&log, "\n%s", n)
			}
			return fmt.Errorf("wait until %s is %s: %w%s", s, state, context.Cause(ctx), &log)
		}
	}
}

func (s *Subscription) takeNotify(r *sip.Request, from netip.AddrPort) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.line.phone.send(from, s.kept.respond(r, func(r *sip.Request) *sip.Response {
		n := Notification{At: time.Now(), From: from, CSeq: r.CSeq().SeqNo, State: header(r, "Subscription-State"), Body: string(r.Body())}
		var reason string
		n.Status, reason = s.accept(r, &n)
		add(&s.received, n, &s.dropped)
		if n.Status == 200 && n.Lamp != "" && (s.shown.Lamp == "" || s.event != DialogEvent || n.Version > s.shown.Version) {
			s.shown = n // RFC 4235 section 4.3
		}
		close(s.changed)
		s.changed = make(chan struct{})
		return response(r, n.Status, reason, s.tag)
	}))
}

// accept checks a NOTIFY against the dialog, and reads its document into n. mu is held.
func (s *Subscription) accept(r *sip.Request, n *Notification) (status int, reason string) {
	ours, _ := r.To().Params.Get("tag")
	theirs, _ := r.From().Params.Get("tag")
	event, _, _ := strings.Cut(header(r, "Event"), ";")
	unreadable := n.read(s.event)
	switch {
	case ours != s.tag || s.remoteTag != "" && theirs != s.remoteTag || s.over:
		return 481, "Subscription Does Not Exist"
	case strings.TrimSpace(event) != s.event:
		return 489, "Bad Event"
	case len(s.received) > 0 && n.CSeq <= s.theirs: // RFC 3261 section 12.2.2
		return 500, "CSeq Out of Order"
	case unreadable != nil:
		return 400, "Bad Document"
	}
	if s.remoteTag == "" {
		s.recordRoute(r)
	}
	s.remoteTag, s.theirs, s.over = theirs, n.CSeq, strings.HasPrefix(n.State, "terminated")
	s.follow(r.Contact())
	return 200, "OK"
}
