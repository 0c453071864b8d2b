package tenants

import (
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// hasUsers checks the service and the user of each usage record, and that the ledger's reasons have no digit, and so no name either.
func (f *firm) hasUsers(want ...string) {
	f.Helper()
	var got []string
	for _, x := range f.records() {
		got = append(got, strings.TrimSpace(x.Service+" "+x.User))
	}
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		f.Errorf("the records are %q, want %q", got, want)
	}
	for _, e := range list[v1.LedgerEntry](f.world, f.token, "/accounts/"+f.account+"/entries") {
		if strings.ContainsAny(e.Reason, "0123456789") || e.XDRID != "" && e.Parties == "" {
			f.Errorf("ledger entry %+v", e)
		}
	}
}

// finishCall ends two calls once they are connected.
func (f *firm) finishCall(near, far *caller.Call) {
	f.await("two parties are joined", func() bool {
		calls := list[v1.LiveCall](f.world, f.token, "/live-calls")
		return len(slices.DeleteFunc(calls, func(c v1.LiveCall) bool { return c.ConferenceID == "" })) >= 2
	})
	f.hangUp(near)
	f.ended(far)
}

func joined(c v1.LiveCall) bool { return c.ConferenceID != "" }

// The golden files of TestWhatProgramsSeeOfTwoPartyCalls have more kinds of call.
func TestRecordsNameTheirUser(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	cases := map[string]func(*world){}
	for name, play := range recordUserCases {
		cases[name] = func(w *world) {
			f := w.firm()
			play(f, f.user(), w.outsider())
		}
	}
	run(t, cases)
}

var recordUserCases = map[string]func(f *firm, ann, outside *party){
	"forwarded twice": func(f *firm, ann, outside *party) {
		bob, mobile := f.user(), f.outsider()
		f.forward(ann, bob.name)
		f.forward(bob, mobile.name)
		f.finishCall(outside.calls(f.numberOf(ann.name), mobile))
		f.hasUsers("incoming "+ann.name, "outgoing "+bob.name)
	},
	"forwarded to another customer": func(f *firm, ann, outside *party) {
		other := f.world.firm()
		bob := other.user()
		number := f.number(`"forwarding":{"account":%q,"contact":"tel:%s"}`, f.account, other.numberOf(bob.name))
		f.finishCall(outside.calls(number, bob))
		f.hasUsers("incoming", "outgoing")
		other.hasUsers("incoming " + bob.name)
	},
	"ring group": func(f *firm, ann, outside *party) {
		f.finishCall(outside.calls(f.numberOf(f.group(`"members":[%q]`, ann.name)), ann))
		f.hasUsers("incoming " + ann.name)
	},
	"picked up": func(f *firm, ann, outside *party) {
		bob, number := f.user(), f.numberOf(ann.name)
		lamp, err := bob.line.Subscribe(f.ctx, caller.DialogEvent, ann.name)
		f.must(err)
		var near, far *caller.Call
		f.during(func() (err error) { near, err = outside.try(number); return err }, func() {
			f.must(lamp.Await(f.ctx, caller.Blinking))
			far = bob.dial("**" + ann.name)
		})
		f.finishCall(near, far)
		f.hasUsers("incoming " + ann.name)
	},
	"voice mail": func(f *firm, ann, outside *party) {
		f.send(f.token, "PATCH /sip-users/"+ann.name, `{"voiceMail":"on"}`)
		f.send(f.token, "PATCH /sip-users/"+ann.name+"/forwarding", `{"doNotDisturb":true}`)
		f.hangUp(outside.dial(f.numberOf(ann.name)))
		f.hasUsers("incoming " + ann.name)
	},
	"click to call": func(f *firm, ann, outside *party) {
		f.send(f.token, "POST /accounts/"+f.account+"/connections", `{"from":%q,"to":%q}`, ann.name, outside.name)
		f.finishCall(ann.answer(), outside.answer())
		f.hasUsers("outgoing "+ann.name, "outgoing "+ann.name)
	},
	"dialled by an application": func(f *firm, ann, outside *party) {
		f.finishCall(outside.calls(f.script(`{"verb":"dial","target":[{"type":"user","name":%q}]}`, ann.name), ann))
		f.hasUsers("incoming "+ann.name, "outgoing "+ann.name)
	},
	"a room's dial-out": func(f *firm, ann, outside *party) {
		room, number := f.room()
		f.send(f.token, "PATCH /rooms/"+room, `{"guestRole":"moderator"}`)
		anns := ann.dial(number)
		f.liveCall(joined)
		f.must(anns.Press("#1" + outside.name[1:] + "#"))
		f.hangUp(outside.answer())
		f.hangUp(anns)
		f.hasUsers("conferencing "+ann.name, "incoming "+ann.name, "outgoing "+ann.name)
	},
	"another customer's room": func(f *firm, ann, _ *party) {
		other := f.world.firm()
		_, number := other.room()
		anns := ann.dial(number)
		other.liveCall(joined)
		f.hangUp(anns)
		other.hasUsers("conferencing", "incoming")
	},
}
