package history

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
)

// Users has the observations of the endpoints of a scenario's users and office.
type Users struct {
	Endpoints map[string]model.Endpoint `json:"endpoints"`
	Episodes  []Episode                 `json:"episodes"` // in the order in which they began
	Lamps     []Lamp                    `json:"lamps"`
	Prices    []Price                   `json:"prices"`
	// Charges are the usage records of the users' accounts that cost money.
	Charges []Charge `json:"charges,omitempty"`
}

// Episode is one as it was played. Its parties hang up after the first step that fails, after a loss, and at the end of the run.
type Episode struct {
	model.Episode
	Steps []Step `json:"steps"` // that were taken
	Legs  []Leg  `json:"legs"`  // as in model.State
	// Slots are the park slots that it has used, by customer.
	Slots map[string]string `json:"slots,omitempty"`
	Loss  *CallLoss         `json:"loss,omitempty"`
	Ended time.Time         `json:"ended"`
	// Restored is when the operator had undone what it has left, and the phones of renamed users were registered again.
	Restored time.Time `json:"restored"`
}

// Complete reports whether all planned steps have succeeded.
func (e Episode) Complete() bool {
	return len(e.Steps) == len(e.Episode.Steps) && e.Steps[len(e.Steps)-1].Failure == ""
}

// MayHaveLeftMessage reports whether it has ended early, after a party had reached a mailbox.
func (e Episode) MayHaveLeftMessage() bool {
	greeting := func(s Span) bool { return s.Who == int(model.Greeting) }
	return !e.Complete() && (slices.ContainsFunc(e.Steps, func(s Step) bool { return s.Verb == model.LetsRing }) ||
		slices.ContainsFunc(e.Legs, func(l Leg) bool { return slices.ContainsFunc(l.Hears, greeting) }))
}

// Step is an action, from its first packet or digit until all phones are in the next state.
type Step struct {
	model.Step
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Waits is the part of that time which is meant to pass, in ringing, prompts and speech.
	Waits   time.Duration `json:"waits,omitempty"`
	Failure string        `json:"failure,omitempty"`
	// Forbidden is set if the failure is something that must never happen, such as a hidden number that is shown.
	Forbidden bool `json:"forbidden,omitempty"`
}

// CallLoss is a leg that ended, or stayed without its audio until its party gave up, although no step wanted that.
type CallLoss struct {
	At     time.Time `json:"at"`
	Leg    int       `json:"leg"`
	Silent bool      `json:"silent,omitempty"`
	Reason string    `json:"reason"`
}

// Leg is a SIP dialog, as its phone knows it.
type Leg struct {
	Party     string `json:"party"`
	Number    string `json:"number,omitempty"` // from which it has called
	SIPCallID string `json:"sipCallID,omitempty"`
	// Nodes are the one that it began at, and those that its audio has gone to.
	Nodes    []string  `json:"nodes"`
	Answered time.Time `json:"answered,omitzero"`
	Ended    time.Time `json:"ended,omitzero"`
	End      string    `json:"end,omitempty"`
	// Acknowledged is when a callee got the ACK of its answer.
	Acknowledged time.Time `json:"acknowledged,omitzero"`
	// Voice names it in the Hears of others, which have a model.Sound for a recording.
	Voice int    `json:"voice,omitempty"`
	Hears []Span `json:"hears,omitempty"`
}

// LampKind is a lamp's function.
type LampKind string

const (
	BusyLamp    LampKind = "busy"
	SlotLamp    LampKind = "slot"
	MessageLamp LampKind = "message"
)

// Lamp is a subscription that a phone has made once, and has never refreshed.
type Lamp struct {
	Phone string    `json:"phone"`
	Kind  LampKind  `json:"kind"`
	Of    string    `json:"of"` // a user or a slot
	Shown []Show    `json:"shown"`
	Until time.Time `json:"until"`
	// Failure is set if the subscription is unknown to the system at the end of the run.
	Failure string `json:"failure,omitempty"`
}

// Show is a NOTIFY that has set a lamp.
type Show struct {
	At    time.Time   `json:"at"`
	Light model.Light `json:"light"`
	Node  string      `json:"node"` // that has sent it
}

// Price is a customer's price of a service, by the second, from a change on. A change that has failed may have been made or not.
type Price struct {
	Customer  string        `json:"customer"`
	Service   model.Service `json:"service"`
	PerMinute int64         `json:"perMinute"` // in millionths
	From      time.Time     `json:"from"`
	To        time.Time     `json:"to"` // when it was acknowledged
	Failure   string        `json:"failure,omitempty"`
}

// Charge is a usage record of a user's account.
type Charge struct {
	Payer     string        `json:"payer"`
	Service   model.Service `json:"service"`
	Called    string        `json:"called"`
	PerMinute int64         `json:"perMinute"`
	Record
}

// LeftToMerge is the Failure of a breakout step during a partition. Its result is open, so the episode ends, and nothing is broken.
const LeftToMerge = "a partition leaves the outcome to the merge"
