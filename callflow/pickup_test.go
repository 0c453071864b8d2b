package callflow

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func replacesHeader(callID, toTag, fromTag string) signaling.Header {
	return signaling.Header{Name: "Replaces", Value: callID + ";to-tag=" + toTag + ";from-tag=" + fromTag}
}

func (f *firm) changeUser(name string, edit func(*store.SIPUser)) {
	u, err := f.store.SIPUser(f.ctx, "test", name)
	f.must(err)
	edit(&u)
	f.must(f.store.PutSIPUser(f.ctx, u))
}

// One picker wins, and then has an ordinary call that costs what the user's answer would have.
func TestDirectedPickup(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.chargeIncoming()
	f.changeUser("bob", func(u *store.SIPUser) { u.Extension = "101" })
	caller, bob, ann := f.line(""), f.line("bob"), f.line("ann")
	ann.isRefused(404, "**bob")
	answered := caller.rings(bob)
	f.strangerLine().isRefused(404, "**bob")
	ann.isRefused(404, "**cat")
	ann.isRefused(404, "**nobody")
	f.must(f.store.PutGroup(f.ctx, store.Group{
		ID: store.NewGroupID(), CustomerID: f.room.CustomerID, AccountID: f.room.AccountID, Name: "sales",
		GroupSettings: store.GroupSettings{Kind: store.GroupRing, Strategy: store.RingAll, Members: []string{"bob"}}, CreatedAt: time.Now(),
	}))
	ann.isRefused(404, "**sales") // the call is bob's own

	cat := f.race("cat", "**101", 3)
	f.must(<-answered)
	caller.talksTo(cat)
	f.hasCalls("a", 2)
	if d := f.onBoard("a", "cat", 1)[0]; d.Remote != outsideCaller {
		t.Errorf("the picker's dialog: %+v", d)
	}
	cat.hold()
	caller.hearsMusic(cat.handset)
	cat.resume()
	f.moveCall(f.onBoard("a", "cat", 1)[0].Call, "c")
	caller.hearsAnew(cat.tone)
	cat.hangsUpOn(caller)
	f.paidOneIncomingCall()
}

// The picker learns who calls, and the ringing phone lists no missed call.
func TestPickupTellsThePhones(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	bob, cat := p.deskPhone("bob", ""), p.deskPhone("cat", "")
	defer p.callFromOutside(t, p.forwardTo("bob"))()
	bob.gets("INVITE", "")
	request := signaling.DialRequest{
		Target: "sip:**bob@" + cat.node(), From: signaling.Party{User: "cat"},
		Credentials: &signaling.Credentials{Username: "cat", Password: "secret"},
	}
	request.Offer = []byte(strings.Replace(string(cat.sdp), "RTP/AVP 0", "RTP/AVP 35", 1))
	if _, _, err := cat.sip.Dial(t.Context(), request, cat); !signaling.RefusesMedia(err) {
		t.Fatalf("a picker without a common codec gets %v", err)
	}
	request.Offer = cat.sdp
	dialog, _, err := cat.sip.Dial(t.Context(), request, cat)
	p.must(err)
	cat.gets("SIP/2.0 200", `P-Asserted-Identity: "Eve Smith" <sip:+4930111222@test>`)
	bob.gets("CANCEL", "Reason: SIP;cause=200")
	p.must(dialog.Hangup(t.Context(), signaling.Reason{}))
}

func TestGroupPickupTakesTheLongestRingingCall(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.addUser("dan", f.room.AccountID)
	first, second, bob, cat := f.line(""), f.line(""), f.line("bob"), f.line("cat")
	firstAnswered, secondAnswered := first.rings(bob), second.rings(cat)
	f.line("ann").isRefused(403, "*8")
	for user, group := range map[string]string{"ann": "sales", "bob": "Sales", "cat": "sales", "dan": "support"} {
		f.changeUser(user, func(u *store.SIPUser) { u.PickupGroup = group })
	}
	f.line("dan").isRefused(404, "*8")
	for _, answered := range []<-chan error{firstAnswered, secondAnswered} {
		f.must(<-f.line("ann").dial("*8"))
		f.must(<-answered)
	}
}

func TestPickupByReplaces(t *testing.T) {
	t.Parallel()
	for _, swapped := range []bool{false, true} {
		f := newFirm(t)
		caller, bob, cat := f.line("ann"), f.line("bob"), f.line("cat")
		answered := caller.rings(bob)
		f.eventually("the 180 has given the dialog its second tag", func() bool { return f.onBoard("a", "bob", 1)[0].LocalTag != "" })
		d, calling := f.onBoard("a", "bob", 1)[0], f.onBoard("a", "ann", 1)[0]
		if swapped {
			d.LocalTag, d.RemoteTag = d.RemoteTag, d.LocalTag
		}
		named := replacesHeader(d.SIPCallID, d.LocalTag, d.RemoteTag+";early-only")
		f.line("").isRefused(481, receptionNumber, named)
		f.strangerLine().isRefused(481, "bob", named)
		cat.isRefused(481, "bob", replacesHeader(d.SIPCallID, "other", "tags"))
		cat.isRefused(481, "bob", replacesHeader(d.SIPCallID, "", ""))
		cat.isRefused(481, "ann", replacesHeader(calling.SIPCallID, calling.LocalTag, calling.RemoteTag))
		f.changeOffice(func(o *store.Office) { o.Codes = map[store.Feature]string{store.FeaturePickup: ""} })
		cat.isRefused(403, "bob", named)
		f.changeOffice(func(o *store.Office) { o.Codes = nil })

		f.must(<-cat.dial("anything", named))
		f.must(<-answered)
		talking := f.onBoard("a", "cat", 1)[0]
		f.eventually("the board has the answer", func() bool { return f.onBoard("a", "cat", 1)[0].Answered })
		f.line("bob").isRefused(486, "cat", replacesHeader(talking.SIPCallID, talking.LocalTag, talking.RemoteTag))
		cat.hangsUpOn(caller)
	}
}

// These calls have a usage record of their own, which the picker takes over.
func TestPickupOfOtherCalls(t *testing.T) {
	t.Parallel()
	for name, ring := range map[string]func(f *firm, caller *firmLine) (then func()){
		"a transfer": func(f *firm, caller *firmLine) func() {
			bob := f.line("bob")
			caller.calls(bob)
			statuses := bob.refer("cat@example.com")
			return func() { bob.notified(statuses, 200) }
		},
		"a dial verb": func(f *firm, caller *firmLine) func() {
			f.scripted(store.Program{Script: `hooks: {/: [{verb: dial, target: [{type: user, name: cat}]}]}`})
			answered := caller.dial(scriptNumber)
			return func() { f.must(<-answered) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFirm(t)
			caller, cat, ann := f.line(""), f.line("cat"), f.line("ann")
			cat.expect()
			then := ring(f, caller)
			cat.awaitRing()
			f.must(<-ann.dial("**cat"))
			then()
			caller.talksTo(ann)
			ann.hangsUpOn(caller)
			var records []store.XDR
			f.eventually("both calls have their records", func() bool { records = f.xdrs(); return len(records) == 2 })
			if !slices.ContainsFunc(records, func(x store.XDR) bool { return x.Called == "cat" && x.Billed > 0 }) {
				t.Errorf("no answered call to the user: %+v", records)
			}
		})
	}
}
