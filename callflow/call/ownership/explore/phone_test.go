package explore

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
)

type phoneKind string

const (
	strict    phoneKind = "strict"    // follows RFC 3261, and accepts any node
	behindNAT phoneKind = "NAT"       // strict, and only a1 reaches it
	unordered phoneKind = "unordered" // ignores the CSeq
	proxied   phoneKind = "proxied"   // strict, behind a proxy that answers each OPTIONS itself
	loyal     phoneKind = "loyal"     // strict, and refuses the re-INVITEs of the standby site after it has stored their CSeq
)

var phoneKinds = []phoneKind{strict, behindNAT, unordered, proxied, loyal}

func (k phoneKind) acceptsAnyProbe() bool { return k == unordered || k == proxied }

// transactionTime is how long a request is retransmitted.
const transactionTime = 32 * time.Second

// phone sends its RTP and its BYE to the leg whose re-INVITE it has accepted last.
type phone struct {
	*world
	kind     phoneKind
	target   *leg
	movedAt  time.Duration
	cseq     uint32
	requests []*request

	over    bool
	endedAt time.Duration
	sentBye bool
}

// request is a transaction of a node.
type request struct {
	from   *node
	leg    *leg // nil for one that outlasts its call
	method string
	cseq   uint32
	until  time.Duration
	done   func(ownership.Response) // may be nil

	run      int
	onItsWay bool // a copy is in the network, whatever becomes of its sender
	finished bool
	response ownership.Response
}

func (p *phone) send(r *request) *request {
	r.run = r.from.run
	r.onItsWay = p.hears(r.from) && !p.has(requestsLost)
	p.requests = append(p.requests, r)
	return r
}

// hears reports whether packets pass between a node's machine and the phone.
func (p *phone) hears(n *node) bool {
	return (p.kind != behindNAT || n == p.a1) && (n == p.b || !p.has(aLosesPhone))
}

func (p *phone) sendsRTP() bool { return !p.over && !p.has(muted|onHold) }

func (p *phone) advance() {
	if p.has(hungUp) && !p.over {
		p.over, p.endedAt, p.sentBye = true, p.now, true
	}
	if l := p.target; l != nil && p.hears(l.node) { // a stalled node finds both in its sockets
		l.rtpWaits = l.rtpWaits || p.sendsRTP()
		l.byeWaits = l.byeWaits || p.sentBye && p.now < p.endedAt+transactionTime && !p.has(responsesLost)
	}
	if len(p.requests) == 0 {
		return
	}
	if p.conditionAt(p.now-step)&requestsLate != 0 && !p.has(requestsLate) {
		slices.Reverse(p.requests) // the oldest one arrives last
	}
	for _, r := range p.requests {
		p.transact(r)
	}
	p.requests = slices.DeleteFunc(p.requests, func(r *request) bool { return r.finished && !r.onItsWay })
}

func (p *phone) transact(r *request) {
	r.finished = r.finished || r.run != r.from.run || r.leg != nil && r.leg != r.from.leg
	switch {
	case r.finished || !r.from.runs():
	case r.response != ownership.NoResponse && p.hears(r.from) && !p.has(responsesLost):
		r.finish(r.response)
	case p.now >= r.until:
		r.finish(ownership.NoResponse)
	case r.response == ownership.NoResponse:
		r.onItsWay = r.onItsWay || p.hears(r.from) && !p.has(requestsLost)
	}
	if r.onItsWay && !p.has(requestsLate) {
		r.onItsWay, r.response = false, p.respond(r)
		if p.log != nil {
			p.say("phone", fmt.Sprintf("%s %d from %s: %v", r.method, r.cseq, r.from.name, r.response))
		}
	}
}

func (r *request) finish(response ownership.Response) {
	r.finished = true
	if r.done != nil {
		r.done(response)
	}
}

func (p *phone) respond(r *request) ownership.Response {
	switch {
	case p.kind == proxied && r.method == "OPTIONS":
		return ownership.Accepted
	case p.over:
		return ownership.NoSuchCall
	case r.cseq <= p.cseq && p.kind != unordered:
		return ownership.Outranked
	case r.method == "INVITE" && p.kind == loyal && r.from == p.b:
		p.cseq = r.cseq
		return ownership.Refused
	case r.method == "INVITE":
		p.target, p.movedAt, p.changedAt = r.leg, p.now, p.now
	case r.method == "BYE":
		p.over, p.endedAt = true, p.now
	}
	p.cseq = r.cseq
	return ownership.Accepted
}
