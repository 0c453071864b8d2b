package signaling

import (
	"context"
	"crypto/rand"
	"errors"
	"strconv"
	"strings"
	"time"
)

// Telephones can have themselves told of the conference that their call leads to (RFC 6665, RFC 4575). They subscribe in
// the dialog of the call, or in one of its own: by the Contact of the call, which has the call's tag, or with a
// Target-Dialog (RFC 4538). The Notifier takes all other subscriptions.

// Watcher is a DialogHandler whose telephone may subscribe to the conference.
type Watcher interface {
	// Watch takes a subscription that begins, goes on or ends, and whether it is taken. It does not wait, and whoever
	// takes it has it told something at once.
	Watch(s *Subscription) bool
}

const (
	// ConferenceEvent and ConferenceType are the name and the content type of the conference event package.
	ConferenceEvent = "conference"
	ConferenceType  = "application/conference-info+xml"
	// tagParam is the parameter of a focus's Contact that names the call.
	tagParam = "call"
	// longestWatch is for how long a subscription is granted at most, and if it does not say.
	longestWatch = time.Hour
	// shortestWatch is the least; who asks for less is told so.
	shortestWatch = time.Minute
)

var allowEvents = Header{"Allow-Events", ConferenceEvent}

// Subscription is a telephone's wish to be told.
type Subscription struct {
	// ID names it as long as it lasts: a renewed one has the same.
	ID string
	// Entity is the URI that was subscribed to.
	Entity string
	// Until is when it ends if it is not renewed.
	Until time.Time
	// OwnDialog is false if it shares the dialog of the call.
	OwnDialog bool

	dialog *Dialog
	event  string // as it came
}

// onSubscribe takes a subscription in a dialog. tag is that of our response, where the request began the dialog.
func (uas *dialogServer) onSubscribe(t *serverTx, tag string) {
	d := uas.dialog
	s, bad := uas.subscription(t)
	w, may := d.handler.(Watcher)
	if bad == nil && !may {
		bad = &refusal{status: 403, extra: []Header{Warning(WarnOther, "this call leads to no conference")}}
	}
	if bad != nil {
		t.reject(bad.status, tag, bad.extra...)
		if tag != "" {
			d.finish(End{By: ByLocal, Cause: CauseAbandoned}, false)
		}
		return
	}
	d.mu.Lock()
	d.setTarget(t.contact)
	contact := d.state.LocalContact
	d.mu.Unlock()
	left := inSeconds(max(d.endpoint.config.Clock.Until(s.Until), 0))
	t.reject(200, tag, Header{"Contact", contact}, Header{"Expires", left}, allowHeader, allowEvents)
	taken := false
	func() {
		defer d.endpoint.tasks.recovered("dialog handler")
		taken = w.Watch(s)
	}()
	if !taken {
		d.endpoint.tasks.spawn(func() { s.Notify(context.Background(), "rejected", nil) })
	}
}

// subscription reads the request.
func (uas *dialogServer) subscription(t *serverTx) (*Subscription, *refusal) {
	d := uas.dialog
	event := t.get("event")
	name, rest, _ := strings.Cut(event, ";")
	params, err := parseParams(rest)
	if !strings.EqualFold(strings.TrimSpace(name), ConferenceEvent) || err != nil {
		return nil, &refusal{status: 489, extra: []Header{allowEvents}}
	}
	if accept := t.list("accept"); len(accept) > 0 && !takes(accept, ConferenceType) {
		return nil, &refusal{status: 406, extra: []Header{{"Accept", ConferenceType}}}
	}
	lasts, bad := grantedExpiry(t)
	if bad != nil {
		return nil, bad
	}
	id := address{params: params}
	return &Subscription{ID: d.ID() + " " + id.param("id"), Entity: strings.Clone(t.uri), Until: d.endpoint.config.Clock.Now().Add(lasts),
		dialog: d, event: strings.Clone(event), OwnDialog: d.apart}, nil
}

// grantedExpiry returns how long the subscription of a SUBSCRIBE lasts.
func grantedExpiry(t *serverTx) (time.Duration, *refusal) {
	lasts := longestWatch
	if text := t.get("expires"); text != "" {
		seconds, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			return 0, badRequest("Malformed Expires")
		}
		lasts = min(time.Duration(seconds)*time.Second, longestWatch)
	}
	if lasts > 0 && lasts < shortestWatch {
		return 0, &refusal{status: 423, extra: []Header{{"Min-Expires", strconv.Itoa(int(shortestWatch / time.Second))}}}
	}
	return lasts, nil
}

