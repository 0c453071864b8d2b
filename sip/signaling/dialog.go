package signaling

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/internal/intern"
)

const (
	// maxQueue is how many requests may wait in a dialog. A request that finds it
	// full gets 500 with Retry-After.
	maxQueue = 64
	// maxDeferred is how many may wait for an ACK; likewise.
	maxDeferred = 16
)

// DialogHandler receives a dialog's events, one at a time and in order of arrival. A method must not call Dialog.Negotiate or Reinvite; it
// may call Hangup.
type DialogHandler interface {
	// Offer answers a re-INVITE, UPDATE or PRACK with an offer. An error refuses it with 488, or with the status of a *StatusError; the
	// dialog continues unchanged.
	Offer(sdp []byte) (answer []byte, err error)
	// LocalOffer makes our offer, for a re-INVITE without one.
	LocalOffer() (sdp []byte, err error)
	// RemoteAnswer takes the answer to LocalOffer, or to an offer that we repeated
	// to refresh the session. An error ends the dialog.
	RemoteAnswer(sdp []byte) error
	// Info handles an INFO and returns its status.
	Info(contentType string, body []byte) (status int)
	// Ended is called exactly once, after all other calls.
	Ended(End)
}

// RecordKeyHandler is a DialogHandler that takes a phone's Record key: an INFO with the header "Record: on" or "Record: off".
type RecordKeyHandler interface {
	RecordKey(on bool) (status int)
}

// DialogState is a dialog as data (RFC 3261 section 12), so that another node can continue it.
type DialogState struct {
	CallID          string `json:"CallID"`
	LocalTag        string `json:"LocalTag"`
	RemoteTag       string `json:"RemoteTag"`
	LocalCSeq       uint32 `json:"LocalCSeq,omitzero"` // of our last request; 0: none yet
	RemoteCSeq      uint32 `json:"RemoteCSeq"`         // of the peer's last request
	RemoteCSeqKnown bool   `json:"RemoteCSeqKnown"`
	// LocalURI and RemoteURI are From and To without tags, as name-addr.
	LocalURI       string         `json:"LocalURI"`
	RemoteURI      string         `json:"RemoteURI"`
	RemoteTarget   string         `json:"RemoteTarget"`          // URI
	RouteSet       []string       `json:"RouteSet,omitzero"`     // Route values in the order of sending
	LocalContact   string         `json:"LocalContact,omitzero"` // Contact value; Restore makes its own
	Focus          bool           `json:"Focus,omitzero"`        // the Contact has isfocus
	Initiator      bool           `json:"Initiator,omitzero"`    // we sent the INVITE
	Registered     bool           `json:"Registered,omitzero"`   // the peer was called over its registration's flow
	Network        string         `json:"Network"`               // as in Via
	Local          netip.AddrPort `json:"Local"`
	Peer           netip.AddrPort `json:"Peer"`
	BehindNAT      bool           `json:"BehindNAT,omitzero"`   // so the address in the peer's Contact is of no use
	PeerUpdates    bool           `json:"PeerUpdates,omitzero"` // the peer supports UPDATE
	SessionExpires time.Duration  `json:"SessionExpires"`       // 0: no session timer
	WeRefresh      bool           `json:"WeRefresh"`
	Refreshed      time.Time      `json:"Refreshed"` // last refresh of the session
	LocalSDP       []byte         `json:"LocalSDP"`  // our last offer or answer
	// Credentials answer the peer's challenges. They are left out of the JSON: encrypt them to pass them on.
	Credentials *Credentials `json:"-"`
	// TLSName is set if we have called Peer over TLS, and is the name in its certificate. All our requests then go to Peer, because
	// the Contact and the route set usually name addresses that the certificate lacks.
	TLSName string `json:"TLSName,omitzero"`
}

