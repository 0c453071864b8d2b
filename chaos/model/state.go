package model

import (
	"fmt"
	"maps"
	"slices"
)

// Phase is the state of a leg, as its phone knows it.
type Phase string

const (
	Dialling Phase = "dialling"
	Ringing  Phase = "ringing"
	Up       Phase = "up"
	Held     Phase = "held" // by its own phone
	Ended    Phase = "ended"
)

// Answered reports whether the leg carries a call.
func (p Phase) Answered() bool { return p == Up || p == Held }

// None is the index of no leg, or of no step.
const None = -1

// Leg is a SIP dialog of an endpoint.
type Leg struct {
	Party string
	Phase Phase
	// Call is the same for legs that are connected, or about to be.
	Call int

	leaving     bool // it has transferred the other party, and ends when the target answers
	breakout    bool
	mobileOf    string // the user for whom it has accepted the call
	emergencyOf string // the user whose emergency call it takes, or returns
}

// service is the part of the system at the far end of a call with one party.
type service int

const (
	nobody service = iota
	queue
	menu
	menuRings
	mailbox
	playback
	confirmation
	slot
	room
	unknown
)

type call struct {
	at    service
	owner string // of that service: a user or, for a slot, a customer
}

// Service names a price.
type Service string

const (
	Incoming     Service = "incoming"
	Outgoing     Service = "outgoing"
	OnNet        Service = "on-net"
	Conferencing Service = "conferencing"
)

// Services are all of them.
var Services = []Service{Incoming, Outgoing, OnNet, Conferencing}

// Bill is a time for which a user's account pays. It begins with an answer, and lasts as long as its call, whoever is transferred,
// parked or picked up.
type Bill struct {
	Payer   string
	Service Service
	Call    int
	// These are indexes of steps, or None.
	Dialled, Begun, Ended int
}

// Act tells the player which legs a step uses. Each is an index of State.Legs, or None.
type Act struct {
	Leg, Other int // of the actor
	Rings      int
	// Refused is the status with which Leg is to be refused, or 0.
	Refused int
	// TurnsOff is set if the step toggles a key that was on.
	TurnsOff bool
}

// State is that of an episode's parties. Create one with [Begin]. Apply returns a new one.
type State struct {
	Legs  []Leg // in the order of their creation
	Bills []Bill
	Act   Act // of the last step

	endpoints map[string]Endpoint
	steps     int
	calls     []call
	blocked   string
	renamed   string
	messages  map[string]int // the leg that has left one for a user
	keys      map[key]bool   // that are on
}

// Begin returns the state in which all endpoints are idle.
func Begin(endpoints map[string]Endpoint) State {
	return State{endpoints: endpoints, messages: map[string]int{}, keys: map[key]bool{}}
}

// Apply takes a step.
func (s State) Apply(step Step) (State, error) {
	next := s
	next.Legs, next.Bills, next.calls = slices.Clone(s.Legs), slices.Clone(s.Bills), slices.Clone(s.calls)
	next.messages, next.keys, next.Act = maps.Clone(s.messages), maps.Clone(s.keys), Act{Leg: None, Other: None, Rings: None}
	actor, isParty := s.endpoints[step.Actor]
	target, isTarget := s.endpoints[step.Target]
	r, known := rules[step.Verb]
	switch {
	case !known || step.Verb.OfOperator() != (step.Actor == Operator):
		return s, fmt.Errorf("%s: %s cannot do that", step, step.Actor)
	case !isParty && step.Actor != Operator:
		return s, fmt.Errorf("%s: there is no endpoint %s", step, step.Actor)
	case !isTarget && step.Verb.HasTarget() && step.Verb != Calls:
		return s, fmt.Errorf("%s: there is no endpoint %s", step, step.Target)
	case !r.apply(&next, actor, target):
		return s, impossible{step, r.needs}
	case step.Verb != CallsBack && next.disturbs():
		return s, impossible{step, "a user without do not disturb"}
	}
	next.releaseMobiles()
	next.steps++
	return next, nil
}

// impossible is formatted late, because the generator tries many steps.
type impossible struct {
	step  Step
	needs string
}

func (i impossible) Error() string { return fmt.Sprintf("%s: that needs %s", i.step, i.needs) }

// Replay returns the state before each step, and the one after the last.
func Replay(endpoints map[string]Endpoint, steps []Step) ([]State, error) {
	states := []State{Begin(endpoints)}
	for _, step := range steps {
		next, err := states[len(states)-1].Apply(step)
		if err != nil {
			return states, err
		}
		states = append(states, next)
	}
	return states, nil
}

