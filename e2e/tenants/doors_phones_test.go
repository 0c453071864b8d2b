package tenants

import (
	"github.com/conclave-voice/conclave/api/v1"
)

var phoneDoors = []door{
	{"dial out", "", "own 403", func(s *scene) {
		s.reachesTarget(phoneTone, func() error { _, err := s.rita.try(s.target.name); return err })
	}},
	{"transfer a colleague out", "", "own 403", func(s *scene) {
		ritas, _ := s.rita.calls(s.bob.name, s.bob)
		s.reachesTarget(phoneTone, func() error { return ritas.Transfer(s.ctx, s.target.name) })
	}},
	{"transfer its caller out", "", "own own", func(s *scene) {
		_, ritas, _ := s.callTo(s.rita, s.other)
		s.reachesTarget(outsideTone, func() error { return ritas.Transfer(s.ctx, s.target.name) })
	}},
	{"transfer out after dialling at the switchboard", "", "own 403", func(s *scene) {
		s.signIn("receptionist", s.rita.name)
		const body = `{"to":{"user":%q},"verbs":[{"verb":"dial","target":[{"type":"user","name":%q}]}]}`
		s.send(s.secret, "POST /accounts/"+s.account+"/calls", body, s.rita.name, s.bob.name)
		ritas := s.rita.answer()
		s.hears(s.bob.answer(), phoneTone)
		s.reachesTarget(phoneTone, func() error { return ritas.Transfer(s.ctx, s.target.name) })
	}},
	{"forward out", "", "own 422", func(s *scene) {
		if s.requests("PATCH /sip-users/"+s.rita.name+"/forwarding", `{"always":%q}`, s.target.name) {
			s.bob.calls(s.rita.name, s.target)
		}
	}},
	{"call a queue that overflows out", "", "other other", func(s *scene) {
		const queue = `{"name":"help","kind":"queue","account":%q,"maxWaitSeconds":1,"fallback":%q}`
		s.send(s.token, "POST /groups", queue, s.other, s.target.name)
		s.rita.calls("help", s.target)
	}},
	{"dial the account's room by its id", "", "free free", func(s *scene) { s.dialsRoom(s.meeting("")) }},
	{"dial its own room by its id", "", "free free", func(s *scene) { s.dialsRoom(s.meeting(s.employ("member", s.rita.name, ""))) }},
	{"dial a colleague's room by its id", "", "403 403", func(s *scene) { s.dialsRoom(s.colleaguesMeeting()) }},
	{"watch a colleague's room", "", "404 404", func(s *scene) {
		id, _ := s.colleaguesMeeting()
		_, err := s.rita.line.Subscribe(s.ctx, "conference", id)
		s.succeeds(err)
	}},
	{"forward to a colleague's room", "", "422 422", func(s *scene) {
		id, _ := s.colleaguesMeeting()
		s.requests("PATCH /sip-users/"+s.rita.name+"/forwarding", `{"always":%q}`, id)
	}},
	{"transfer to a colleague's room", "", "403 403", func(s *scene) {
		id, _ := s.colleaguesMeeting()
		_, ritas, _ := s.callTo(s.rita, s.account)
		s.succeeds(ritas.Transfer(s.ctx, id))
	}},
	{"add a colleague's room to its own", "", "403 403", func(s *scene) {
		id, _ := s.colleaguesMeeting()
		s.succeeds(s.moderate().Transfer(s.ctx, id))
	}},
	{"pick up an invitation to a colleague's room", "", "404 404", func(s *scene) { s.picksUp(s.inviteBob(s.bob.name)) }},
	{"pick up such an invitation to a number", "", "404 404", func(s *scene) { s.picksUp(s.inviteBob(s.numberOf(s.bob.name))) }},
	{"pick up an invitation to an ad-hoc conference", "", "404 404", func(s *scene) { s.picksUp(s.addBob(s.user())) }},
	{"transfer out after a transfer to itself", "", "own 403", func(s *scene) {
		first, _ := s.rita.calls(s.bob.name, s.bob)
		ritas := s.transfers(first, s.rita.name, s.rita)
		s.hears(ritas, phoneTone)
		s.reachesTarget(phoneTone, func() error { return ritas.Transfer(s.ctx, s.target.name) })
	}},
	{"transfer out after a room has called its number", "", "own 403+own", func(s *scene) { // the room's call has a price
		id, _ := s.meeting("")
		s.send(s.token, "POST /rooms/"+id+"/calls", `{"numbers":[%q]}`, s.numberOf(s.rita.name))
		ritas := s.rita.answer()
		s.lineOf(s.rita, "active")
		s.acceptInvitation(ritas)
		s.hears(ritas, outsideTone)
		s.reachesTarget(outsideTone, func() error { return ritas.Transfer(s.ctx, s.target.name) })
	}},
	{"dial out as the moderator of its own room", "", "own 403", func(s *scene) {
		ritas := s.moderate()
		go func() { // the REFER ends when the callee has accepted the invitation
			if c, err := s.target.line.Ringing(s.ctx); err == nil && c.Answer(s.ctx) == nil {
				s.acceptInvitation(c)
			}
		}()
		if s.succeeds(ritas.Transfer(s.ctx, s.target.name)) { // after which a phone hangs up
			s.liveCall(func(c v1.LiveCall) bool { return c.Direction == "out" && c.ConferenceID != "" })
		}
	}},
}

