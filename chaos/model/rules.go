package model

import "slices"

// rule changes a state by a verb. It returns false if the verb is impossible there, or if the manual leaves its result open.
type rule struct {
	apply func(s *State, actor, target Endpoint) bool
	needs string
}

var rules = map[Verb]rule{
	Dials:     {(*State).dials, "a free user, or an outside party without a via; during a held call, a colleague or an outside one"},
	Answers:   {(*State).answers, "a phone that rings"},
	Accepts:   {(*State).accepts, "a mobile that has answered"},
	Declines:  {(*State).declines, "a phone without a mailbox that rings for a plain call or a transfer"},
	Cancels:   {(*State).cancels, "a call that it has dialled, and that still rings"},
	LetsRing:  {(*State).letsRing, "a phone with an empty mailbox that rings for a plain call or a transfer"},
	Holds:     {(*State).holds, "one call, in a room or with a party that does not hold it"},
	Resumes:   {(*State).resumes, "one call, which it holds and has not transferred"},
	Transfers: {(*State).transfers, "a user with one call, and a free colleague or outside party"},
	Connects:  {(*State).connects, "a user who holds one call and talks in another"},
	Parks:     {(*State).parks, "a user with one call, and an empty slot"},
	Retrieves: {(*State).retrieves, "a free user whose customer has a parked call"},
	PicksUp:   {(*State).picksUp, "a free user, and a colleague whose phone rings"},
	Queues:    {(*State).queues, "a free outside party, and a free user"},
	CallsMenu: {(*State).callsMenu, "a free outside party, and a free user"},
	Presses:   {(*State).presses, "a call in a menu whose owner is free"},
	Joins:     {(*State).joins, "a free party, and a room that has its owner or guests, but at most three"},
	Listens:   {(*State).listens, "a free user with a message"},
	HangsUp:   {(*State).hangsUp, "an answered call"},
	Calls:     {(*State).callsNumber, "a free party"},
	Blocks:    {(*State).blocks, "a user who takes part in all calls, none of which rings or leaves a message"},
	Unblocks:  {(*State).unblocks, "a blocked user"},
	Renames:   {(*State).renames, "a user who talks in one call, and has no message"},
	Moves:     {(*State).moves, "an outside party in the main part of a room"},
	Recalls:   {(*State).recalls, "a party in a breakout room"},

	TogglesDND:   {(*State).togglesDND, "a free user without a mailbox"},
	TogglesNight: {(*State).togglesNight, "a free user"},
	CallsOffice:  {(*State).callsOffice, "a free outside party, and a free user"},
	CallsBack:    {(*State).callsBack, "a free emergency service, and a user without a call who has called it"},
}

const forbidden, unavailable, busy = 403, 480, 486

func (s *State) dials(x, y Endpoint) bool {
	held, consults := s.only(x.Name, Held)
	consults = consults && x.IsUser() && s.renamed != x.Name && s.talks(held) && (x.isColleague(y) || !y.IsUser())
	switch {
	case x == y || !s.isFree(y) || !y.TakesCalls() || !x.IsUser() && !y.IsUser():
		return false
	case s.blocked == x.Name && y.Emergency && len(s.legsOf(x.Name)) == 0:
	case s.blocked == x.Name:
		s.refuse(x, forbidden)
		return true
	case !s.isFree(x) && !consults:
		return false
	case s.keys[key{y.Name, TogglesDND}]:
		s.refuse(x, busy)
		return true
	}
	s.ring(s.dial(x, Dialling, nobody, ""), x, y)
	return true
}

// refuse is a call of x that fails at once.
func (s *State) refuse(x Endpoint, status int) {
	s.dial(x, Ended, nobody, "")
	s.Act.Refused = status
}

// ring calls y for a call, at the price of a call from x.
func (s *State) ring(call int, x, y Endpoint) {
	s.Act.Rings = s.addLeg(y.Name, Ringing, call)
	s.ringMobile(y)
	switch {
	case y.Emergency:
		s.Legs[s.Act.Rings].emergencyOf = x.Name
	case !y.IsUser():
		s.bill(call, x, Outgoing)
	case !x.IsUser():
		s.bill(call, y, Incoming)
	case !x.isColleague(y):
		s.bill(call, x, OnNet)
		s.bill(call, y, Incoming)
	}
}

// ringing makes the actor's ringing leg that of the step, and returns its call.
func (s *State) ringing(e Endpoint) (call int, is bool) {
	s.Act.Leg, is = s.only(e.Name, Ringing)
	if !is {
		return None, false
	}
	return s.Legs[s.Act.Leg].Call, true
}

func (s *State) answers(y, _ Endpoint) bool {
	c, rings := s.ringing(y)
	if !rings {
		return false
	}
	s.Legs[s.Act.Leg].Phase = Up
	if s.calls[c].at == confirmation {
		s.answer(c, confirmation, s.calls[c].owner)
	} else {
		s.answer(c, nobody, "")
	}
	return true
}

