package tenants

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"github.com/gobwas/ws"

	"github.com/conclave-voice/conclave/api/v1"
)

// The outcomes of the doors that only programs may use, in the own account.
const (
	programsFree = "free free free free 403 403 403 403 403"
	programsPay  = "own own own own 403 403 403 403 403"
)

// The outcomes are for: operator, reseller, customer, account, readonly, member, and the three receptionists.
var apiDoors = []door{
	{"dial out from its own phone", "make-call", "own own own own 403 403 own 403 403", func(s *scene) { s.dialsOut(s.rita, s.account) }},
	{"dial out from a colleague's phone", "make-call", programsPay, func(s *scene) { s.dialsOut(s.bob, s.account) }},
	{"dial out with another account", "make-call", "other other other 404 403 403 403 403 403", func(s *scene) { s.dialsOut(s.rita, s.other) }},
	{"add an outside party", "make-call", "own own own 404 403 403 own 403 403", func(s *scene) { s.addsTarget(s.rita, s.account) }},
	{"add an outside party with the callee's account", "make-call", "other other other 404 403 403 403 403 403", func(s *scene) {
		s.addsTarget(s.rita, s.other)
	}},
	{"add an outside party to a colleague's call", "make-call", "own own own 404 403 403 403 403 403", func(s *scene) {
		s.addsTarget(s.user(), s.account)
	}},
	{"click to call", "connect-numbers", programsPay, func(s *scene) {
		if s.requests("POST /accounts/"+s.account+"/connections", `{"from":%q,"to":%q}`, s.bob.name, s.target.name) {
			s.bob.answer()
			s.hears(s.target.answer(), phoneTone)
		}
	}},
	{"call as a jambonz client", "jambonz-make-call", programsPay, func(s *scene) {
		script := `{"hooks":{"/":[` + s.dialVerb() + `]}}`
		app := s.send(s.token, "POST /applications", `{"name":"dialler","account":%q,"script":%q}`, s.account, script).ID
		if s.requests("POST /Accounts/"+s.account+"/Calls", `{"to":{"type":"user","name":%q},"application_sid":%q}`, s.bob.name, app) {
			s.bob.answer()
			s.hears(s.target.answer(), phoneTone)
		}
	}},
	{"dial out from its own room", "call-into-room", "own own own own 403 own own free own", func(s *scene) {
		id, _ := s.meeting(s.email)
		called := func(c v1.LiveCall) bool { return c.Direction == "out" }
		if s.requests("POST /rooms/"+id+"/calls", `{"numbers":[%q]}`, s.target.name) &&
			slices.ContainsFunc(list[v1.LiveCall](s.world, s.token, "/live-calls"), called) { // a refusal is for one number, and has no status
			targets := s.target.answer()
			s.acceptInvitation(targets)
			s.hears(targets, outsideTone)
		}
	}},

	{"answer its own phone", "answer-call", "free free free free 403 403 free free 403", func(s *scene) { s.answers(s.rita) }},
	{"answer a colleague's phone", "answer-call", "free free free 409 403 403 403 403 403", func(s *scene) { s.answers(s.bob) }},
	{"deflect a colleague's caller out", "deflect-call", "other other other 404 403 403 own 403 403", func(s *scene) {
		if _, line := s.ring(s.bob, s.other); s.requests("POST /calls/"+line.ID+"/deflect", `{"number":%q}`, s.target.name) {
			s.hears(s.target.answer(), outsideTone)
		}
	}},
	{"deflect a caller to a colleague's room", "deflect-call", "free free free free 403 403 403 403 422", func(s *scene) {
		id, _ := s.colleaguesMeeting()
		if _, line := s.ring(s.rita, s.account); s.requests("POST /calls/"+line.OtherCallID+"/deflect", `{"number":%q}`, id) {
			s.liveCall(func(c v1.LiveCall) bool { return c.OtherCallID == line.OtherCallID && c.State == "active" })
		}
	}},
	{"deflect an invitation to a colleague's room", "deflect-call", "free free free 409 403 403 403 403 403", func(s *scene) {
		if s.requests("POST /calls/"+s.inviteBob(s.bob.name).ID+"/deflect", `{"user":%q}`, s.rita.name) {
			ritas := s.rita.answer()
			s.acceptInvitation(ritas)
			s.hears(ritas, outsideTone)
		}
	}},
	{"deflect an invitation to its own conference", "deflect-call", "free free free 409 403 403 free free 403", func(s *scene) {
		if cat := s.user(); s.requests("POST /calls/"+s.addBob(s.rita).ID+"/deflect", `{"user":%q}`, cat.name) {
			s.hears(cat.answer(), outsideTone)
		}
	}},
	{"take a colleague's outside call", "transfer-call", "other other other 404+other 403+other 403+other other 403+other other", func(s *scene) {
		s.bob.calls(s.target.name, s.target)
		if s.requests("POST /calls/"+s.lineOf(s.bob, "active").OtherCallID+"/transfer", `{"user":%q}`, s.rita.name) {
			s.hears(s.rita.answer(), outsideTone)
		}
	}},
	{"transfer a colleague's caller out", "transfer-call", "other other other 404 403 403 own 403 403", func(s *scene) {
		s.transfersCallerOf(s.bob)
	}},
	{"transfer its caller out", "transfer-call", "other other other 404 403 403 own own 403", func(s *scene) { s.transfersCallerOf(s.rita) }},
	{"transfer a colleague's caller to itself", "transfer-call", "free free free 404 403 403 free free free", func(s *scene) {
		if _, _, line := s.callTo(s.bob, s.other); s.requests("POST /calls/"+line.OtherCallID+"/transfer", `{"user":%q}`, s.rita.name) {
			s.hears(s.rita.answer(), outsideTone)
		}
	}},
	{"transfer a caller to a number without a route", "transfer-call", "409 409 409 409 403 403 409 403 403", func(s *scene) {
		callers, _, line := s.callTo(s.bob, s.account)
		s.requests("POST /calls/"+line.OtherCallID+"/transfer", `{"number":"+33123456789"}`)
		s.hears(callers, phoneTone)
	}},
	{"transfer its own leg out", "transfer-call", "other other other 404 403 403 403 403 403", func(s *scene) {
		s.rita.calls(s.bob.name, s.bob)
		if s.requests("POST /calls/"+s.lineOf(s.rita, "active").ID+"/transfer", `{"number":%q}`, s.target.name) {
			s.hears(s.target.answer(), phoneTone)
		}
	}},
	{"take a colleague's place in a room", "transfer-call", programsFree, func(s *scene) {
		_, number := s.colleaguesMeeting()
		_, ritas := s.bob.calls(s.rita.name, s.rita)
		s.must(ritas.Transfer(s.ctx, number))
		toRoom := s.liveCall(func(c v1.LiveCall) bool { return c.Direction == "out" && c.HairpinCallID != "" && c.OtherCallID != "" })
		s.liveCall(func(c v1.LiveCall) bool { return c.ID == toRoom.HairpinCallID && c.ConferenceID != "" })
		if s.requests("POST /calls/"+toRoom.ID+"/transfer", `{"user":%q}`, s.rita.name) {
			s.hears(s.rita.answer(), outsideTone)
		}
	}},
	{"park a colleague's caller", "park-call", "free free free 409 403 403 free free free", func(s *scene) {
		if _, _, line := s.callTo(s.bob, s.account); s.requests("POST /calls/"+line.OtherCallID+"/park", `{"slot":1}`) {
			s.hears(s.rita.dial("*701"), outsideTone)
		}
	}},
	{"direct a colleague's call", "hold-call mute-call end-call", "free free free free 403 403 free free free", func(s *scene) {
		s.commandsCaller(`POST /calls/ID/hold {"on":true}`, `POST /calls/ID/mute {"on":true}`, `POST /calls/ID/end `)
	}},

	{"redirect a caller out", "redirect-call", programsPay, func(s *scene) {
		if s.commandsCaller(`POST /calls/ID/redirect {"verbs":[` + s.dialVerb() + `]}`) {
			s.hears(s.target.answer(), outsideTone)
		}
	}},
	{"send a waiting caller out", "take-next-caller", programsPay, func(s *scene) {
		s.bob.dial(s.script(`{"verb":"enqueue","name":"help"}`))
		s.liveCall(func(c v1.LiveCall) bool { return c.Queue == "help" })
		if s.requests("POST /accounts/"+s.account+"/queues/help/next", `{"verbs":[%s]}`, s.dialVerb()) {
			s.hears(s.target.answer(), phoneTone)
		}
	}},
	{"barge in", "join-call", programsFree, func(s *scene) { s.connectsRita("join") }},
	{"bridge with a colleague's caller", "bridge-call", programsFree, func(s *scene) { s.connectsRita("bridge") }},
	{"make a conference", "conference-call leave-call", programsFree, func(s *scene) {
		s.commandsCaller(`POST /calls/ID/conference {}`, `POST /calls/ID/leave `)
	}},
	{"send sounds", "whisper-call play-call keys-call", programsFree, func(s *scene) {
		s.commandsCaller(`POST /calls/ID/whisper {"text":"Hello"}`, `POST /calls/ID/keys {"keys":"1"}`,
			`POST /calls/ID/play {"url":"http://`+s.receiver()+`/"}`)
	}},
	{"listen to a call", "record-call streams-call stop-call-streams", programsFree, func(s *scene) {
		s.commandsCaller(`POST /calls/ID/record {"on":true}`, `POST /calls/ID/streams {"url":"ws://`+s.receiver()+`/"}`, `DELETE /calls/ID/streams `)
	}},
	{"record its own phone", "record-phone-call", "free free free free 403 403 free free 403", func(s *scene) { s.recordsPhoneOf(s.rita) }},
	{"record a colleague's phone", "record-phone-call", "free free free 409 403 403 403 403 403", func(s *scene) { s.recordsPhoneOf(s.bob) }},
	{"command as a jambonz client", "jambonz-command-call jambonz-update-call jambonz-end-call", programsFree, func(s *scene) {
		path := " /Accounts/" + s.account + "/Calls/ID "
		s.commandsCaller("POST"+path+`{"mute_status":"mute"}`, "PUT"+path+`{"mute_status":"unmute"}`, "DELETE"+path)
	}},
	{"listen to a conference", "stream-conference stop-conference-streams jambonz-listen jambonz-stop-listening", programsFree, func(s *scene) {
		s.bob.dial(s.script(`{"verb":"conference","name":"all"}`))
		byID, byName := " /conferences/ID/streams ", " /Accounts/"+s.account+"/Conferences/all/listen "
		stream := func() string { return `{"url":"ws://` + s.receiver() + `/"}` }
		s.requestsAll(s.liveCall(func(c v1.LiveCall) bool { return c.ConferenceID != "" }).ConferenceID,
			"POST"+byID+stream(), "DELETE"+byID, "POST"+byName+stream(), "DELETE"+byName)
	}},
}

