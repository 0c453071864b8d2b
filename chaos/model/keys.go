package model

import "slices"

// key is a user's switch, named by the verb that toggles it.
type key struct {
	user string
	verb Verb
}

func (s *State) togglesDND(x, _ Endpoint) bool   { return !x.Mailbox && s.toggle(x, TogglesDND) }
func (s *State) togglesNight(x, _ Endpoint) bool { return s.toggle(x, TogglesNight) }

// toggle is a call that the system answers, and ends after its confirmation.
func (s *State) toggle(x Endpoint, verb Verb) bool {
	if k := (key{x.Name, verb}); s.keys[k] {
		delete(s.keys, k)
		s.Act.TurnsOff = true
	} else {
		s.keys[k] = true
	}
	s.dial(x, Ended, nobody, "")
	return x.IsUser() && s.isFree(x)
}

// disturbs reports whether the last step rings a user with do not disturb.
func (s *State) disturbs() bool {
	return s.Act.Rings != None && s.keys[key{s.Legs[s.Act.Rings].Party, TogglesDND}]
}

func (s *State) callsOffice(x, y Endpoint) bool {
	switch {
	case x.IsUser() || !s.isFree(x) || !s.isFree(y):
		return false
	case s.keys[key{y.Name, TogglesNight}]:
		s.refuse(x, unavailable)
		return true
	}
	return s.dials(x, y)
}

// callsBack is free, passes a block, and rings no mobile. Act.Other is the service's leg of the emergency call.
func (s *State) callsBack(x, y Endpoint) bool {
	s.Act.Other = slices.IndexFunc(s.Legs, func(l Leg) bool { return l.Party == x.Name && l.emergencyOf == y.Name })
	if s.Act.Other == None || !s.isFree(x) || len(s.legsOf(y.Name)) > 0 || s.renamed == y.Name {
		return false
	}
	s.Act.Rings = s.addLeg(y.Name, Ringing, s.dial(x, Dialling, nobody, ""))
	s.Legs[s.Act.Leg].emergencyOf = y.Name
	return true
}