// Dialog is an answered call leg. Its methods may be called from any goroutine.
type Dialog struct {
	endpoint *Endpoint
	handler  DialogHandler
	worker   dialogWorker
	uas      dialogServer
	uac      dialogClient
	offers   offerLock
	early    *early     // nil: the dialog began with its answer
	apart    bool       // a subscription, not a call
	refers   sync.Mutex // held until a REFER is answered, so that its NOTIFYs come later

	settled chan struct{} // closed: the ACK is here, or will not come
	over    chan struct{} // closed: the end is decided

	mu          sync.Mutex // guards the fields below, and those of worker and uac
	state       DialogState
	dialled     *sip.Uri // the Request-URI of our INVITE along a preloaded route, or nil
	flow        flow     // of the peer's last request, or of our INVITE
	timer       sessionTimer
	localSDP    []byte
	ackSDP      []byte
	referred    chan int // receives the statuses of our REFER; nil: there is none
	established bool     // the handler knows of the dialog
	tentative   bool     // see Tentative
	abandoned   bool
	finished    bool
	end         intern.Value[End]

	farewell   atomic.Pointer[Farewell]
	persistent atomic.Bool // see Persist
}

// Done returns a channel that is closed when the dialog's end is decided. Its handler may learn of that later.
func (d *Dialog) Done() <-chan struct{} { return d.over }

// event is a dialog's unit of work: a request (tx is nil for an ACK), or a call of the handler.
type event struct {
	request *request
	tx      *serverTx
	call    func()
}

func newDialog(e *Endpoint, h DialogHandler, f flow) *Dialog {
	d := &Dialog{
		endpoint: e, handler: h, flow: f,
		settled: make(chan struct{}),
		over:    make(chan struct{}),
	}
	d.worker.dialog, d.uas.dialog, d.uac.dialog = d, d, d
	return d
}

// initAsServer fills the state from an INVITE (RFC 3261 section 12.1.1). It copies strings, because a substring would retain the whole
// message.
func (d *Dialog) initAsServer(r *request, localTag, contact string) {
	d.state = DialogState{
		CallID: strings.Clone(r.callID), LocalTag: localTag, RemoteTag: strings.Clone(r.from.param("tag")),
		RemoteCSeq: r.cseq, RemoteCSeqKnown: true,
		LocalURI: r.to.nameAddr(), RemoteURI: r.from.nameAddr(),
		RouteSet: cloned(r.routes), LocalContact: contact,
		PeerUpdates: r.hasToken("allow", "UPDATE"),
	}
	if r.contact != nil {
		d.setTarget(r.contact)
	} else {
		d.setTarget(sourceTarget(r.flow))
	}
}

// sourceTarget substitutes for a missing Contact.
func sourceTarget(f flow) *address {
	a := &address{spec: "sip:" + f.remote().String() + transportParam(f)}
	_ = parseURI(a.spec, &a.uri)
	return a
}

// setTarget performs a target refresh. It ignores a malformed target.
func (d *Dialog) setTarget(a *address) {
	if a == nil || !isSIP(a.uri.Scheme) {
		return
	}
	if _, err := parseTarget(a.spec); err == nil {
		d.state.RemoteTarget = strings.Clone(a.spec)
	}
}

// target returns the remote target. It is parsed for each request, because a sip.Uri is large. The lock is held.
func (d *Dialog) target() sip.Uri {
	if d.state.RemoteTarget == "" && d.dialled != nil {
		return *d.dialled
	}
	target, _ := parseTarget(d.state.RemoteTarget)
	return target
}

// parseTarget leaves header fields out, which have no place in a Request-URI.
func parseTarget(spec string) (target sip.Uri, err error) {
	if err := parseURI(spec, &target); err != nil {
		return sip.Uri{}, err
	}
	target.Headers = nil
	return target, nil
}

func cloned(list []string) []string {
	copies := slices.Clone(list)
	for i := range copies {
		copies[i] = strings.Clone(copies[i])
	}
	return copies
}

// ID names the dialog uniquely in this endpoint.
func (d *Dialog) ID() string { return d.State().LocalTag }

// CallID returns the leg's Call-ID.
func (d *Dialog) CallID() string { return d.State().CallID }

// Flow returns the most recently used flow.
func (d *Dialog) Flow() Flow {
	d.mu.Lock()
	defer d.mu.Unlock()
	return nameOf(d.flow)
}

