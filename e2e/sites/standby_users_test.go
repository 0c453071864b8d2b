package sites

import (
	"context"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
)

// The trunk has accepted the takeover of its caller in a room, so its 481 is believed. The other hang-up is at a third site.
func TestStandbyPassesHangupsOn(t *testing.T) {
	testenv.Long(t)
	kinds := []endpointKind{standbyKinds[0], standbyKinds[2]}
	b := newStandbyBench(t, kinds, lab.Spec{}, []string{"--heartbeat", "1s"}, 2, 1, 1) // a call that stays behind ends at the last one
	tr := &trial{bench: b, began: time.Now()}
	tr.awaitRest()
	for _, e := range kinds {
		tr.place(e)
	}
	tr.awaitAudio(tr.calls)
	tr.awaitCopy(len(tr.calls))
	tr.killSite("alpha")
	killed, rooms, byCaller, byCallee := time.Now(), []*subject{tr.calls[0], tr.calls[2]}, tr.calls[1], tr.calls[3]
	byCaller.ended, byCallee.ended = killed, killed
	tr.abandon(participant{Call: byCallee.remote}, participant{Call: byCaller.near.(testPhone).Call})
	tr.each([]*subject{byCaller, byCallee}, 30*time.Second, func(ctx context.Context, s *subject) error { // a bridge waits for 45 s
		if s == byCallee {
			return s.near.released(ctx)
		}
		return s.endFar(ctx)
	})
	tr.took("their other parties are released", time.Since(killed))
	tr.awaitAudio(rooms)
	tr.restartSite("alpha")
	tr.hangUpAll(rooms)
	tr.checkBills()
	b.finish()
}

func TestStandbyContinuesSubscriptions(t *testing.T) {
	testenv.Long(t)
	b := newStandbyBench(t, standbyKinds[:1], lab.Spec{}, nil, 2, 2)
	tr, watched := &trial{bench: b}, b.colleagues["udp"]
	var lamps []*caller.Subscription
	for _, e := range []endpointKind{standbyKinds[0], standbyKinds[3]} {
		account := caller.Account{Server: b.process(victim).SIP(e.network), Reconnect: e.reconnects, User: b.addUser(), Password: password}
		account.Backups = append(account.Backups, b.process("beta-2").SIP(e.network))
		line, err := tr.ownPhone(e).Register(b.ctx, account)
		b.must(err)
		lamp, err := line.Subscribe(b.ctx, caller.DialogEvent, watched.Account().User)
		b.must(err)
		lamps = append(lamps, lamp)
	}
	show := func(light caller.Lamp) {
		t.Helper()
		ctx, cancel := context.WithTimeout(b.ctx, waitTimeout)
		defer cancel()
		var all errgroup.Group
		for _, lamp := range lamps {
			all.Go(func() error { return lamp.Await(ctx, light) })
		}
		b.must(all.Wait())
	}
	followACall := func() {
		t.Helper()
		c, err := watched.Call(b.ctx, standbyKinds[0].number(inRoom))
		b.must(err)
		show(caller.Lit)
		b.must(c.HangUp(b.ctx))
		show(caller.Dark)
	}
	tr.awaitRest()
	followACall()

	b.cutOff(12*time.Second, true, "beta", "db")
	tr.awaitRest()
	followACall()
	for _, n := range lamps[0].Notifications() {
		if n.Status == 200 && n.From != b.process(victim).SIP(endpoint.UDP) {
			t.Errorf("%v has taken a subscription from a site that reached its phone", n.From)
		}
	}

	b.awaitCopy(0)
	b.killSite("alpha")
	killed := time.Now()
	followACall()
	b.took("lamps work at the standby site", time.Since(killed))
	b.restartSite("alpha")
	for _, lamp := range lamps {
		b.must(lamp.Refresh(b.ctx))
	}
	followACall()
}
