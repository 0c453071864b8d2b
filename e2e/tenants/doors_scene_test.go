package tenants

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// scene is a firm with two accounts, in which one actor tries one door. The actor's phone is rita's, of the account "own". bob's phone
// is of the account "other". Only calls to outside numbers, such as that of target, have a price.
type scene struct {
	*firm
	other, secret, email string // bob's account; the actor's token or session, and its address
	rita, bob, target    *party
	refusal              int // the HTTP or SIP status that the actor has got, or 0
}

func newScene(w *world, role string) *scene {
	s := &scene{firm: w.firm(), target: w.outsider()}
	s.other = s.addAccount()
	s.talks = true
	s.rita, s.bob = s.user(), s.userOf(s.other)
	role, barred := strings.CutPrefix(role, "barred ")
	if barred {
		s.send("", "PATCH /sip-users/"+s.rita.name, `{"callsOut":false}`)
	}
	switch role {
	case "customer", "readonly":
		s.secret = s.addToken(`"role":%q,"customerId":%q`, role, s.id).Secret
	case "reseller":
		s.secret = s.addToken(`"role":"reseller","customers":[%q]`, s.id).Secret
	case "account":
		s.secret = s.addToken(`"role":"account","account":%q`, s.account).Secret
	case "member", "receptionist":
		s.signIn(role, s.rita.name)
	case "phoneless receptionist":
		s.signIn("receptionist", "")
	}
	return s
}

func (s *scene) employ(role, sipUser, more string) (email string) {
	email = "person" + unique() + "@example.com"
	s.send(s.token, "POST /people", `{"email":%q,"role":%q,"account":%q,"sipUser":%q%s}`, email, role, s.account, sipUser, more)
	return email
}

func (s *scene) signIn(role, sipUser string) {
	s.email = s.employ(role, sipUser, fmt.Sprintf(`,"password":%q`, password))
	login := strings.NewReader(fmt.Sprintf(`{"email":%q,"password":%q}`, s.email, password))
	res, err := http.Post(s.node.API()+"/api/v1/session", "application/json", login)
	s.must(err)
	defer res.Body.Close()
	if len(res.Cookies()) == 0 {
		s.Fatalf("signing in: %s, and no cookie", res.Status)
	}
	s.secret = res.Cookies()[0].Value
}

// requests sends the actor's request, and reports whether it is accepted.
func (s *scene) requests(request, body string, args ...any) bool {
	status, text := s.ask(s.secret, request, body, args...)
	if status >= http.StatusBadRequest {
		s.refusal = status
		s.Logf("%s: %s", request, text)
	}
	return s.refusal == 0
}

// succeeds reports whether a SIP request of the actor has been accepted.
func (s *scene) succeeds(err error) bool {
	if refused, is := errors.AsType[*caller.Refused](err); is {
		s.refusal = refused.Status
		return false
	}
	s.must(err)
	return true
}

// reachesTarget runs a SIP request that is to make the target ring, and checks that it then hears a tone.
func (s *scene) reachesTarget(tone int, request func() error) {
	answered := make(chan *caller.Call, 1)
	go func() {
		defer close(answered)
		if c, err := s.target.line.Ringing(s.ctx); err == nil && c.Answer(s.ctx) == nil {
			answered <- c
		}
	}()
	if s.succeeds(request()) {
		s.hears(<-answered, tone)
	}
}

func (s *scene) hears(c *caller.Call, tone int) {
	s.Helper()
	s.must(c.AwaitTone(s.ctx, tone, 200*time.Millisecond))
}

func (s *scene) hearsNo(c *caller.Call, tone int) {
	s.Helper()
	s.must(c.AwaitNoTone(s.ctx, tone, 400*time.Millisecond))
}

// acceptInvitation presses 1 once the node listens. Any goroutine may call it; after a failure the callee does not join.
func (s *scene) acceptInvitation(c *caller.Call) {
	if c.AwaitNoTone(s.ctx, phoneTone, 200*time.Millisecond) == nil {
		_ = c.Press("1")
	}
}

func (s *scene) numberAt(account, name string) string {
	return s.number(`"forwarding":{"account":%q,"contact":"sip:%s@conclave"}`, account, name)
}

// lineOf waits until a user's phone has a call in a state, with another party.
func (s *scene) lineOf(p *party, state string) v1.LiveCall {
	s.Helper()
	return s.liveCall(func(c v1.LiveCall) bool {
		return c.User == p.name && c.State == state && c.OtherCallID != "" && (state == "ringing" || c.ConferenceID != "")
	})
}

// callTo lets an outside caller talk to a user, at an account's cost.
func (s *scene) callTo(p *party, account string) (callers, users *caller.Call, line v1.LiveCall) {
	callers, users = s.outsider().calls(s.numberAt(account, p.name), p)
	return callers, users, s.lineOf(p, "active")
}

// ring makes a user's phone ring for an outside caller, at an account's cost.
func (s *scene) ring(p *party, account string) (*caller.Call, v1.LiveCall) {
	go s.outsider().try(s.numberAt(account, p.name)) // the end of the scene ends it
	c, err := p.line.Ringing(s.ctx)
	s.must(err)
	return c, s.lineOf(p, "ringing")
}

// meeting returns a room of the own account in which an outside caller talks. owner is a person's address, or empty.
func (s *scene) meeting(owner string) (id, number string) {
	id, number = s.room()
	s.send(s.token, "PUT /rooms/"+id+"/owner", `{"person":%q}`, owner)
	s.outsider().dial(number)
	s.liveCall(func(c v1.LiveCall) bool { return c.ConferenceID != "" })
	return id, number
}

func (s *scene) colleaguesMeeting() (id, number string) {
	return s.meeting(s.employ("member", s.bob.name, ""))
}

// moderate returns rita's call as the moderator of a room that she owns.
func (s *scene) moderate() *caller.Call {
	id, _ := s.room()
	s.send(s.token, "PUT /rooms/"+id+"/owner", `{"person":%q}`, s.employ("member", s.rita.name, ""))
	c := s.rita.dial(id)
	joined := s.liveCall(func(c v1.LiveCall) bool { return c.User == s.rita.name && c.ParticipantID != "" })
	s.send(s.token, "PATCH /participants/"+joined.ParticipantID, `{"role":"moderator"}`)
	return c
}

func (s *scene) dialVerb() string {
	return fmt.Sprintf(`{"verb":"dial","target":[{"type":"phone","number":%q}]}`, s.target.name)
}

// outcome ends all calls, and returns the actor's refusal and the accounts that have paid, or "free".
func (s *scene) outcome() string {
	s.await("all calls have ended", func() bool {
		calls := list[v1.LiveCall](s.world, s.token, "/live-calls")
		for _, c := range calls {
			s.ask(s.token, "POST /calls/"+c.ID+"/end", "") // it may have ended with another one
		}
		return len(calls) == 0
	})
	var words []string
	if s.refusal != 0 {
		words = append(words, strconv.Itoa(s.refusal))
	}
	for _, x := range s.records() {
		if x.Amount != 0 {
			words = append(words, map[string]string{s.account: "own", s.other: "other"}[x.AccountID])
		}
	}
	if words == nil {
		return "free"
	}
	slices.Sort(words)
	return strings.Join(slices.Compact(words), "+")
}
