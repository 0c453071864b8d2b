package signaling

import (
	"cmp"
	"context"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

// The subscriptions of SIP users (RFC 6665) are too many to have a Dialog each, and must move between nodes. So
// the endpoint keeps no state for them: a Notifier has their dialogs as data.

const (
	// maxEventDialog bounds the texts of an EventDialog together, in bytes.
	maxEventDialog = 2048
	// subscribeWorkers is how many SUBSCRIBEs are served at once.
	subscribeWorkers = 16
)

// Notifier takes the subscriptions to event packages.
type Notifier interface {
	// Events returns the names of the packages, in lower case. It must not block.
	Events() []string
	// ServeSubscribe handles a SUBSCRIBE to one of them. It calls Accept, or returns a rejection.
	ServeSubscribe(ctx context.Context, s *Subscribe) *Rejection
}

// EventServer connects a Notifier to an endpoint.
type EventServer struct {
	endpoint *Endpoint
	notifier Notifier
	queue    subscribeQueue
}

// NewEventServer gives an endpoint its Notifier. Call it once, before the endpoint runs.
func NewEventServer(e *Endpoint, n Notifier) *EventServer {
	e.events = &EventServer{endpoint: e, notifier: n}
	return e.events
}

// EventDialog is the dialog of a subscription. Its JSON is the format between nodes.
type EventDialog struct {
	CallID    string   `json:"CallID"`
	LocalTag  string   `json:"LocalTag"`
	RemoteTag string   `json:"RemoteTag"`
	LocalURI  string   `json:"LocalURI"`
	RemoteURI string   `json:"RemoteURI"`
	Entity    string   `json:"Entity"` // the Request-URI of the first SUBSCRIBE
	Event     string   `json:"Event"`  // the header field, with its parameters
	Target    string   `json:"Target"` // the subscriber's Contact
	Routes    []string `json:"Routes,omitempty"`
	// Flow is where NOTIFYs go, whatever Target says. So they pass a NAT, and never reach a third party.
	Flow Flow `json:"Flow"`
}

// Package returns the name of the event package, in lower case.
func (d *EventDialog) Package() string { return eventPackage(d.Event) }

// IsWith reports whether the subscriber has also sent a request with this source and this value of Contact. Phones behind one proxy
// share a source, and a phone may use several connections, so the address in Contact counts too.
func (d *EventDialog) IsWith(source netip.AddrPort, contact string) bool {
	direct := len(d.Routes) == 0
	if direct && source == d.Flow.Remote {
		return true
	}
	if direct && source.Addr() != d.Flow.Remote.Addr() { // private addresses repeat behind different NATs
		return false
	}
	var target sip.Uri
	a, err := parseAddress(contact)
	return err == nil && parseURI(d.Target, &target) == nil && strings.EqualFold(a.uri.Host, target.Host) && a.uri.Port == target.Port
}

// User returns the user part of Entity, without escapes.
func (d *EventDialog) User() string {
	var uri sip.Uri
	if parseURI(d.Entity, &uri) != nil {
		return ""
	}
	user, _ := url.PathUnescape(uriUser(&uri))
	return user
}

// textSize is the length of all texts that a NOTIFY repeats. Our Contact has a part of Entity.
func (d *EventDialog) textSize() int {
	n := len(d.CallID) + len(d.LocalTag) + len(d.RemoteTag) + len(d.LocalURI) + len(d.RemoteURI) + len(d.Event) + len(d.Target)
	for _, route := range d.Routes {
		n += len("Route: \r\n") + len(route)
	}
	return n + strings.IndexByte(d.Entity, '@') + 1
}

func eventPackage(header string) string {
	name, _, _ := strings.Cut(header, ";")
	return strings.ToLower(strings.TrimSpace(name))
}

// Subscribe is a SUBSCRIBE request for a Notifier.
type Subscribe struct {
	Origin
	// Dialog has a LocalTag only if the request refreshes or ends a subscription.
	Dialog EventDialog
	// Lasts is the duration that Accept grants. 0 ends the subscription, or fetches the state once.
	Lasts time.Duration
}

// Accepts reports whether the subscriber can read a content type.
func (s *Subscribe) Accepts(contentType string) bool {
	accept := s.tx.list("accept")
	return len(accept) == 0 || takes(accept, contentType)
}

// Accept sends the 200 in a dialog.
func (s *Subscribe) Accept(d *EventDialog) {
	t, e := s.tx, s.tx.endpoint
	now := e.config.Clock.Now()
	e.transport.held.hold(s.Flow(), now.Add(s.Lasts), now)
	headers := []Header{{"Contact", e.transport.eventContact(d, t.flow)}, {"Expires", inSeconds(s.Lasts)}}
	for _, route := range t.routes {
		headers = append(headers, Header{"Record-Route", route})
	}
	// In a burst the response is not kept, so that calls find room. A retransmission is then challenged, and the request repeated.
	t.once = t.once && e.servers.size() > e.config.Limits.MaxTransactions/4
	t.reject(200, d.LocalTag, headers...)
}

// takes reports whether a request is a SUBSCRIBE that belongs to no call. s may be nil.
func (s *EventServer) takes(t *serverTx) bool {
	switch {
	case t.method != "SUBSCRIBE" || s == nil || s.endpoint.dialogs.find(t.callID, t.to.param("tag")) != nil:
		return false
	case eventPackage(t.get("event")) != ConferenceEvent:
		return true
	case t.inDialog(): // it may belong to a call at another node, unless it is for the Contact of a room
		return uriUser(&t.target) != "" && !t.target.UriParams.Has(tagParam)
	}
	return s.endpoint.dialogs.targeted(t.request) == nil
}

// allowEvents lists all event packages. s may be nil.
func (s *EventServer) allowEvents() Header {
	if s == nil {
		return allowEvents
	}
	events := append([]string{ConferenceEvent}, s.notifier.Events()...)
	slices.Sort(events)
	return Header{allowEvents.Name, strings.Join(slices.Compact(events), ", ")}
}

// onSubscribe queues a SUBSCRIBE. The phones of an office send tens of thousands after a power cut, so they wait their turn, and
// do not count as pending. A quarter of the transactions stays free for calls.
func (s *EventServer) onSubscribe(t *serverTx) {
	e := s.endpoint
	t.once = t.flow.network() == "UDP"
	switch {
	case !slices.Contains(s.notifier.Events(), eventPackage(t.get("event"))):
		t.reject(489, "", s.allowEvents())
	case e.draining.Load() && !t.inDialog():
		t.reject(503, "", retryAfter(overloadPause))
	case e.servers.size() > e.config.Limits.MaxTransactions*3/4:
		t.reject(503, "", retryAfter(jittered(overloadPause)), Warning(WarnOther, "too many requests are waiting"))
	case s.queue.push(t):
		e.tasks.spawn(s.work)
	}
}

func (s *EventServer) work() {
	for t := s.queue.pop(); t != nil; t = s.queue.pop() {
		s.serve(t)
	}
}

func (s *EventServer) serve(t *serverTx) {
	e := s.endpoint
	defer func() {
		if t.state.answered() == 0 {
			t.reject(500, "")
		}
	}()
	defer e.tasks.recovered("notifier")
	req, bad := readSubscribe(t)
	switch {
	case e.tasks.calls.Err() != nil:
		t.reject(503, "", retryAfter(overloadPause))
	case bad != nil:
		_ = t.respond(e.response(t.message, bad.status, bad.reason, e.statelessTag(t.message), bad.extra...)) // it asks again
	default:
		if r := s.notifier.ServeSubscribe(e.tasks.calls, req); r != nil {
			t.reject(r.Status, "", r.headers()...)
		}
	}
}

// readSubscribe copies what it takes, because any part of a message keeps the whole of it.
func readSubscribe(t *serverTx) (*Subscribe, *refusal) {
	lasts, bad := grantedExpiry(t)
	if bad != nil {
		return nil, bad
	}
	d := EventDialog{
		CallID: strings.Clone(t.callID), LocalTag: strings.Clone(t.to.param("tag")), RemoteTag: strings.Clone(t.from.param("tag")),
		LocalURI: "<" + t.to.spec + ">", RemoteURI: "<" + t.from.spec + ">", Entity: strings.Clone(t.uri), Event: strings.Clone(t.get("event")),
		Target: strings.Clone(cmp.Or(t.contact, sourceTarget(t.flow)).spec), Routes: cloned(t.routes), Flow: nameOf(t.flow),
	}
	if u, is := t.flow.(*udpFlow); is && u.source.answers.IsValid() { // it may not listen at the port from which it sends
		d.Flow.Remote = u.source.answers
	}
	if d.textSize()+len(d.Entity) > maxEventDialog {
		return nil, &refusal{status: 513, extra: []Header{Warning(WarnOther, "the addresses and routes exceed 2,048 bytes")}}
	}
	return &Subscribe{Origin: Origin{t}, Dialog: d, Lasts: lasts}, nil
}

// subscribeQueue has the SUBSCRIBEs that wait for a worker. Each has a transaction, which bounds their number.
type subscribeQueue struct {
	mu      sync.Mutex
	waiting []*serverTx
	workers int
}

// push reports whether the caller is to start another worker.
func (q *subscribeQueue) push(t *serverTx) (startWorker bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = append(q.waiting, t)
	if startWorker = q.workers < subscribeWorkers; startWorker {
		q.workers++
	}
	return startWorker
}

// pop returns nil if the worker is to end.
func (q *subscribeQueue) pop() *serverTx {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) == 0 {
		q.waiting = nil
		q.workers--
		return nil
	}
	t := q.waiting[0]
	q.waiting[0], q.waiting = nil, q.waiting[1:]
	return t
}