// takes says whether an Accept has a type.
func takes(accept []string, kind string) bool {
	for _, a := range accept {
		a, _, _ = strings.Cut(a, ";")
		switch a = strings.ToLower(strings.TrimSpace(a)); a {
		case kind, "*/*", "application/*":
			return true
		}
	}
	return false
}

// Notify sends a NOTIFY and waits for its response. The arguments are as in a Notification. A failure ends the subscription too.
func (s *Subscription) Notify(ctx context.Context, reason string, document []byte) (over bool) {
	n := Notification{Lasts: s.dialog.endpoint.config.Clock.Until(s.Until), Reason: reason, ContentType: ConferenceType, Body: document}
	state, body := n.content()
	res, err := s.dialog.uac.exchangeBody(ctx, "NOTIFY", []Header{{"Event", s.event}, state, allowEvents}, body)
	over = reason != "" || err != nil || res.status >= 300
	if over && s.OwnDialog {
		s.dialog.finish(End{By: ByLocal, Cause: CauseHangup}, false)
	}
	return over
}

// onOutside takes a call's subscription in a dialog of its own.
func (e *Endpoint) onOutside(t *serverTx) {
	if e.draining.Load() || e.dialogs.size() >= e.config.Limits.MaxDialogs ||
		e.pending.Load() >= int64(room(e.config.Limits.MaxPending, t.stranger)) {
		t.reject(503, "", retryAfter(overloadPause))
		return
	}
	if call := e.dialogs.targeted(t.request); call != nil {
		if w, may := call.handler.(Watcher); may {
			e.beginAside(t, outside{Watcher: w}, func(d *Dialog, tag string) { d.uas.onSubscribe(t, tag) })
			return
		}
	}
	t.reject(404, "")
}

// onOutsideRefer takes what a telephone says beside its call of who is to be in the conference.
func (e *Endpoint) onOutsideRefer(t *serverTx) {
	call := e.dialogs.targeted(t.request)
	if call == nil {
		t.reject(481, "")
		return
	}
	h, may := call.handler.(Referrer)
	if !may || e.draining.Load() || e.dialogs.size() >= e.config.Limits.MaxDialogs {
		t.reject(403, "")
		return
	}
	e.beginAside(t, referring{Referrer: h}, func(d *Dialog, tag string) { d.uas.onRefer(t, tag) })
}

// beginAside makes a dialog that is no call, and has it take the request that begins it.
func (e *Endpoint) beginAside(t *serverTx, h DialogHandler, first func(d *Dialog, tag string)) {
	tag := rand.Text()
	d := newDialog(e, h, t.flow)
	d.initAsServer(t.request, tag, e.transport.contact("", t.flow))
	d.established, d.apart = true, true
	close(d.settled)
	e.dialogs.add(d)
	if !d.worker.serve() {
		e.dialogs.remove(d)
		t.reject(503, "", retryAfter(drainPause))
		return
	}
	if d.worker.enqueue(event{call: func() { first(d, tag) }}) != nil {
		t.reject(503, "", retryAfter(drainPause))
	}
}

// targeted is the call that a request from outside of it is about; nil: none that is here.
func (t *dialogTable) targeted(r *request) *Dialog {
	if value := r.get("target-dialog"); value != "" {
		callID, rest, _ := strings.Cut(value, ";")
		params, err := parseParams(rest)
		tags := address{params: params}
		if d := t.find(strings.TrimSpace(callID), tags.param("remote-tag")); err == nil && d != nil &&
			d.remoteTag() == tags.param("local-tag") {
			return d
		}
		return nil
	}
	tag, _ := r.target.UriParams.Get(tagParam)
	return t.tagged(tag)
}

// outside is the handler of a dialog in which there is only a subscription.
type outside struct {
	medialess
	Watcher
}

// referring is that of one in which there is only a REFER.
type referring struct {
	medialess
	Referrer
}

// medialess has no media.
type medialess struct{}

var errNoMedia = errors.New("this dialog is not a call, and has no media")

func (medialess) Offer([]byte) ([]byte, error)     { return nil, errNoMedia }
func (medialess) LocalOffer() ([]byte, error)      { return nil, errNoMedia }
func (medialess) RemoteAnswer([]byte) error        { return errNoMedia }
func (medialess) Info(string, []byte) (status int) { return 405 }
func (medialess) Ended(End)                        {}
