package callflow

import (
	"testing"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// ownCall returns the adapter's call at node a.
func (a *adapter) ownCall() *call.Call {
	return a.findCall("a", func(c *call.Call) bool { return c.Leg.Dialog() != nil && c.Leg.Dialog().CallID() == a.dialog.CallID() })
}

// awaitMediaPeer waits until the party with which the adapter's call exchanges media is as wanted.
func (a *adapter) awaitMediaPeer(what string, is func(*member.Member, roster.Party) bool) {
	a.Helper()
	c := a.ownCall()
	a.eventually(what, func() (found bool) {
		a.must(c.InTurn(func() error {
			m := member.Of(c)
			found = m.Joined() && is(m, m.Identity.MediaPeer())
			return nil
		}))
		return found
	})
}

// promote turns the adapter's call into an ad-hoc conference.
func (a *adapter) promote() conference.Spec {
	a.Helper()
	a.awaitMediaPeer("the parties are connected", func(m *member.Member, _ roster.Party) bool { return m.State().Connected })
	c := a.ownCall()
	room := conference.Spec{AppControlled: true, Billed: true, Opener: c.Row.ID, Room: store.Room{
		ID: store.NewRoomID(), CustomerID: a.room.CustomerID, AccountID: a.room.AccountID, Name: "ad hoc", HomeSite: a.room.HomeSite,
		GuestRole: store.RoleSpeaker, EntrySound: store.SoundNone, ExitSound: store.SoundNone,
	}}
	a.must(c.InTurn(func() error { return member.Of(c).Transfer(conference.Transfer{Next: &room, Both: true}) }))
	return room
}

// thirdParty calls another adapter into a conference.
func (p *pair) thirdParty(room conference.Spec) *adapter {
	p.Helper()
	third := p.adapter()
	third.answers <- audioStream("0")
	p.phone.set(third.sip.Addrs()[0].Addr.String())
	_, err := p.nodes["a"].engine.Dialer.Invite(p.Context(), outbound.Invitation{Room: room, To: dialplan.Number(personNumber), By: "test"})
	p.must(err)
	within(p, third.answered, "the third party's ACK")
	return third
}

func TestT38PassesAfterAThirdPartyHasLeft(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	caller, callee := p.adapters(false, audioStream("0"), audioStream("0"))
	room := caller.promote()
	alone := func() {
		for _, a := range []*adapter{caller, callee} {
			a.awaitMediaPeer("the two are alone", func(m *member.Member, peer roster.Party) bool {
				return m.Policy().FromCall && peer.Participant != ""
			})
		}
	}
	alone()

	third := p.thirdParty(room)
	callee.awaitMediaPeer("the third party has joined", func(_ *member.Member, peer roster.Party) bool { return peer.Leg.Media.Mixed })
	callee.reinvite(t38Stream)(488)
	p.must(third.dialog.Hangup(t.Context(), signaling.Reason{}))
	alone()
	callee.beginsFax(caller)
	caller.faxesWith(callee)

	third = p.thirdParty(room)
	for _, a := range []*adapter{caller, callee} {
		a.isOffered("m=audio [1-9]", audioStream("0"))
	}
	for _, a := range []*adapter{third, caller, callee} {
		_ = a.dialog.Hangup(t.Context(), signaling.Reason{}) // the node may have released the last one
	}
	p.nothingLeft()
}