func (s *State) declines(y, _ Endpoint) bool {
	c, rings := s.ringing(y)
	if !rings || y.Mailbox || y.Mobile != "" || s.calls[c].at != nobody {
		return false
	}
	if transferor := s.find(func(l Leg) bool { return l.Call == c && l.leaving }); len(transferor) > 0 {
		s.Legs[s.Act.Leg].Phase, s.Legs[transferor[0]].leaving = Ended, false
		s.endBills(func(b Bill) bool { return b.Call == c && b.Begun == None })
		return true
	}
	dialled := len(s.find(func(l Leg) bool { return l.Call == c && l.Phase == Dialling })) > 0
	s.end(c)
	return dialled // otherwise the transferor, who has hung up, would ring again
}

func (s *State) cancels(x, _ Endpoint) bool {
	legs := s.find(func(l Leg) bool { return l.Party == x.Name && l.Phase == Dialling })
	if len(legs) == 0 {
		return false
	}
	s.Act.Leg = legs[0]
	s.end(s.Legs[legs[0]].Call)
	return true
}

func (s *State) letsRing(y, _ Endpoint) bool {
	c, rings := s.ringing(y)
	if _, has := s.messages[y.Name]; !rings || !y.Mailbox || has || s.calls[c].at != nobody {
		return false
	}
	s.answer(c, mailbox, y.Name)
	return true
}

func (s *State) holds(x, _ Endpoint) bool {
	leg, is := s.only(x.Name, Up)
	if !is || !s.talks(leg) && s.Room(leg) == "" {
		return false
	}
	s.Act.Leg, s.Legs[leg].Phase = leg, Held
	return true
}

func (s *State) resumes(x, _ Endpoint) bool {
	leg, is := s.only(x.Name, Held)
	if !is || s.Legs[leg].leaving {
		return false
	}
	s.Act.Leg, s.Legs[leg].Phase = leg, Up
	return true
}

// handOff marks the only leg of a user who passes its peer on, and returns its call.
func (s *State) handOff(x Endpoint) (call int, may bool) {
	leg, is := s.only(x.Name, Up, Held)
	if !is || !x.IsUser() || s.renamed == x.Name || !s.talks(leg) || s.isEmergency(leg) {
		return None, false
	}
	s.Act.Leg, s.Legs[leg].leaving = leg, true
	return s.Legs[leg].Call, true
}

func (s *State) transfers(x, y Endpoint) bool {
	c, may := s.handOff(x)
	if !may || !s.isFree(y) || y.Emergency || !y.TakesCalls() || y.IsUser() && !x.isColleague(y) {
		return false
	}
	s.ring(c, x, y)
	return true
}

func (s *State) connects(x, _ Endpoint) bool {
	legs := s.legsOf(x.Name)
	if len(legs) != 2 || s.Legs[legs[1]].Phase != Up || !s.talks(legs[0]) || !s.talks(legs[1]) {
		return false
	}
	first, second := s.Legs[legs[0]].Call, s.Legs[legs[1]].Call
	target, _ := s.peer(legs[1])
	s.Act.Leg, s.Act.Other = legs[0], legs[1]
	s.Legs[legs[0]].Phase, s.Legs[legs[1]].Phase, s.Legs[target].Call = Ended, Ended, first
	for i, b := range s.Bills {
		if b.Call == second {
			s.Bills[i].Call = first
		}
	}
	return true
}

func (s *State) parks(x, _ Endpoint) bool {
	c, may := s.handOff(x)
	if !may || s.Parked() != None {
		return false
	}
	s.answer(c, slot, x.Customer)
	return true
}

func (s *State) retrieves(y, _ Endpoint) bool {
	parked := s.legsAt(slot, y.Customer)
	if len(parked) == 0 || !s.isFree(y) {
		return false
	}
	s.takeCall(y, s.Legs[parked[0]].Call)
	return true
}

func (s *State) picksUp(z, y Endpoint) bool {
	c, rings := s.ringing(y)
	if !rings || !z.isColleague(y) || !s.isFree(z) {
		return false
	}
	s.takeCall(z, c)
	return true
}

func (s *State) takeCall(e Endpoint, call int) {
	s.Act.Leg = s.addLeg(e.Name, Up, call)
	s.answer(call, nobody, "")
}

// enter is an outside call that a user's service answers.
func (s *State) enter(x, y Endpoint, at service) (call int, may bool) {
	if x.IsUser() || !y.IsUser() || !s.isFree(x) || !s.isFree(y) {
		return None, false
	}
	call = s.dial(x, Dialling, nobody, "")
	s.bill(call, y, Incoming)
	s.answer(call, at, y.Name)
	return call, true
}

