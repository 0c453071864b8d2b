package model

// Sound is the voice of a leg, by its index, or a recording.
type Sound int

// The recordings of each customer.
const (
	Music    Sound = -2
	Greeting Sound = -3 // of a mailbox
)

// Hears returns the sounds that a leg hears without a break, and the further ones that it may hear.
func (s State) Hears(leg int) (must, may []Sound) {
	l := s.Legs[leg]
	if l.Phase != Up {
		return nil, nil
	}
	switch c := s.calls[l.Call]; c.at {
	case queue, slot:
		return []Sound{Music}, nil
	case menuRings:
		return nil, []Sound{Music}
	case mailbox:
		return nil, []Sound{Greeting}
	case playback:
		for i, other := range s.Legs {
			if s.calls[other.Call] == (call{mailbox, c.owner}) {
				may = append(may, Sound(i))
			}
		}
	case room:
		for _, i := range s.legsAt(room, c.owner) {
			if i != leg && s.Legs[i].Phase == Up && s.Legs[i].breakout == l.breakout {
				must = append(must, Sound(i))
			}
		}
	case nobody:
		return s.hearsInCall(leg)
	}
	return must, may
}

func (s State) hearsInCall(leg int) (must, may []Sound) {
	if other, is := s.peer(leg); is && s.Legs[other].Phase == Held {
		return []Sound{Music}, nil
	} else if is {
		return []Sound{Sound(other)}, nil
	}
	// The target of a transfer rings.
	for _, i := range s.legsIn(s.Legs[leg].Call) {
		if i != leg && s.Legs[i].Phase == Up {
			may = append(may, Sound(i))
		}
	}
	return nil, append(may, Music)
}

// InMailbox returns the leg that leaves a message for a user now, or None.
func (s State) InMailbox(user string) int {
	for _, i := range s.legsAt(mailbox, user) {
		return i
	}
	return None
}

// Light is the state of a lamp.
type Light string

const (
	Dark     Light = "dark"
	Blinking Light = "blinking"
	Lit      Light = "lit"
	// Open is no state: the manual allows several.
	Open Light = ""
)

// BusyLamp returns the lamp of a user's calls.
func (s State) BusyLamp(user string) Light {
	light := Dark
	for _, i := range s.find(func(l Leg) bool { return l.Party == user || l.mobileOf == user }) {
		own := Blinking
		if s.Legs[i].Phase.Answered() {
			own = Lit
		}
		if light != Dark && light != own {
			return Open
		}
		light = own
	}
	return light
}

// Parked returns the leg that is in a slot, or None.
func (s State) Parked() int {
	for _, i := range s.find(func(l Leg) bool { return s.calls[l.Call].at == slot }) {
		return i
	}
	return None
}

// SlotLamp returns the lamp of the slot that the episode uses at a customer.
func (s State) SlotLamp(customer string) Light { return lit(len(s.legsAt(slot, customer)) > 0) }

// MessageLamp returns the lamp of a user's mailbox.
func (s State) MessageLamp(user string) Light {
	_, has := s.messages[user]
	return lit(has)
}

func lit(is bool) Light {
	if is {
		return Lit
	}
	return Dark
}
