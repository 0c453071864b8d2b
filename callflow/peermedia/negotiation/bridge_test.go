package negotiation

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
)

// side is a Bridge with its endpoint.
type side struct {
	Bridge
	leg      Leg
	other    *side
	refuses  bool
	keepsFax bool
	// Its media as it has published it, and the other's as that has arrived.
	told, peer roster.Media

	waitsSince time.Time // for the response to its offer
	responses  []Outcome
	inviting   bool
	invites    int
}

// world runs two sides in steps of simulated time.
type world struct {
	*testing.T
	now   time.Time
	sides [2]*side
	due   map[time.Time][]func()
	// faults delays messages and loses requests and replies. It may be nil.
	faults *rand.Rand
}

const step = 100 * time.Millisecond

func newWorld(t *testing.T, a, b Leg) *world {
	w := &world{T: t, now: time.Unix(1, 0), sides: [2]*side{{leg: a}, {leg: b}}, due: map[time.Time][]func(){}}
	for i, s := range w.sides {
		s.other, s.leg.Established = w.sides[1-i], true
	}
	return w
}

func (w *world) unlucky() bool { return w.faults != nil && w.faults.IntN(6) == 0 }

func (w *world) later(do func()) {
	at := w.now.Add(step)
	if w.unlucky() {
		at = at.Add(time.Duration(w.faults.IntN(100)) * step)
	}
	w.due[at] = append(w.due[at], do)
}

func (w *world) run(d time.Duration) {
	for range d / step {
		w.now = w.now.Add(step)
		for _, do := range w.due[w.now] {
			do()
		}
		for _, s := range w.sides {
			w.observe(s)
			if !s.waitsSince.IsZero() && w.now.Sub(s.waitsSince) > OfferTimeout {
				w.Fatal("an offer has no response")
			}
		}
	}
}

func (w *world) observe(s *side) {
	w.handle(s, Observed{Own: s.leg, Party: "other", Peer: s.peer}, nil)
	if media := s.Media(s.leg); Outdated(s.told, media, s.peer) {
		s.told = media
		w.later(func() { s.other.peer = s.told })
	}
}

func (w *world) offerFax(s *side) {
	s.waitsSince = w.now
	w.handle(s, Offered{}, nil)
}

func (w *world) handle(s *side, event Event, reply func(Reply)) {
	switch e := s.Handle(w.now, event).(type) {
	case Respond:
		if s.waitsSince.IsZero() {
			w.Fatal("a response without an offer")
		}
		s.waitsSince, s.responses = time.Time{}, append(s.responses, e.Reply.Outcome)
		s.leg.Fax = s.leg.Fax || e.Reply.Outcome == Accepted
	case Return:
		reply(e.Reply)
	case Ask:
		back := func(r Reply) {
			if w.unlucky() {
				r.Outcome = Unavailable
			}
			if !w.unlucky() {
				w.later(func() { w.handle(s, Replied{e.ID, r}, nil) })
			}
		}
		if !w.unlucky() {
			w.later(func() { w.handle(s.other, Requested{}, back) })
		}
	case BeginFax:
		w.invite(s, s.refuses, reply, func() { s.leg.Fax = true })
	case EndFax:
		w.invite(s, s.keepsFax, nil, func() { s.leg.Fax = false })
	case Switch:
		w.invite(s, s.refuses, nil, func() { s.leg.Codecs, s.leg.Chosen = e.To.First().And(s.leg.Codecs), false })
	}
}

func (w *world) invite(s *side, refused bool, reply func(Reply), apply func()) {
	if s.inviting || !s.waitsSince.IsZero() {
		w.Fatal("two offers in one dialog")
	}
	s.inviting = true
	s.invites++
	w.later(func() {
		outcome := Refused
		if !refused {
			outcome = Accepted
			apply()
		}
		s.inviting = false
		w.handle(s, Finished{Reply{Outcome: outcome}}, reply)
		w.observe(s)
	})
}

