package model

import "slices"

// A user's mobile has a call of its own, at the service confirmation, until its key accepts the user's call.

// ringMobile calls the mobile of a user whose phone has begun to ring, at the user's cost.
func (s *State) ringMobile(y Endpoint) {
	if mobile, has := s.endpoints[y.Mobile]; has && s.isFree(mobile) {
		s.calls = append(s.calls, call{confirmation, y.Name})
		s.addLeg(mobile.Name, Ringing, len(s.calls)-1)
		s.bill(len(s.calls)-1, y, Outgoing)
	}
}

func (s *State) accepts(x, _ Endpoint) bool {
	leg, is := s.only(x.Name, Up)
	if !is || s.calls[s.Legs[leg].Call].at != confirmation {
		return false
	}
	own := s.Legs[leg].Call
	user := s.calls[own].owner
	c, _ := s.ringing(s.endpoints[user])
	s.Act.Leg, s.Legs[leg].Call, s.Legs[leg].mobileOf = leg, c, user
	s.Bills[slices.IndexFunc(s.Bills, func(b Bill) bool { return b.Call == own })].Call = c
	s.answer(c, nobody, "")
	return true
}

// releaseMobiles ends the calls of those whose user's phone rings no more.
func (s *State) releaseMobiles() {
	for i, c := range s.calls {
		if c.at != confirmation {
			continue
		}
		if _, rings := s.only(c.owner, Ringing); !rings {
			s.end(i)
		}
	}
}
