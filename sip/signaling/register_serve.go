package signaling

import (
	"hash/maphash"
	"math/rand/v2"
	"net/netip"
	"time"
)

// QuickRegistrar is a Registrar that decides most requests without waiting. Those need neither a goroutine nor a transaction, so
// they cannot crowd out calls when all phones register at once.
type QuickRegistrar interface {
	// TryRegister runs on the goroutine of the socket. If it has not decided, ServeRegister gets the request.
	TryRegister(r *Register) (all []Registered, refused *Rejection, decided bool)
}

// registerServer answers REGISTER requests.
type registerServer struct {
	endpoint *Endpoint
	granted  responseCache
}

// try reports whether it has answered a REGISTER.
func (s *registerServer) try(req *request) bool {
	e := s.endpoint
	registrar, is := e.handler.(QuickRegistrar)
	if !is {
		return false
	}
	now := e.config.Clock.Now()
	key := maphash.Comparable(e.seed, struct {
		request uint64
		source  netip.AddrPort
	}{req.hash(e.seed), req.flow.remote()})
	if text := s.granted.find(key, now); text != nil {
		_ = req.flow.send(text) // the phone retransmits
		return true
	}
	t := &serverTx{request: req, endpoint: e, stranger: e.isStranger(req)}
	r, bad := readRegister(t)
	if bad != nil || e.draining.Load() {
		return false
	}
	all, refused, decided := registrar.TryRegister(r)
	if !decided {
		return false
	}
	s.answer(r, all, refused, func(status int, headers []Header) {
		text := e.responseText(req, status, headers)
		if status == 200 && req.flow.network() == "UDP" {
			s.granted.add(key, text, now)
		}
		e.stats.answered(req.method, status)
		e.noteResponse(t, status, isStale(headers))
		_ = req.flow.send(text) // the phone retransmits, or connects again
	})
	return true
}

// serve has the registrar decide, on a goroutine of its own.
func (s *registerServer) serve(t *serverTx) {
	e := s.endpoint
	registrar, is := e.handler.(Registrar)
	if !is {
		t.reject(405, "", allowHeader)
		return
	}
	r, bad := readRegister(t)
	if bad != nil {
		_ = t.respond(e.response(t.message, bad.status, bad.reason, e.statelessTag(t.message), bad.extra...)) // it asks again
		return
	}
	e.decide(t, func() {
		all, refused := registrar.ServeRegister(e.tasks.calls, r)
		if refused == nil {
			t.once = false // it has shown its password, and a copy would be challenged anew
		}
		s.answer(r, all, refused, func(status int, headers []Header) { t.reject(status, "", headers...) })
	})
}

func (s *registerServer) answer(r *Register, all []Registered, refused *Rejection, send func(status int, headers []Header)) {
	e := s.endpoint
	if refused != nil {
		rejection := *refused
		rejection.RetryAfter = jittered(rejection.RetryAfter)
		send(rejection.Status, rejection.headers())
		return
	}
	now := e.config.Clock.Now()
	for _, c := range r.Contacts {
		if e.transport.held.hold(r.Flow(), now.Add(min(c.Lasts, longestRegistration)), now) && c.Lasts > 0 {
			e.limiter.refund(r.Source().Addr(), now)
		}
	}
	send(200, r.answer(all))
	if r.Answered != nil {
		r.Answered()
	}
}

// jittered returns up to three times a Retry-After, so that phones which were refused together do not return together.
func jittered(d time.Duration) time.Duration { return d + rand.N(2*d+1) }