func (s *scene) dialsOut(from *party, account string) {
	if s.requests("POST /accounts/"+account+"/calls", `{"to":{"user":%q},"verbs":[%s]}`, from.name, s.dialVerb()) {
		from.answer()
		s.hears(s.target.answer(), phoneTone)
	}
}

// addsTarget adds the target to a user's call to bob, for which bob's account pays.
func (s *scene) addsTarget(user *party, account string) {
	users, _ := user.calls(s.bob.name, s.bob)
	if s.requests("POST /accounts/"+account+"/calls", `{"to":{"number":%q},"join":%q}`, s.target.name, s.lineOf(user, "active").ID) {
		s.target.answer()
		s.hears(users, outsideTone)
	}
}

func (s *scene) answers(user *party) {
	users, line := s.ring(user, s.account)
	if s.requests("POST /calls/"+line.ID+"/answer", "") {
		s.hears(users, outsideTone)
	} else if !users.Answered().IsZero() {
		s.Error("the phone has answered although the request was refused")
	}
}

func (s *scene) transfersCallerOf(user *party) {
	callers, _, line := s.callTo(user, s.other)
	if s.requests("POST /calls/"+line.OtherCallID+"/transfer", `{"number":%q}`, s.target.name) {
		s.hears(s.target.answer(), outsideTone)
	} else {
		s.hears(callers, phoneTone)
	}
}

