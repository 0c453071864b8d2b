package peermedia

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/peermedia/negotiation"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/session"
)

// maxReports bounds the changes that a leg publishes from one tick to the next, because each costs the other party a checkpoint.
const maxReports = 4

var mixed = roster.Media{Mixed: true}

// part is the member.Bridge and the leg.FaxPeer of a call.
type part struct {
	call.NopPart
	service *Service
	call    *call.Call
	view    atomic.Pointer[view]
	changed atomic.Bool

	// Owned by the call's turn.
	bridge  negotiation.Bridge
	respond chan<- negotiation.Reply // to the endpoint's offer
	faxes   bool
	told    roster.Media
	reports int
}

// view is what other goroutines know of a part.
type view struct {
	route       route
	peer        roster.Media
	hairpin     bool
	recoded     bool // a hairpin's audio is not relayed to this bridge's other party
	muted, held bool // by a command
}

var (
	_ member.Bridge = (*part)(nil)
	_ leg.FaxPeer   = (*part)(nil)
)

func (p *part) Handle(e call.Event) bool {
	switch e.(type) {
	case call.Tick:
		p.reports = 0
		p.review()
	case member.Joined, member.Changed, member.Reset, member.Left:
		p.changed.Store(true)
	}
	return false
}

func (p *part) Due() time.Time { return p.bridge.Due() }

func (p *part) Ready() func() {
	if p.changed.Swap(false) {
		return p.review
	}
	return nil
}

func (p *part) Renegotiated() {
	p.changed.Store(true)
	p.call.Wake()
}

func (p *part) Report() roster.Media {
	p.told = p.media(p.leg())
	return p.told
}

func (p *part) Codecs() string {
	if p.isHairpin() {
		return string(p.beyond().Codecs)
	}
	return string(p.leg().Codecs)
}

func (p *part) isHairpin() bool {
	_, is := call.Find[member.Hairpin](p.call)
	return is
}

// review shows the Bridge the state of both legs, and tells the other party of changes.
func (p *part) review() {
	c, m := p.call, member.Of(p.call)
	if !c.Active() || c.Leg.Live() == nil {
		p.view.Store(&view{})
		return
	}
	v, own := p.look(m), p.leg()
	media := p.media(own)
	seen := negotiation.Observed{Own: own, Party: v.route.to, Peer: v.peer, InConference: m.Policy().FromCall}
	if v.hairpin {
		other := partOf(hairpin.Other(c))
		seen.Beyond, seen.Recoded = new(media), v.recoded && other != nil && other.view.Load().recoded
	} else {
		c.Leg.Codecs().Pin(negotiation.Agree(media, v.peer))
	}
	if !v.hairpin || c.Outgoing() {
		p.handle(seen, nil)
	}
	if m.Joined() && m.Policy().PairsMedia() && negotiation.Outdated(p.told, media, v.peer) && p.reports < maxReports {
		p.reports++
		m.Identity.MediaChanged()
	}
	if own.Fax != p.faxes {
		p.faxChanged(own.Fax)
	}
	if own.Fax {
		m.StopRelaying() // a focus that mixes the caller would miss its RTP
	}
}

// look updates the view. The route outlasts a change of the focus, which datagrams do not need.
func (p *part) look(m *member.Member) view {
	before, party := *p.view.Load(), m.Identity.MediaPeer()
	v := before
	v.peer, v.hairpin, v.held = roster.Media{}, p.isHairpin(), m.Options.Held
	switch {
	case !m.Policy().PairsMedia() || !m.Joined() && !m.Joining(), party.Participant == "" && party.Leg.Media.Mixed:
		v.route, v.peer = route{}, mixed
	case m.Joined() && party.Participant != "":
		v.route, v.peer = route{m.Participant(), party.Participant, party.Node}, party.Leg.Media
		v.recoded = v.hairpin && party.Leg.Audio != session.RelayFormat(p.call.Leg.Media().Agreed())
		v.muted = m.State().Muted || m.State().MutedByModerator
	}
	if v != before {
		p.view.Store(new(v))
		if other := partOf(hairpin.Other(p.call)); other != nil {
			other.Renegotiated()
		}
	}
	return v
}

func (p *part) leg() negotiation.Leg {
	l := p.call.Leg
	d := l.Dialog()
	if l.Live() == nil || d == nil {
		return negotiation.Leg{}
	}
	codecs, agreed := l.Codecs().State(), l.Media().Agreed()
	return negotiation.Leg{
		Codecs: codecs.Codecs, Partial: codecs.Partial, Chosen: codecs.Chosen, Fax: l.Fax().Active(), T38: l.Fax().Theirs(),
		Established: p.call.Answered() && d.Confirmed(), Held: l.OnHold(), InBand: agreed.DTMF == 0, Browser: agreed.Profile.ICE,
	}
}

// media returns what the other party is to know.
func (p *part) media(own negotiation.Leg) roster.Media {
	if p.isHairpin() {
		return p.beyond()
	}
	return p.bridge.Media(own)
}

// beyond returns the media of the party at a hairpin's other end or, while that is unknown, the last that was known. At first that is
// the caller's at both ends: most callees agree, which then needs no second report.
func (p *part) beyond() roster.Media {
	last := cmp.Or(p.told, roster.Media{Codecs: hairpin.CallerCodecs(p.call)})
	switch c := hairpin.Other(p.call); {
	case c == nil:
		return last
	case partOf(c) == nil:
		return mixed
	default:
		return cmp.Or(partOf(c).view.Load().peer, last)
	}
}