// State returns a copy of the state.
func (d *Dialog) State() DialogState {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.state
	s.RouteSet = append([]string(nil), s.RouteSet...)
	s.Focus = strings.HasSuffix(s.LocalContact, isFocus)
	s.LocalSDP = append([]byte(nil), d.localSDP...)
	s.Network, s.Local, s.Peer = d.flow.network(), d.flow.local(), d.flow.remote()
	if u, is := d.flow.(*udpFlow); is {
		s.BehindNAT = u.source.nat
	}
	s.SessionExpires, s.WeRefresh, s.Refreshed = d.timer.interval, d.timer.weRefresh, d.timer.started
	if auth := d.uac.auth; auth != nil {
		s.Credentials = new(auth.credentials)
	}
	return s
}

// finish decides how the dialog ends, and sends a BYE if bye is set. Only the first call has an effect, and returns true.
func (d *Dialog) finish(end End, bye bool, reason ...Header) bool {
	d.mu.Lock()
	if d.finished {
		d.mu.Unlock()
		return false
	}
	d.finished, d.end, bye = true, intern.Of(end), bye && !d.tentative
	d.mu.Unlock()
	d.endpoint.dialogs.remove(d)
	if !d.refuseInvite(refusalOf(end), "") && bye && !d.apart {
		d.endpoint.tasks.spawn(func() { _ = d.uac.bye(context.Background(), reason) })
	}
	close(d.over)
	d.worker.wake()
	return true
}

// establish starts delivering events to the handler. It returns false if the dialog was abandoned.
func (d *Dialog) establish(ackSDP []byte) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.abandoned {
		return false
	}
	d.established, d.ackSDP = true, ackSDP
	close(d.settled)
	return true
}

// abandon ends the dialog as soon as the ACK allows a BYE (RFC 3261 section 15). It returns false if the ACK has already arrived.
func (d *Dialog) abandon() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.abandoned = !d.established
	return d.abandoned
}

// afterACK returns the results of Accept.
func (d *Dialog) afterACK() (*Dialog, []byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.established {
		return nil, nil, &EndedError{d.end.Get()}
	}
	answer := d.ackSDP
	d.ackSDP = nil // no longer needed
	return d, answer, nil
}

// Hangup sends BYE and waits for its response. The dialog ends even without one; the error gives the reason. A second Hangup returns an
// *EndedError. An unanswered call is rejected instead, with the cause if that is a suitable status, else with 403.
func (d *Dialog) Hangup(ctx context.Context, why Reason) error {
	status, headers := why.rejection()
	farewell := cmp.Or(d.farewell.Load(), &Farewell{})
	d.awaitAnswer(ctx)
	refused := d.refuseInvite(status, farewell.Phrase, farewell.after(headers)...)
	if !d.finish(End{By: ByLocal, Cause: CauseHangup}, false) {
		return d.endedError()
	}
	if refused {
		return nil
	}
	return d.uac.bye(ctx, farewell.after(why.header()))
}

// RepeatBye sends a new BYE after a Hangup that has failed because the dialog's service address was missing. If the address is still
// missing, the BYE goes from the node's own.
func (d *Dialog) RepeatBye(ctx context.Context, why Reason) error {
	if err := d.uac.useAvailableAddress(); err != nil {
		return err
	}
	return d.uac.bye(ctx, cmp.Or(d.farewell.Load(), &Farewell{}).after(why.header()))
}

func statusError(m *message) *StatusError {
	e := &StatusError{Status: m.status, Reason: m.reason, Warning: m.get("warning"), Q850: q850In(reasonOf(m))}
	if m.status >= 300 && m.status < 400 {
		e.Contacts = m.list("contact")
		if all := diversionHeaders(m.list("diversion")); len(all) > 0 {
			e.Diverted = all[0].Reason
		}
	}
	return e
}

// failureOf returns the error of a request, which is a StatusError if its final response is no 2xx.
func failureOf(res *message, err error) error {
	if err == nil && res.status >= 300 {
		return statusError(res)
	}
	return err
}

var (
	errPanicked   = errors.New("the dialog's handler panicked")
	errDialogOver = errors.New("the dialog has ended")
	errQueueFull  = errors.New("the dialog's queue is full")
)
