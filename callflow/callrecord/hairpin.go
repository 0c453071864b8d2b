package callrecord

import (
	"cmp"
	"strings"
	"sync/atomic"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// end is the state that the two ends of a hairpin share.
type end struct {
	peer     atomic.Pointer[farParty] // nil until this end has met a party at this node
	outdated atomic.Bool              // the other end's peer has changed
}

// farParty is the other party of an end's bridge.
type farParty struct {
	request      roster.RecordRequest
	confidential bool
}

func (p *part) isHairpin() bool { return strings.EqualFold(p.call.Row.Transport, signaling.Internal) }

// describePeer keeps the last description while the bridge waits for a lost party, so that a failover does not split the recording.
func (p *part) describePeer(m *member.Member) {
	peer := m.Identity.Peer()
	if peer.Participant == "" && m.State().PeerLost {
		return
	}
	r := peer.Leg.Record
	r.Barred, r.Running = peer.Participant == "" || !peer.Leg.Recordable(), r.Running || m.State().Recording.On()
	p.tellOtherEnd(farParty{r, m.Identity.Confidential()})
}

func (p *part) tellOtherEnd(peer farParty) {
	if old := p.end.peer.Swap(&peer); old != nil && *old == peer {
		return
	}
	if c := hairpin.Other(p.call); c != nil {
		if other, found := call.Find[*part](c); found {
			other.end.outdated.Store(true)
			c.Wake()
		}
	}
}

// requestBeyond returns the request of a hairpin's end. It bars the recording until it knows where the hairpin leads.
func (p *part) requestBeyond() roster.RecordRequest {
	if r, known := p.readOtherEnd(); known && (p.state.RecordBeyond == nil || *p.state.RecordBeyond != r) {
		p.state.RecordBeyond = &r
	}
	return *cmp.Or(p.state.RecordBeyond, &barred)
}

func (p *part) readOtherEnd() (r roster.RecordRequest, known bool) {
	c := hairpin.Other(p.call)
	if c == nil || c.Live() == nil {
		return r, false
	}
	var peer *farParty
	if other, found := call.Find[*part](c); found {
		peer = other.end.peer.Load()
	}
	switch customer := c.Live().Customer; {
	case customer != "" && customer != member.Of(p.call).Room().CustomerID:
		return roster.RecordRequest{Barred: peer != nil && peer.confidential}, true
	case peer == nil:
		return r, false
	}
	r = peer.request
	r.Delegated = !p.call.Outgoing()
	return r, true
}
