package program

import (
	"cmp"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/store"
)

// outboundCall reports the statuses of an outbound call until its answer or failure: trying first, and each only once. Its responses
// may come from several phones and nodes, in any order and late.
type outboundCall struct {
	notify func(callinfo.Call) // must not block

	mu       sync.Mutex
	view     callinfo.Call
	reported []string
	finals   []callinfo.Response
	over     bool
	failed   bool // its final status has been reported
}

// maxFinals final responses of a call are kept for their Call-IDs and reason phrases.
const maxFinals = 16

func (o *outboundCall) responded(id store.CallID, r callinfo.Response) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.over {
		return
	}
	o.view.Known, o.view.Response = id, intern.Of(r)
	o.report(callinfo.Response{SIPCallID: r.SIPCallID})
	o.report(r)
	if r.Status >= 200 && len(o.finals) < maxFinals {
		o.finals = append(o.finals, r)
	}
}

func (o *outboundCall) report(r callinfo.Response) {
	if status := progressOf(r); !slices.Contains(o.reported, status) {
		ringing := o.view
		ringing.Status, ringing.Response, o.reported = callinfo.Ringing, intern.Of(r), append(o.reported, status)
		o.notify(ringing)
	}
}

// conclude returns the call as it has been answered, or has failed. It reports a failure, once. The id is empty if the call was refused
// before it was made.
func (o *outboundCall) conclude(id store.CallID, e store.Ending) callinfo.Call {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.outcome(id, e)
}

// cancel concludes a call that is no longer wanted, unless it has been answered or has failed.
func (o *outboundCall) cancel(id store.CallID) (_ callinfo.Call, rang bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.over {
		return callinfo.Call{}, false
	}
	return o.outcome(id, store.Ending{Cause: store.CauseCancelled}), true
}

// outcome is conclude with the lock held.
func (o *outboundCall) outcome(id store.CallID, e store.Ending) callinfo.Call {
	o.view.Known, o.over = id, true
	if id != "" {
		o.report(callinfo.Response{})
	}
	c := ended(o.view, e)
	if i := slices.IndexFunc(o.finals, func(r callinfo.Response) bool { return r.Status == c.SIPStatus }); i >= 0 {
		c.Response.Set(o.finals[i])
	}
	if e.Cause != "" && !o.failed {
		o.failed = true
		o.notify(c)
	}
	return c
}

// ended returns an outbound call with an ending, whose empty cause stands for the answer.
func ended(c callinfo.Call, e store.Ending) callinfo.Call {
	c.Status, c.Cause, c.SIPStatus = callinfo.Ended, e.Cause, cmp.Or(e.Status, assumedStatuses[e.Cause], 503)
	if e.Cause == "" {
		c.Status = callinfo.Answered
	}
	return c
}

// assumedStatuses are for calls that no final response has ended.
var assumedStatuses = map[store.ReleaseCause]int{
	"": 200, store.CauseBusy: 486, store.CauseDeclined: 603, store.CauseNoNumber: 404, store.CauseRefused: 403,
	store.CauseNoAnswer: 487, store.CauseCancelled: 487, store.CauseProgram: 487,
}

// Placed notifies an application about a call that the API has placed for it, until the call's own session takes over.
type Placed struct {
	session *Session
	call    outboundCall
}

// NewPlaced takes the call as it was asked for. Conclude must be called if it is made.
func NewPlaced(c *Config, app store.Program, st State, call callinfo.Call) *Placed {
	s := unansweredSession(c, app, st, call)
	return &Placed{session: s, call: outboundCall{notify: s.client.notifyStatus, view: call}}
}

// Wanted reports whether the application has a status hook.
func (p *Placed) Wanted() bool { return p.session.current().StatusHook.URL != "" }

// Responded takes a response to the call. It does not block.
func (p *Placed) Responded(id store.CallID, r callinfo.Response) { p.call.responded(id, r) }

// Conclude takes the call's failure, or the empty cause for its answer. The returned function waits until all is sent.
func (p *Placed) Conclude(id store.CallID, e store.Ending) (wait func()) {
	p.call.conclude(id, e)
	return p.session.client.notifier.finish
}

// ReportUnanswered notifies an application that a call for it has failed before its session began. It blocks until that is sent.
func ReportUnanswered(c *Config, app store.Program, st State, call callinfo.Call) {
	unansweredSession(c, app, st, call).End(false)()
}

func unansweredSession(c *Config, app store.Program, st State, call callinfo.Call) *Session {
	s := New(c, unanswered{call: call})
	st.StatusHook.URL = cmp.Or(st.StatusHook.URL, app.StatusURL)
	s.app, s.state = app, st
	return s
}

// unanswered is the Line of such a session, which only sends notifications and so calls no other method.
type unanswered struct {
	Line
	call callinfo.Call
}

func (u unanswered) Call() callinfo.Call { return u.call }
