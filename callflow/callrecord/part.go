package callrecord

import (
	"cmp"
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// settingsInterval is how soon a call follows a change of the settings, such as the withdrawal of the operator's permission.
const settingsInterval = 3 * time.Second

// readsAfterGrant is how many more times a leg reads the settings before it acts on a permission that was granted during its call. By
// then the other legs have learned of it and named their users; a user who appeared later would start a second recording.
const readsAfterGrant = 2

// Service gives calls their part.
type Service struct {
	Directory directory.Directory
}

// Saved is the part's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	// RecordPresses counts the starts by the button. RecordPressed is set from the last one until the stop.
	RecordPresses uint32 `json:"RecordPresses,omitempty"`
	RecordPressed bool   `json:"RecordPressed,omitempty"`
	// RecordQueue is set for a party of a recorded queue's call. Each passes it on to the next, so it outlasts a transfer.
	RecordQueue bool `json:"RecordQueue,omitempty"`
	// RecordBeyond is the request of a hairpin's end, or nil before it has one.
	RecordBeyond *roster.RecordRequest `json:"RecordBeyond,omitempty"`
}

// part is the member.RecordRequester of a leg.
type part struct {
	call.NopPart
	call      *call.Call
	directory *directory.Directory
	state     Saved

	readAt   time.Time // of the next four fields
	settings store.CallRecording
	userKey  string
	mode     store.RecordCalls
	awaited  uint8 // reads of the settings; see readsAfterGrant

	reported roster.RecordRequest // as the bridge knows it
	end      end
	button   button
}

// Attach gives a call its part, unless it has one. The call has its room.
func (s *Service) Attach(c *call.Call) {
	p, found := call.Find[*part](c)
	if !found {
		p = &part{call: c, directory: &s.Directory}
		c.Attach(p)
	}
	p.state.RecordQueue = p.state.RecordQueue || member.Of(c).Room().RecordedQueue
}

// Restore follows that of the call's member, which has attached the part.
func (s *Service) Restore(c *call.Call, cp *call.Checkpoint) error {
	if p, found := call.Find[*part](c); found {
		return cp.Decode(&p.state)
	}
	return nil
}

func (p *part) Save() any {
	if p.state == (Saved{}) {
		return nil
	}
	return p.state
}

func (p *part) Describe(v *callinfo.Call) { v.Recording = p.button.current() }

func (p *part) Handle(e call.Event) (consumed bool) {
	switch e.(type) {
	case member.Changed, call.Tick:
		p.update()
	case member.Reset:
		p.tellOtherEnd(farParty{request: barred})
	}
	return false
}

func (p *part) Ready() func() {
	if p.end.outdated.Load() {
		return p.update
	}
	return nil
}

// update passes on what has changed: to the other end of a hairpin, the bridge, the checkpoint and the phone.
func (p *part) update() {
	p.end.outdated.Store(false)
	m, before := member.Of(p.call), p.state
	if !p.call.Active() || m.Joining() {
		return
	}
	if m.Joined() && m.Policy().TwoParty {
		if p.isHairpin() {
			p.describePeer(m)
		} else if m.Identity.Peer().Leg.Record.Queue {
			p.state.RecordQueue = true
		}
		if p.request() != p.reported {
			m.Identity.RecordRequestChanged()
		}
	}
	if p.state != before {
		p.call.Failover.Save()
	}
	p.button.show(p.call, p.buttonState(m))
}

// RecordRequest implements member.RecordRequester.
func (p *part) RecordRequest() roster.RecordRequest {
	p.reported = p.request()
	return p.reported
}

var barred = roster.RecordRequest{Barred: true}

func (p *part) request() roster.RecordRequest {
	if p.username() == "" && !p.state.RecordQueue && !p.isHairpin() && p.call.Party.Emergency == nil {
		return roster.RecordRequest{}
	}
	p.readSettings()
	switch err := p.decide(rights.Actor{Role: rights.Configuration}, rights.AutoRecord); {
	case rights.IsOfMarks(err):
		return barred
	case err != nil:
		p.state.RecordPressed = false
		return p.withdrawnRequest()
	case p.isHairpin():
		return p.requestBeyond()
	}
	r := roster.RecordRequest{User: p.userKey, Silent: p.settings.Silent, Retention: p.settings.Retention}
	if p.awaited == 0 {
		r.Always, r.Queue = p.mode == store.RecordCallsAlways, p.state.RecordQueue
	}
	if p.state.RecordPressed = p.state.RecordPressed && p.mayPress(); p.state.RecordPressed {
		r.Pressed = p.state.RecordPresses
	}
	return r
}

// withdrawnRequest has no reason to record, but still describes the party. The legs learn of a withdrawn permission at different times,
// and a party that seemed to change would make the other one's request start a second recording.
func (p *part) withdrawnRequest() roster.RecordRequest {
	if !p.isHairpin() || p.reported == (roster.RecordRequest{}) {
		return roster.RecordRequest{User: p.userKey}
	}
	r := p.requestBeyond()
	return roster.RecordRequest{User: r.User, Barred: r.Barred, Delegated: r.Delegated}
}

// username returns the user who talks on this leg, at a phone or a mobile.
func (p *part) username() string {
	if p.isHairpin() {
		return ""
	}
	return cmp.Or(p.call.Party.MobileOf, p.call.Party.User)
}

// readSettings reads from the node's memory. A user who is renamed or removed during the call keeps its setting.
func (p *part) readSettings() {
	now := p.call.Now()
	if now.Sub(p.readAt) < settingsInterval {
		return
	}
	ctx, cancel := p.call.Node.StoreContext(context.Background())
	defer cancel()
	customer := member.Of(p.call).Room().CustomerID
	denied := !p.readAt.IsZero() && !p.settings.Allowed
	p.readAt, p.settings = now, p.directory.Settings(directory.Local(ctx), customer).Recording
	if denied {
		p.awaited = readsAfterGrant
	} else if p.awaited > 0 {
		p.awaited--
	}
	if name := p.username(); name != "" && p.settings.Allowed {
		if u, of := p.directory.CurrentUser(ctx, name); of == customer && (p.userKey == "" || p.userKey == u.Key()) {
			p.userKey, p.mode = u.Key(), u.RecordCalls
		}
	}
}

func (p *part) mayPress() bool {
	return p.userKey != "" && p.decide(rights.OfUser(store.SIPUser{Username: p.call.Party.User}), rights.PressRecord) == nil
}

func (p *part) decide(actor rights.Actor, action rights.Action) error {
	c := p.call
	_, err := rights.Decide(rights.Request{Actor: actor, Action: action, Call: rights.Call{
		Setting: rights.TwoParty, Phone: c.Party.User, RecordingAllowed: p.settings.Allowed, PhoneRecords: p.mode,
		Emergency: c.Party.Emergency != nil, Intercom: member.Of(c).InIntercom(),
	}})
	return err
}
