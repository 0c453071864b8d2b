package member

import (
	"cmp"
	"context"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Identity is how the two parties of a bridge know each other. Only the customer's own phones and SIP hosts are told whom they talk
// to: others must not learn a user's name, or the target of a forwarding.
type Identity struct {
	member     *Member
	represents *roster.Party                    // see Represent
	bridge     intern.Value[roster.BridgeState] // of the last participant state
	use        roster.Use
	video      string
	audio      audioKind // as the bridge knows it
	withheld   bool      // from before a failover; see withholds
}

// Own returns the identity with which the caller appears in a bridge, and with which calls are made on its behalf.
func (i *Identity) Own() store.CallerIdentity {
	own := i.member.call.Identity()
	if p := i.represents; p != nil {
		return p.Identity(own.Customer)
	}
	own.Withheld = own.Withheld || i.withholds()
	return own
}

// withholds reports whether a callee has asked for privacy in its answer.
func (i *Identity) withholds() bool {
	d := i.member.call.Leg.Dialog()
	return i.withheld || d != nil && d.PeerWithholds()
}

// Peer returns the other party. It is the zero value unless the caller is one of two in a bridge.
func (i *Identity) Peer() roster.Party { return i.bridge.Get().Peer }

// Represent makes one end of a hairpin appear as the party behind the other end.
func (i *Identity) Represent(p roster.Party) {
	i.represents = &p
	i.announce()
}

// SetUse says what the service behind a hairpin does with the conversation.
func (i *Identity) SetUse(use roster.Use) {
	i.use = use
	i.announce()
	i.member.call.Failover.Save()
}

// Use returns the last value of SetUse.
func (i *Identity) Use() roster.Use { return i.use }

// SetVideo sets roster.Leg.Video.
func (i *Identity) SetVideo(video string) {
	if video != i.video {
		i.video = video
		i.announce()
	}
}

// Confidential reports whether the call's audio and DTMF must reach the other party alone.
func (i *Identity) Confidential() bool {
	return i.use == roster.UseConfidential || i.Peer().Leg.Use == roster.UseConfidential
}

func (i *Identity) leg() roster.Leg {
	stay := i.member.call.Charge.Stay
	leg := roster.Leg{Unbilled: stay != nil && stay.Unpaid(), Use: i.use, Video: i.video}
	leg.Outage, leg.Silence, leg.OurFault = i.member.outage.report()
	i.audio = i.currentAudio()
	if i.audio != (audioKind{}) {
		leg.Audio, leg.Events = session.RelayFormat(i.member.call.Leg.Media().Agreed()), i.audio.events
	}
	leg.Media = i.reportMedia()
	if r, has := call.Find[RecordRequester](i.member.call); has {
		leg.Record = r.RecordRequest()
	}
	return leg
}

// audioKind changes whenever roster.Leg.Audio or Events does, and is cheaper to get.
type audioKind struct {
	kind   session.Kind
	events bool
}

func (i *Identity) currentAudio() (a audioKind) {
	if media := i.member.call.Leg.Media(); media != nil {
		a.kind, _, _ = media.Sharing()
		a.events = !media.InBand()
	}
	return a
}

// outdated reports whether the bridge has yet to learn of a negotiation.
func (i *Identity) outdated() bool {
	return i.MediaPeer().Leg.Audio != "" && i.member.Joined() && i.member.Policy().PairsMedia() && i.audio != i.currentAudio()
}

// announce tells the bridge of a change. A caller who has not joined yet brings it along.
func (i *Identity) announce() {
	if m := i.member; m.Joined() && m.Policy().PairsMedia() {
		p := roster.PartyOf(m.Participant(), m.call.Node.Place, i.Own())
		p.Leg = i.leg()
		m.Do(conference.Command{Verb: conference.Represent, Party: p})
	}
}

// meet takes the other party from a new participant state, and shows it to the endpoint.
func (i *Identity) meet(bridge intern.Value[roster.BridgeState]) {
	m, c, before, p := i.member, i.member.call, i.Peer(), bridge.Get().Peer
	if p.Participant != "" {
		m.outage.notePeerSilence(p.Leg.Silence)
	}
	i.bridge = bridge
	if p.User != before.User {
		c.Charge.TakenBy(p.User)
	}
	if p.Person() == before.Person() || p.Participant == "" || !i.isTold() {
		return
	}
	to, known := i.connected(p)
	switch {
	case !known:
	case m.Policy().AppControlled && c.Party.Shown == "": // the application has chosen what its parties see of each other
		c.Party.Shown = cmp.Or(to.Number, call.Anonymous)
	default:
		to.Show(c)
	}
}

func (i *Identity) isTold() bool {
	c := i.member.call
	ownUser := c.Party.User != "" && c.Party.Customer == i.member.room.CustomerID
	return (ownUser || c.Party.ByAddress) && !c.Peer().Internal && !c.Leg.HungUp()
}

// connected returns what a phone is shown of a party. A service, such as a mailbox, has nothing to show.
func (i *Identity) connected(p roster.Party) (_ call.Connected, known bool) {
	c, names := i.member.call, i.member.service.config.Directory
	to := call.Connected{Name: p.Name, Number: cmp.Or(store.LocalName(p.User), p.Number), Realm: names.Realm}
	digits, international := strings.CutPrefix(to.Number, "+")
	switch {
	case p.Withheld:
		return to, true
	case p.User != "" && p.Name == "":
		ctx, cancel := c.Node.StoreContext(context.Background())
		defer cancel()
		user, _ := names.User(ctx, p.User)
		to.Name = user.Name
	case international && strings.Trim(digits, "0123456789") != "":
		return to, false
	case strings.Contains(to.Number, ":"):
		uri, _ := signaling.ReadContact(to.Number) // one that cannot be read has no user
		to.Number = uri.User
	case p.User == "" && c.Party.User != "":
		ctx, cancel := c.Node.StoreContext(context.Background())
		defer cancel()
		to.Name = cmp.Or(names.ContactName(ctx, i.member.room.CustomerID, c.Node.Country.Read(to.Number)), to.Name)
	}
	return to, to.Number != ""
}

// Received reports whether the endpoint has answered somebody else's call. A user who could arrange to be called would otherwise gain
// the rights of a callee: by a transfer to itself, from a switchboard, or from a conference.
func (m *Member) Received() bool {
	c, first := m.call, m.room.Forward.Caller
	placed := first != nil && first.User != "" && first.User == c.Party.User
	return (c.Outgoing() || c.Party.ByAddress) && !placed && !c.Party.Ordered && !m.room.FromConference
}