// Done reports whether all is as it was at the beginning.
func (s State) Done() bool {
	return s.Idle() && s.blocked == "" && len(s.messages) == 0 && len(s.keys) == 0
}

// Idle reports whether all calls have ended.
func (s State) Idle() bool { return len(s.find(func(Leg) bool { return true })) == 0 }

// Rings reports whether a leg of a call waits for an answer.
func (s State) Rings(call int) bool {
	return s.calls[call].at == menuRings || s.calls[call].at == confirmation ||
		slices.ContainsFunc(s.legsIn(call), func(i int) bool { return !s.Legs[i].Phase.Answered() })
}

// Prompts reports whether a menu or a mailbox waits for a caller, and so will hang up after a while.
func (s State) Prompts() bool {
	return slices.ContainsFunc(s.Legs, func(l Leg) bool {
		return l.Phase != Ended && slices.Contains([]service{menu, mailbox, playback, confirmation}, s.calls[l.Call].at)
	})
}

// Room returns the owner of the room that a leg is in, or "".
func (s State) Room(leg int) string {
	if c := s.calls[s.Legs[leg].Call]; c.at == room {
		return c.owner
	}
	return ""
}

// find returns the legs that match, without those that have ended.
func (s State) find(match func(Leg) bool) (found []int) {
	for i, l := range s.Legs {
		if l.Phase != Ended && match(l) {
			found = append(found, i)
		}
	}
	return found
}

func (s State) legsOf(party string) []int {
	return s.find(func(l Leg) bool { return l.Party == party })
}
func (s State) legsIn(call int) []int { return s.find(func(l Leg) bool { return l.Call == call }) }

func (s State) legsAt(at service, owner string) []int {
	return s.find(func(l Leg) bool { return s.calls[l.Call] == call{at, owner} })
}

// only returns a party's leg if it has no other, and if that is in one of the phases.
func (s State) only(party string, phases ...Phase) (leg int, is bool) {
	if legs := s.legsOf(party); len(legs) == 1 && slices.Contains(phases, s.Legs[legs[0]].Phase) {
		return legs[0], true
	}
	return None, false
}

// isFree reports whether an endpoint can make or take a call.
func (s State) isFree(e Endpoint) bool {
	return len(s.legsOf(e.Name)) == 0 && s.blocked != e.Name && s.renamed != e.Name
}

// peer returns the other leg of a plain call between two parties.
func (s State) peer(leg int) (other int, is bool) {
	c := s.Legs[leg].Call
	if legs := s.legsIn(c); len(legs) == 2 && s.calls[c].at == nobody && !s.Rings(c) {
		return legs[0] + legs[1] - leg, true
	}
	return None, false
}

// talks reports whether a leg has a peer that does not hold the call.
func (s State) talks(leg int) bool {
	other, is := s.peer(leg)
	return is && s.Legs[other].Phase == Up
}

func (s *State) addLeg(party string, phase Phase, call int) int {
	s.Legs = append(s.Legs, Leg{Party: party, Phase: phase, Call: call})
	return len(s.Legs) - 1
}

// dial begins a call of the actor, and returns it.
func (s *State) dial(actor Endpoint, phase Phase, at service, owner string) int {
	s.calls = append(s.calls, call{at, owner})
	s.Act.Leg = s.addLeg(actor.Name, phase, len(s.calls)-1)
	return len(s.calls) - 1
}

func (s *State) bill(call int, payer Endpoint, service Service) {
	s.Bills = append(s.Bills, Bill{Payer: payer.Name, Service: service, Call: call, Dialled: s.steps, Begun: None, Ended: None})
}

// answer connects a call with a service, or else with a leg that has answered. Other phones stop ringing.
func (s *State) answer(c int, at service, owner string) {
	s.calls[c] = call{at, owner}
	for _, i := range s.legsIn(c) {
		switch l := &s.Legs[i]; {
		case l.Phase == Dialling:
			l.Phase = Up
		case l.Phase == Ringing || l.leaving:
			l.Phase = Ended
		}
	}
	for i, b := range s.Bills {
		if b.Call == c && b.Begun == None && b.Ended == None {
			s.Bills[i].Begun = s.steps
		}
	}
}

// end releases all legs of a call.
func (s *State) end(call int) {
	for _, i := range s.legsIn(call) {
		s.Legs[i].Phase = Ended
	}
	s.endBills(func(b Bill) bool { return b.Call == call })
}

func (s *State) endBills(match func(Bill) bool) {
	for i, b := range s.Bills {
		if b.Ended == None && match(b) {
			s.Bills[i].Ended = s.steps
		}
	}
}