func (s *scene) dialsRoom(id, _ string) {
	if c, err := s.rita.try(id); s.succeeds(err) {
		s.hears(c, outsideTone)
	}
}

// inviteBob makes bob's phone ring for his own meeting.
func (s *scene) inviteBob(at string) v1.LiveCall {
	id, _ := s.colleaguesMeeting()
	s.send(s.token, "POST /rooms/"+id+"/calls", `{"numbers":[%q]}`, at)
	return s.bobRings()
}

// addBob makes bob's phone ring for the ad-hoc conference of a user and its caller.
func (s *scene) addBob(user *party) v1.LiveCall {
	_, _, line := s.callTo(user, s.account)
	s.send(s.token, "POST /accounts/"+s.account+"/calls", `{"to":{"user":%q},"join":%q}`, s.bob.name, line.ID)
	s.liveCall(func(c v1.LiveCall) bool {
		return c.ID == line.ID && c.ConferenceID != "" && c.ConferenceID != line.ConferenceID
	})
	return s.bobRings()
}

func (s *scene) picksUp(ringing v1.LiveCall) {
	_, err := s.rita.try("**" + ringing.User)
	s.succeeds(err)
}

func (s *scene) bobRings() v1.LiveCall {
	_, err := s.bob.line.Ringing(s.ctx)
	s.must(err)
	return s.liveCall(func(c v1.LiveCall) bool { return c.User == s.bob.name })
}

// The applications are of the own account.
var verbDoors = []door{
	{"dial out", "dial", "own", func(s *scene) { s.bob.calls(s.script("%s", s.dialVerb()), s.target) }},
	{"dial a user who forwards out", "dial", "other", func(s *scene) {
		s.forward(s.bob, s.target.name)
		s.rita.calls(s.script(`{"verb":"dial","target":[{"type":"user","name":%q}]}`, s.bob.name), s.target)
	}},
	{"refer to a number without the operator's permission", "sip:refer sip:decline", "486", func(s *scene) {
		const redirect = `{"verb":"sip:decline","status":302,"headers":{"Contact":%q}},{"verb":"sip:decline","status":486}`
		_, err := s.outsider().try(s.script(redirect, s.target.name))
		s.succeeds(err)
		s.ended(s.outsider().dial(s.script(`{"verb":"answer"},{"verb":"sip:refer","referTo":%q}`, s.target.name)))
	}},
	{"meet under the id of a colleague's room", "conference room", "free", func(s *scene) {
		id, _ := s.colleaguesMeeting()
		s.bob.dial(s.script(`{"verb":"room","name":%q}`, id))
		ritas := s.rita.dial(s.script(`{"verb":"conference","name":%q}`, id))
		s.hears(ritas, phoneTone)
		s.hearsNo(ritas, outsideTone)
	}},
	{"take a waiting caller", "enqueue dequeue", "free", func(s *scene) {
		s.outsider().dial(s.script(`{"verb":"enqueue","name":"help"}`))
		s.hears(s.bob.dial(s.script(`{"verb":"dequeue","name":"help","timeout":60}`)), outsideTone)
	}},
	{"call a waiting caller back", "callback", "own", func(s *scene) {
		const hooks = `{"hooks":{"/":[{"verb":"enqueue","name":"help","waitHook":"/wait"}],"/wait":[{"verb":"callback"}]}}`
		s.ended(s.target.dial(s.application(`"script":%q`, hooks)))
		s.bob.calls(s.script(`{"verb":"dequeue","name":"help","timeout":60}`), s.target)
	}},
}
