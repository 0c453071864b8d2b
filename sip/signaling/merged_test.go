package signaling

import (
	"context"
	"strings"
	"testing"
)

// The caller's proxy tries again by a branch of its own: there is one call all the same.
func TestInviteByAnotherPath(t *testing.T) {
	t.Run("before the answer", func(t *testing.T) {
		h, answer := newAnswering(), make(chan struct{})
		e := serve(t, Config{}, handlerFunc(func(ctx context.Context, in *Invite) {
			<-answer
			h.ServeInvite(ctx, in)
		}))
		p := newPeer(t, address0(e, "udp"))
		p.cseq = 1
		p.send(p.request("INVITE", "z9hG4bKfirst", 1, testOffer))
		p.expect("INVITE", 100)
		p.send(p.request("INVITE", "z9hG4bKsecond", 1, testOffer))
		if m := p.expect("INVITE", 482); !strings.Contains(m.get("via"), "first") {
			t.Errorf("482 to %s", m.get("via"))
		}
		p.send(p.request("ACK", "z9hG4bKfirst", 1, ""))
		// The way that was given up is cancelled; the call is not.
		p.send(p.request("CANCEL", "z9hG4bKfirst", 1, ""))
		p.expect("CANCEL", 200)
		close(answer)
		ok := p.expect("INVITE", 200)
		if !strings.Contains(ok.get("via"), "second") {
			t.Errorf("200 to %s", ok.get("via"))
		}
		p.remote = tagOf(ok.get("to"))
		p.ack("")
		wait(t, h.dialogs, "the dialog")
		p.bye()
	})
	t.Run("after the answer", func(t *testing.T) {
		h := newAnswering()
		e := serve(t, Config{}, h)
		p := newPeer(t, address0(e, "udp"))
		p.ask("INVITE", testOffer)
		first := p.expect("INVITE", 200) // and is lost
		route := "<sip:proxy@" + p.wire.addr() + ";lr>"
		p.send(p.request("INVITE", "z9hG4bKsecond", p.cseq, testOffer, "Record-Route: "+route))
		second := p.expect("INVITE", 200)
		for !strings.Contains(second.get("via"), "second") {
			second = p.expect("INVITE", 200)
		}
		if second.get("to") != first.get("to") || string(second.body) != testAnswer {
			t.Errorf("the second 200 is of another call: %s", second.get("to"))
		}
		p.remote = tagOf(second.get("to"))
		p.ack("")
		d := wait(t, h.dialogs, "the dialog")
		if got := d.State().RouteSet; len(got) != 1 || got[0] != route {
			t.Errorf("the route set is %v", got)
		}
		// Now the caller has the call: what is still on its way asks for nothing.
		tag, answered := p.remote, map[string]bool{first.get("via"): true}
		p.remote = ""
		for _, burst := range []int{1, 1, 2, 8, 8, 8} {
			for range burst {
				p.send(p.request("INVITE", "", 1, testOffer))
			}
			for pending := burst; pending > 0; {
				m := p.next()
				via := m.get("via")
				if m.status < 200 || answered[via] || strings.Contains(via, "second") {
					continue
				}
				if answered[via], pending = true, pending-1; m.status != 482 {
					t.Fatalf("one of %d copies got %d", burst, m.status)
				}
			}
		}
		p.remote = tag
		if n := e.Stats().Dialogs; n != 1 {
			t.Errorf("there are %d dialogs", n)
		}
		p.bye()
	})
	t.Run("after the transaction", func(t *testing.T) {
		h := newAnswering()
		e := serve(t, Config{}, h)
		p := newPeer(t, address0(e, "udp"))
		p.call()
		wait(t, h.dialogs, "the dialog")
		e.servers.terminateAll()
		tag := p.remote
		p.remote = ""
		for _, branch := range []string{"z9hG4bKsecond", "z9hG4bKthird"} { // the third finds the rejection of the second
			p.send(p.request("INVITE", branch, 1, testOffer))
			p.expect("INVITE", 482)
			p.send(p.request("ACK", branch, 1, ""))
		}
		p.remote = tag
		p.bye()
		wait(t, h.ended, "the end")
		p.remote = ""
		p.send(p.request("INVITE", "z9hG4bKfourth", 1, testOffer))
		if again := tagOf(p.expect("INVITE", 200).get("to")); again == tag {
			t.Error("the INVITE after the call's end began no new call")
		}
	})
	t.Run("after a failover", func(t *testing.T) {
		for confirmed, want := range map[bool]int{true: 482, false: 200} { // without the answer, the caller needs a new call
			h := newAnswering()
			e := serve(t, Config{}, h)
			p := newPeer(t, address0(e, "udp"))
			p.call()
			d := wait(t, h.dialogs, "the dialog")
			d.Abandon()
			e.servers.terminateAll()
			restored, err := e.Restore(t.Context(), d.State(), Tentative{newRecorder()})
			if err == nil && confirmed {
				err = restored.Confirm()
			}
			if err != nil {
				t.Fatal(err)
			}
			p.remote = ""
			p.send(p.request("INVITE", "z9hG4bKsecond", 1, testOffer))
			res := p.expect("INVITE", want)
			restored.Abandon()
			if !confirmed {
				p.remote = tagOf(res.get("to"))
				p.ack("")
				p.bye()
			}
		}
	})
	t.Run("after a refusal", func(t *testing.T) {
		h, calls := newAnswering(), 0
		e := serve(t, Config{}, handlerFunc(func(ctx context.Context, in *Invite) {
			calls++
			if calls == 1 {
				_ = in.Reject(Rejection{Status: 503})
				return
			}
			h.ServeInvite(ctx, in)
		}))
		p := newPeer(t, address0(e, "udp"))
		p.ask("INVITE", testOffer)
		p.expect("INVITE", 503)
		p.send(p.request("INVITE", "z9hG4bKsecond", p.cseq, testOffer))
		p.remote = tagOf(p.expect("INVITE", 200).get("to"))
		p.ack("")
		wait(t, h.dialogs, "the dialog")
		p.bye()
	})
}
