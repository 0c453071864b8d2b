package codes

import (
	"context"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/ivr"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/store"
)

// switches are the features that turn a forwarding on or off.
var switches = map[store.Feature]struct {
	when dialplan.ForwardCondition
	on   bool
}{
	store.FeatureForwardAlways: {dialplan.ForwardAlways, true}, store.FeatureForwardAlwaysOff: {dialplan.ForwardAlways, false},
	store.FeatureForwardBusy: {dialplan.ForwardBusy, true}, store.FeatureForwardBusyOff: {dialplan.ForwardBusy, false},
	store.FeatureForwardNoAnswer: {dialplan.ForwardNoAnswer, true}, store.FeatureForwardNoAnswerOff: {dialplan.ForwardNoAnswer, false},
	store.FeatureForwardUnregistered: {dialplan.ForwardUnregistered, true}, store.FeatureForwardUnregisteredOff: {dialplan.ForwardUnregistered, false},
}

// Keys tells which phones have a key with a lamp; a lamps.Keys.
type Keys interface {
	HasDoNotDisturb(c *call.Call, customer store.CustomerID, user store.SIPUser) bool
}

// Forwarding is a call.Factory.
type Forwarding struct {
	settings  *usersettings.Forwarding
	dialer    *outbound.Dialer
	directory directory.Directory
	keys      Keys
	trail     Trail
}

// NewForwarding returns the application.
func NewForwarding(
	settings *usersettings.Forwarding, dialer *outbound.Dialer, directory directory.Directory, keys Keys, trail Trail,
) *Forwarding {
	return &Forwarding{settings, dialer, directory, keys, trail}
}

// Accept takes every call, because the dial plan sends only those of SIP users here.
func (a *Forwarding) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	c.Row.CustomerID = c.Target.CustomerID
	// The target is in the checkpoint, so a failover cannot switch twice.
	if dialled := &c.Target.Feature; dialled.Feature == store.FeatureDoNotDisturb && a.togglesOff(ctx, c) {
		dialled.Feature = store.FeatureDoNotDisturbOff
	}
	return call.Acceptance{App: a.newSession(c)}, nil
}

// togglesOff reports whether the code that turns do not disturb on is to turn it off. A key with a lamp always dials that code. Any other
// phone has a second code, and may repeat the first.
func (a *Forwarding) togglesOff(ctx context.Context, c *call.Call) bool {
	ctx, cancel := c.Node.StoreContext(ctx)
	defer cancel()
	user, customer := a.directory.User(ctx, c.Party.User)
	return a.settings.DoNotDisturb(customer, user) && a.keys.HasDoNotDisturb(c, customer, user)
}

// Restore begins again. A call that has made its change is releasing, and does not start.
func (a *Forwarding) Restore(c *call.Call, _ *call.Checkpoint) (call.App, error) {
	return a.newSession(c), nil
}

func (a *Forwarding) newSession(c *call.Call) *forwardingSession {
	s := &forwardingSession{app: a, call: c}
	s.Menu = ivr.NewMenu(c, s.entered)
	return s
}

// forwardingSession is the call.App of one call.
type forwardingSession struct {
	ivr.Menu
	app    *Forwarding
	call   *call.Call
	user   store.SIPUser
	before map[string]string // the settings, for the audit trail
	script dialogue.Destination
}

func (s *forwardingSession) Start() {
	c, settings := s.call, s.app.settings
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	var customer store.CustomerID
	s.user, customer = s.app.directory.User(ctx, c.Party.User)
	if customer != c.Target.CustomerID {
		c.Step("forwarding", call.Failed, "the SIP user cannot be read, or has been removed")
		c.Release(store.CauseError, prompt.ServiceError)
		return
	}
	s.before = s.fields()
	dialled := c.Target.Feature
	rule, to := switches[dialled.Feature], strings.TrimSuffix(dialled.Argument, "#")
	switch {
	case dialled.Feature == store.FeatureDoNotDisturb:
		s.finish(settings.SetDoNotDisturb(customer, s.user, true), "do not disturb on", prompt.DoNotDisturbOn)
	case dialled.Feature == store.FeatureDoNotDisturbOff:
		s.finish(settings.SetDoNotDisturb(customer, s.user, false), "do not disturb off", prompt.DoNotDisturbOff)
	case !rule.on:
		s.finish(settings.Forward(customer, s.user, rule.when, ""), string(rule.when)+" off", prompt.ForwardingOff)
	case to == "":
		s.ask(settings.Rule(customer, s.user, rule.when).To)
	default:
		if err := s.forward(to); err != nil {
			c.Release(store.CauseRefused, outbound.RefusalPrompt(err))
		}
	}
}

// ask collects the destination by DTMF. last may be empty.
func (s *forwardingSession) ask(last string) {
	s.script = dialogue.Destination{Question: []prompt.ID{prompt.ForwardingEnter}, Default: last}
	if last != "" {
		s.script.Question = append(s.script.Question, prompt.ForwardingReuse)
	}
	s.Run(&s.script)
}

func (s *forwardingSession) entered(e dialogue.Effect) {
	if e.Kind != dialogue.Dial {
		return
	}
	if err := s.forward(e.Code); err != nil {
		s.Do(s.script.Refused(s.call.Now(), outbound.RefusalPrompt(err)))
	}
}

// forward turns the forwarding on and ends the call, or returns why the destination is refused.
func (s *forwardingSession) forward(dialled string) error {
	c := s.call
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	target, err := s.app.dialer.Explain(ctx, outbound.Query{Dialled: dialled, User: s.user.Username, Forwarding: true})
	if err != nil {
		c.Step("forwarding", call.Refused, call.Readable(dialled)+": "+err.Error())
		return err
	}
	to, when := target.Dialable(dialled), switches[c.Target.Feature.Feature].when
	confirmation := []prompt.ID{prompt.ForwardingOn}
	if digits := strings.TrimPrefix(dialled, "+"); strings.Trim(digits, "0123456789*#") == "" {
		confirmation = append(append(confirmation, prompt.ForwardingTo), c.Audio.Library().Keys(digits)...)
	}
	s.finish(s.app.settings.Forward(c.Target.CustomerID, s.user, when, to), string(when)+" to "+to, confirmation...)
	return nil
}

// finish ends the call with the result of saving a change.
func (s *forwardingSession) finish(err error, change string, confirmation ...prompt.ID) {
	c := s.call
	c.Audio.Stop()
	if err != nil {
		c.Step("forwarding", call.Failed, err.Error())
		c.Log().Error("saving a user's forwarding failed", "user", s.user.Username, "error", err)
		c.Release(store.CauseError, prompt.ServiceError)
		return
	}
	c.Step("forwarding", call.OK, change)
	s.audit()
	c.Release(store.CauseLeft, confirmation...)
}
