package callflow

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/pcap"
	"github.com/conclave-voice/conclave/testenv/sipp"
)

const hostNumber = "5550300"

// hosts creates a number whose callers enter the room directly, as moderators.
func (p *pair) hosts() {
	p.Helper()
	p.room.GuestRole = store.RoleModerator
	room, err := p.store.UpdateRoom(p.Context(), store.Scope{}, p.room)
	p.must(err)
	p.room = room
	p.must(p.store.CreateAccessNumber(p.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: hostNumber, Application: store.ApplicationConference,
		CodeSpace: "x", RoomID: room.ID, Language: "en"}))
}

// A phone subscribes to its conference, at whichever focus.
func TestConferenceIsWatched(t *testing.T) {
	t.Parallel()
	for _, node := range []string{"a", "b"} {
		t.Run("from "+node, func(t *testing.T) {
			p := newPair(t, 100*money.Unit)
			p.hosts()
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			watcher := sipp.Start(t, sipp.Caller{Target: p.nodes[node].sip.Addrs()[0].Addr.String(), Number: hostNumber,
				From: "5550199", Steps: []sipp.Step{
					sipp.Begin(pcap.New(pcap.PCMU).Silence(time.Minute)), // the second caller may take longer than the media timeout
					sipp.Wait(2 * time.Second),
					sipp.Watch(`state=.full. version=.1..*<display-text>room<.*<user-count>1<.*5550199.*<entry>moderator<`,
						`state=.partial. version=.2..*<user-count>2<.*>anonymous<`,
						`state=.partial. version=.3..*<user-count>1<.*state=.deleted.`)}})
			notified := func(n uint64) func() bool {
				return func() bool {
					return p.nodes[node].sip.Stats().Sent[signaling.Outcome{Method: "NOTIFY", Status: 200}] >= n
				}
			}
			p.eventually("the first notification", notified(1))
			sipp.Call(t, ctx, sipp.Caller{Target: p.nodes["b"].sip.Addrs()[0].Addr.String(), Number: hostNumber, From: "5550198", Headers: []string{"Privacy: id"},
				Steps: []sipp.Step{sipp.Wait(3 * time.Second)}})
			result, err := watcher.Wait(ctx)
			p.must(err)
			if result.Successful != 1 {
				t.Errorf("%+v\n%s", result.Reasons, result.Errors)
			}
			p.eventually("all has ended", func() bool { return p.in("b") == 0 })
			p.nothingLeft()
		})
	}
}

// A moderator's phone adds and removes participants by REFER.
func TestModeratorRefers(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	p.hosts()
	called := sipp.Answer(t, sipp.Answerer{Steps: []sipp.Step{sipp.Wait(time.Second), sipp.Info("1")}, End: sipp.AwaitBye})
	p.phone.set(called.Address())
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	result := sipp.Call(t, ctx, sipp.Caller{Target: p.nodes["a"].sip.Addrs()[0].Addr.String(), Number: hostNumber, Steps: []sipp.Step{sipp.Wait(2 * time.Second),
		sipp.Refer("sip:+12025550123@example.com"), sipp.Wait(time.Second),
		sipp.Watch(`<user-count>2<`), sipp.Refer("sip:+12025550123@example.com;method=BYE"), sipp.Wait(time.Second),
		sipp.Watch(`<user-count>1<`)}})
	if result.Successful != 1 {
		t.Errorf("%+v\n%s", result.Reasons, result.Errors)
	}
	p.nothingLeft()
}

// A SIP user of the room's account joins by the conference URI without a code, and subscribes to it out of dialog. For others the URI does
// not exist.
func TestConferenceURI(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.must(p.store.CreateCallRule(ctx, store.CallRule{ID: store.NewRuleID(), Position: 0, Transport: "tcp", Action: store.RuleDigest}))
	other := store.Account{ID: store.NewAccountID(), CustomerID: p.room.CustomerID, Name: "other", Currency: "USD", CreatedAt: time.Now().UTC()}
	tariff, err := p.store.TariffNamed(ctx, "t")
	p.must(err)
	other.TariffID = tariff.ID
	p.must(p.store.CreateAccount(ctx, other, "test"))
	for name, account := range map[string]store.AccountID{"alice": p.room.AccountID, "mallory": other.ID} {
		u := store.SIPUser{Username: name, Realm: "test", AccountID: account}
		u.HA1MD5, u.HA1SHA256 = screening.HA1(name, "test", "secret")
		p.must(p.store.PutSIPUser(ctx, u))
	}
	call := func(who string) sipp.Caller {
		return sipp.Caller{Target: p.nodes["a"].sip.Addrs()[1].Addr.String(), TCP: true, Number: string(p.room.ID), From: who, Username: who, Password: "secret"}
	}
	visitor := call("alice")
	visitor.Target, visitor.TCP = p.nodes["a"].sip.Addrs()[0].Addr.String(), false
	visitor.Visits = []string{`state=.full. version=.1..*<user-count>1<.*alice`}
	stranger := call("mallory")
	stranger.Expect = 404
	member := call("alice")
	member.End = sipp.AwaitBye
	in := sipp.Start(t, member)
	p.has("b", "in", anyhow)
	for name, c := range map[string]sipp.Caller{"stranger": stranger, "visitor": visitor} {
		if result := sipp.Call(t, ctx, c); result.Successful != 1 {
			t.Errorf("%s: %+v\n%s", name, result.Reasons, result.Errors)
		}
	}
	p.must(p.nodes["b"].host.Conferences()[0].Do(conference.Command{Verb: conference.End, By: conference.By{API: "test"}}))
	_, err = in.Wait(ctx)
	p.must(err)
	p.eventually("it has a record", func() bool { return len(p.xdrs()) == 1 })
	if x := p.xdrs()[0]; x.Called != "room room" || x.Amount == 0 {
		t.Errorf("%+v", x)
	}
	p.nothingLeft()
}