// connectsRita connects a call of rita to bob's caller.
func (s *scene) connectsRita(command string) {
	_, _, line := s.callTo(s.bob, s.account)
	ritas := s.rita.dial(s.hotline())
	own := s.liveCall(func(c v1.LiveCall) bool { return c.User == s.rita.name && c.State == "active" })
	if s.requests("POST /calls/"+own.ID+"/"+command, `{"call":%q}`, line.OtherCallID) {
		s.hears(ritas, outsideTone)
	} else {
		s.hearsNo(ritas, outsideTone)
	}
}

// commandsCaller is requestsAll for the call of bob's caller.
func (s *scene) commandsCaller(requests ...string) bool {
	_, _, line := s.callTo(s.bob, s.account)
	return s.requestsAll(line.OtherCallID, requests...)
}

// requestsAll sends requests of the form "METHOD PATH BODY" about an id. All must have the same outcome.
func (s *scene) requestsAll(id string, requests ...string) bool {
	for i, request := range requests {
		words, before := strings.SplitN(request, " ", 3), s.refusal
		s.refusal = 0
		s.requests(words[0]+" "+strings.Replace(words[1], "ID", id, 1), "%s", words[2])
		if i > 0 && s.refusal != before {
			s.Errorf("%s has the refusal %d, and the request before it %d", request, s.refusal, before)
		}
	}
	return s.refusal == 0
}

// receiver returns the address of a server that takes audio streams.
func (s *scene) receiver() string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if conn, _, _, err := (ws.HTTPUpgrader{Protocol: func(string) bool { return true }}).Upgrade(r, w); err == nil {
			defer conn.Close()
			_, _ = io.Copy(io.Discard, conn) // until the node closes it
		}
	}))
	s.Cleanup(server.Close)
	return server.Listener.Addr().String()
}