func TestCodecsMeet(t *testing.T) {
	for name, c := range map[string]struct {
		a, b     Leg
		aRefuses bool
		want     string // each side's codec and re-INVITEs
	}{
		"equal":                     {a: Leg{Codecs: "PCMU G722"}, b: Leg{Codecs: "PCMU G722"}, want: "PCMU 0 PCMU 0"},
		"both laws":                 {a: Leg{Codecs: "PCMU PCMA"}, b: Leg{Codecs: "PCMA"}, want: "PCMU 0 PCMA 0"},
		"one can move":              {a: Leg{Codecs: "G722 PCMU"}, b: Leg{Codecs: "PCMA"}, want: "PCMU 1 PCMA 0"},
		"both can move":             {a: Leg{Codecs: "PCMU G722"}, b: Leg{Codecs: "G722 PCMU"}, want: "G722 1 G722 0"},
		"the first refuses":         {a: Leg{Codecs: "PCMU G722"}, b: Leg{Codecs: "G722 PCMU"}, aRefuses: true, want: "PCMU 1 PCMU 1"},
		"a third codec":             {a: Leg{Codecs: "G729 PCMU"}, b: Leg{Codecs: "G722 PCMU"}, want: "PCMU 1 PCMU 1"},
		"a worse third codec":       {a: Leg{Codecs: "opus/48000 PCMU"}, b: Leg{Codecs: "G722 PCMU"}, want: "opus/48000 0 G722 0"},
		"none in common":            {a: Leg{Codecs: "G722"}, b: Leg{Codecs: "PCMU"}, want: "G722 0 PCMU 0"},
		"a short wideband answer":   {a: Leg{Codecs: "G722", Partial: true}, b: Leg{Codecs: "PCMA"}, want: "PCMA 1 PCMA 0"},
		"a short compressed answer": {a: Leg{Codecs: "G729", Partial: true}, b: Leg{Codecs: "PCMA"}, want: "G729 0 PCMA 0"},
		"a fax adapter":             {a: Leg{Codecs: "G729"}, b: Leg{Codecs: "PCMA G729", Chosen: true}, want: "PCMA 1 PCMA 0"},
		"a fax adapter in vain":     {a: Leg{Codecs: "G729"}, b: Leg{Codecs: "PCMA G729", Chosen: true}, aRefuses: true, want: "G729 1 PCMA 0"},
		"in-band DTMF":              {a: Leg{Codecs: "PCMU G729", InBand: true}, b: Leg{Codecs: "G729"}, want: "PCMU 0 G729 0"},
		"on hold":                   {a: Leg{Codecs: "G722 PCMU", Held: true}, b: Leg{Codecs: "PCMU"}, want: "G722 0 PCMU 0"},
		"a browser":                 {a: Leg{Codecs: "G722 PCMU", Browser: true}, b: Leg{Codecs: "PCMU", Chosen: true}, want: "G722 0 PCMU 0"},
	} {
		w := newWorld(t, c.a, c.b)
		a, b := w.sides[0], w.sides[1]
		a.refuses = c.aRefuses
		w.run(time.Minute)
		if got := fmt.Sprintf("%s %d %s %d", a.leg.Codecs.First(), a.invites, b.leg.Codecs.First(), b.invites); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestInAConferenceOnlyAFaxChangesTheCodec(t *testing.T) {
	for peer, want := range map[roster.Media]Effect{{Codecs: "PCMU"}: nil, {Codecs: "PCMU", NeedsG711: true}: Switch{"PCMU PCMA"}} {
		var b Bridge
		seen, now := Observed{Own: Leg{Codecs: "G722 PCMU", Established: true}, Peer: peer, InConference: true}, time.Unix(1, 0)
		if got := cmp.Or(b.Handle(now, seen), b.Handle(now.Add(settleTime), seen)); got != want {
			t.Errorf("%+v: %v, want %v", peer, got, want)
		}
	}
}

func TestHairpinTakesThePartiesCodec(t *testing.T) {
	for beyond, want := range map[roster.Media]Effect{
		{Codecs: "PCMA G722"}: Switch{"PCMU"}, {Codecs: "G729 PCMU"}: Switch{linear}, {Mixed: true}: Switch{linear}, {}: nil,
	} {
		var b Bridge
		seen, now := Observed{Own: Leg{Codecs: "G722", Established: true}, Peer: roster.Media{Codecs: "PCMU"}, Beyond: &beyond}, time.Unix(1, 0)
		got := cmp.Or(b.Handle(now, seen), b.Handle(now.Add(settleTime), seen))
		if got != want {
			t.Errorf("%+v: %v, want %v", beyond, got, want)
		}
	}
}

func TestHairpinDoesNotReturnToACodecThatIsNotRelayed(t *testing.T) {
	var b Bridge
	party, now := roster.Media{Codecs: "G729"}, time.Unix(1, 0)
	seen := Observed{Own: Leg{Codecs: "G729", Established: true}, Peer: party, Beyond: &party, Recoded: true}
	b.Handle(now, seen)
	first := b.Handle(now.Add(settleTime), seen)
	b.Handle(now.Add(settleTime), Finished{Reply{Outcome: Accepted}})
	seen.Own.Codecs = linear
	second := b.Handle(now.Add(time.Minute), seen)
	if first != (Switch{linear}) || second != nil {
		t.Error(first, second)
	}
}

func TestFaxOffer(t *testing.T) {
	for name, c := range map[string]struct {
		callee func(*world, *side)
		want   Outcome
	}{
		"accepts":        {func(*world, *side) {}, Accepted},
		"refuses":        {func(_ *world, s *side) { s.refuses = true }, Refused},
		"offers too":     {(*world).offerFax, Glare},
		"holds":          {func(_ *world, s *side) { s.leg.Held = true }, Refused},
		"is never ready": {func(_ *world, s *side) { s.leg.Established = false }, Refused},
		"is ready late": {func(w *world, s *side) {
			s.leg.Established = false
			w.due[w.now.Add(time.Second)] = []func(){func() { s.leg.Established = true }}
		}, Accepted},
	} {
		w := newWorld(t, Leg{Codecs: "PCMU"}, Leg{Codecs: "PCMU"})
		a, b := w.sides[0], w.sides[1]
		w.run(time.Second)
		c.callee(w, b)
		w.observe(b)
		w.offerFax(a)
		w.run(time.Minute)
		if !slices.Equal(a.responses, []Outcome{c.want}) || a.leg.Fax != (c.want == Accepted) || b.leg.Fax != a.leg.Fax {
			t.Errorf("the other party %s: %v, want %s; T.38 is %v and %v", name, a.responses, c.want, a.leg.Fax, b.leg.Fax)
		}
	}
}

func TestAudioReturnsAtOnceAfterASecondOfferOfT38(t *testing.T) {
	for _, refused := range []bool{false, true} {
		for returning := range 2 {
			w := newWorld(t, Leg{Codecs: "PCMU", Fax: true}, Leg{Codecs: "PCMU", Fax: true})
			w.run(time.Second)
			w.sides[1].refuses = refused
			w.offerFax(w.sides[0])
			w.run(time.Second)
			w.sides[returning].leg.Fax = false
			w.run(time.Second)
			if w.sides[1-returning].leg.Fax {
				t.Errorf("offer refused: %v; side %d has returned to audio, and the other should have followed within 1 s", refused, returning)
			}
		}
	}
}

func TestAPartyThatKeepsT38GetsTheOtherBack(t *testing.T) {
	w := newWorld(t, Leg{Codecs: "PCMU", Fax: true}, Leg{Codecs: "PCMU", Fax: true})
	a, b := w.sides[0], w.sides[1]
	a.keepsFax = true
	for round, invites := range []int{1, 1, maxTries} {
		b.leg.Fax, b.invites, b.refuses = false, 0, invites == maxTries
		w.run(time.Minute)
		if b.leg.Fax == b.refuses || b.invites != invites {
			t.Errorf("round %d: T.38 is %v after %d re-INVITEs", round, b.leg.Fax, b.invites)
		}
	}
}

// Whatever the endpoints do and the network loses, each offer gets one response, and both legs come to rest with one kind of media.
func TestBothSidesComeToRest(t *testing.T) {
	all := []codecs{"PCMU", "PCMA", "G722", "G729", "opus/48000"}
	for seed := range uint64(200) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			some := func() codecs { return all[r.IntN(5)].And(all[r.IntN(5)]).And(all[r.IntN(5)]) }
			w := newWorld(t, Leg{Codecs: some()}, Leg{Codecs: some(), Partial: true})
			a, b := w.sides[0], w.sides[1]
			w.faults, a.refuses = r, r.IntN(4) == 0
			for range r.IntN(12) {
				w.run(time.Duration(r.IntN(2)*r.IntN(40)) * step)
				switch s := w.sides[r.IntN(2)]; {
				case !s.waitsSince.IsZero():
				case r.IntN(3) > 0:
					w.offerFax(s)
				case !s.inviting:
					s.leg.Codecs, s.leg.Chosen, s.leg.Fax = some(), true, false
				}
			}
			w.run(time.Minute)
			invites := a.invites + b.invites
			w.run(20 * time.Second)
			mustAgree := !a.refuses && !a.leg.Fax && (a.Media(a.leg).NeedsG711 || b.Media(b.leg).NeedsG711)
			if a.invites+b.invites != invites || a.leg.Fax != b.leg.Fax || mustAgree && family(a.leg.Codecs) != family(b.leg.Codecs) {
				t.Errorf("after %d re-INVITEs:\n%+v\n%+v", invites, a, b)
			}
		})
	}
}