func (s *State) queues(x, y Endpoint) bool {
	c, may := s.enter(x, y, queue)
	if may {
		s.Act.Rings = s.addLeg(y.Name, Ringing, c)
	}
	return may
}

func (s *State) callsMenu(x, y Endpoint) bool {
	_, may := s.enter(x, y, menu)
	return may
}

func (s *State) presses(x, _ Endpoint) bool {
	leg, is := s.only(x.Name, Up)
	if !is {
		return false
	}
	c := s.Legs[leg].Call
	owner := s.endpoints[s.calls[c].owner]
	if s.calls[c].at != menu || !s.isFree(owner) {
		return false
	}
	s.calls[c].at, s.Act.Leg, s.Act.Rings = menuRings, leg, s.addLeg(owner.Name, Ringing, c)
	s.ringMobile(owner)
	return true
}

// mostInRoom keeps all callers of a room audible at once.
const mostInRoom = 4

// joins wants the owner first: a guest who keys a code knows that it is in only when it hears somebody.
func (s *State) joins(x, y Endpoint) bool {
	in := s.legsAt(room, y.Name)
	audible := slices.ContainsFunc(in, func(i int) bool { return s.Legs[i].Phase == Up && !s.Legs[i].breakout })
	if !y.IsUser() || !s.isFree(x) || s.blocked == y.Name || len(in) >= mostInRoom || !audible && (x != y || len(in) > 0) {
		return false
	}
	c := s.dial(x, Dialling, nobody, "")
	s.bill(c, y, Conferencing)
	s.answer(c, room, y.Name)
	return true
}

func (s *State) listens(y, _ Endpoint) bool {
	from, has := s.messages[y.Name]
	if !has || !s.isFree(y) {
		return false
	}
	s.dial(y, Up, playback, y.Name)
	s.Act.Other = from
	delete(s.messages, y.Name)
	return true
}

func (s *State) callsNumber(x, _ Endpoint) bool {
	free := s.isFree(x)
	s.dial(x, Up, unknown, "")
	return free
}

func (s *State) hangsUp(x, _ Endpoint) bool {
	legs := s.legsOf(x.Name)
	if len(legs) == 0 || !s.Legs[legs[len(legs)-1]].Phase.Answered() {
		return false
	}
	s.Act.Leg = legs[len(legs)-1]
	l := &s.Legs[s.Act.Leg]
	if c := s.calls[l.Call]; c.at == mailbox {
		s.messages[c.owner] = s.Act.Leg
	}
	if l.leaving {
		l.Phase = Ended
	} else {
		s.end(l.Call)
	}
	return true
}

// blocks leaves out calls that the user has left, because it may still pay for one that is free.
func (s *State) blocks(_, y Endpoint) bool {
	own := s.legsOf(y.Name)
	if !y.IsUser() || s.blocked != "" || s.renamed == y.Name || len(own) == 0 || len(s.messages) > 0 {
		return false
	}
	for _, i := range s.find(func(Leg) bool { return true }) {
		c := s.Legs[i].Call
		inIt := slices.ContainsFunc(own, func(mine int) bool { return s.Legs[mine].Call == c })
		if s.Rings(c) || s.calls[c].at == mailbox || !inIt && s.Room(i) == "" {
			return false
		}
	}
	for _, i := range slices.Concat(own, s.legsAt(room, y.Name)) {
		if !s.isEmergency(i) {
			s.end(s.Legs[i].Call)
		}
	}
	s.blocked = y.Name
	return true
}

// isEmergency reports whether a leg's call is an emergency call or a callback.
func (s *State) isEmergency(leg int) bool {
	return slices.ContainsFunc(s.legsIn(s.Legs[leg].Call), func(i int) bool { return s.Legs[i].emergencyOf != "" })
}

func (s *State) unblocks(_, y Endpoint) bool {
	was := s.blocked == y.Name
	s.blocked = ""
	return was
}

// renames changes no call. The calls that exist have the old credentials, so the user can only hold them and hang up.
func (s *State) renames(_, y Endpoint) bool {
	leg, is := s.only(y.Name, Up)
	if !is || !y.IsUser() || y.Mailbox || s.renamed != "" || !s.talks(leg) {
		return false
	}
	s.renamed = y.Name
	return true
}

func (s *State) moves(_, x Endpoint) bool {
	leg, is := s.only(x.Name, Up)
	if !is || x.IsUser() || s.Room(leg) == "" || s.Legs[leg].breakout {
		return false
	}
	s.Act.Leg, s.Legs[leg].breakout = leg, true
	return true
}

func (s *State) recalls(_, _ Endpoint) bool {
	away := s.find(func(l Leg) bool { return l.breakout })
	for _, i := range away {
		s.Act.Leg, s.Legs[i].breakout = i, false
	}
	return len(away) > 0
}
