package tenants

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
)

func TestRightsWithinACustomer(t *testing.T) {
	t.Parallel()
	run(t, map[string]func(*world){
		"old password": transferWithOldPassword, "stream of a removed token": streamOfRemovedToken, "mailbox PIN": streamOfMailbox,
		"carrier in a trace": carrierInTrace, "forwarded call": forwardedCall, "reused name": reuseName, "audit trail": auditUsers,
		"removed number": removeCallerID, "attended transfer": attendedTransfer,
	})
}

func transferWithOldPassword(w *world) {
	f, outsider := w.firm(), w.outsider()
	ann, target := f.user(), f.hotline()
	own, _ := ann.calls(outsider.name, outsider)
	w.send(f.token, "POST /sip-users/"+ann.name+"/password", "")
	err := own.Transfer(w.ctx, target)
	if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != 403 {
		w.Errorf("the transfer: %v", err)
	}
}

// stream starts an audio stream of the firm's inbound call. The channel has its text messages, and is closed at its end.
func (f *firm) stream(token string) <-chan string {
	texts := make(chan string, 100)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(texts)
		conn, _, _, err := ws.HTTPUpgrader{Protocol: func(string) bool { return true }}.Upgrade(r, w)
		if err != nil {
			return
		}
		defer conn.Close()
		for text, err := wsutil.ReadClientText(conn); err == nil; text, err = wsutil.ReadClientText(conn) {
			texts <- string(text)
		}
	}))
	f.Cleanup(server.Close)
	f.send(token, "POST /calls/"+f.liveCall(inbound).ID+"/streams", `{"url":"ws://%s/"}`, server.Listener.Addr())
	f.liveCall(func(c v1.LiveCall) bool { return c.Stream == server.Listener.Addr().String() })
	return texts
}

// drain returns the messages of a stream that must end.
func (w *world) drain(texts <-chan string) (all string) {
	for {
		select {
		case text, open := <-texts:
			all += text
			if !open {
				return all
			}
		case <-w.ctx.Done():
			w.Fatal("the stream goes on")
		}
	}
}

func streamOfRemovedToken(w *world) {
	f := w.firm()
	bob, token := f.user(), f.addToken(`"role":"account","account":%q`, f.account)
	_, far := w.outsider().calls(f.numberOf(bob.name), bob)
	texts := f.stream(token.Secret)
	w.send("", "DELETE /tokens/"+token.ID, "")
	w.drain(texts)
	w.must(far.AwaitTone(w.ctx, outsideTone, 200*time.Millisecond))
}

// One account's number leads to the mailbox of another account's user.
func streamOfMailbox(w *world) {
	f := w.firm()
	bob := f.userOf(f.addAccount())
	w.send("", "PATCH /sip-users/"+bob.name, `{"voiceMail":"on"}`)
	w.send(f.token, "PUT /sip-users/"+bob.name+"/mailbox/pin", `{"pin":"4747"}`)
	w.must(bob.line.Unregister(w.ctx))
	c := w.outsider().dial(f.numberOf(bob.name))
	texts := f.stream(f.addToken(`"role":"account","account":%q`, f.account).Secret)
	for _, keys := range []string{"*", "4747#"} {
		w.must(c.Press(keys))
		w.must(c.AwaitNoTone(w.ctx, phoneTone, 2*time.Second)) // the caller listens to the prompt
	}
	w.hangUp(c)
	if got := w.drain(texts); !strings.Contains(got, `"*"`) || strings.Contains(got, `"7"`) {
		w.Errorf("the stream must get the star, and not the PIN: %s", got)
	}
}

func carrierInTrace(w *world) {
	s, outsider := w.firm().spy(), w.outsider()
	near, _ := s.user().calls(outsider.name, outsider)
	s.crawl()
	w.hangUp(near)
	s.finish(outsider.carrier(), outsider.phone.Local().String(), "RTP to "+trustedHost)
}

// The forwarding user's account pays, and sees the call, whoever has called the user.
func forwardedCall(w *world) {
	f, mobile := w.firm(), w.outsider()
	payer := f.addAccount()
	bob := f.userOf(payer)
	f.forward(bob, mobile.name)
	near, _ := w.outsider().calls(f.numberOf(bob.name), mobile)
	for _, account := range []string{payer, f.account} {
		calls := list[v1.LiveCall](w, f.addToken(`"role":"account","account":%q`, account).Secret, "/live-calls")
		if slices.ContainsFunc(calls, func(c v1.LiveCall) bool { return c.Direction == "out" }) != (account == payer) {
			w.Errorf("the calls of an account (the payer: %v): %+v", account == payer, calls)
		}
	}
	w.hangUp(near)
	w.send(f.token, "POST /accounts/"+f.account+"/calls", `{"to":{"user":%q},"verbs":[{"verb":"pause","length":1}]}`, bob.name)
	w.ended(mobile.answer())
	f.pays(payer, "0.60")
	f.pays(f.account, "0")
}

// Bob is removed, and Ann gets his name.
func reuseName(w *world) {
	f, outsider := w.firm(), w.outsider()
	ann, bob := f.user(), f.user()
	anns, bobs, board := f.numberOf(ann.name), f.numberOf(bob.name), f.group(`"members":[%q],"fallback":"*99%[1]s"`, bob.name)
	link := func(to *party) made { return w.send("", "POST /customers/"+f.id+"/call-links", `{"to":%q}`, to.name) }
	annsLink, bobsLink := link(ann), link(bob)
	near, _ := bob.calls(outsider.name, outsider)
	w.hangUp(near)
	f.records()
	w.send("", "DELETE /sip-users/"+bob.name, "")
	w.send("", "PATCH /sip-users/"+ann.name, `{"username":%q,"password":%q}`, bob.name, password)
	for _, path := range []string{"/sip-users/" + bob.name + "/calls", "/groups/" + board, "/numbers/" + bobs} {
		if status, text := w.ask("", "GET "+path, ""); status != 200 || strings.Contains(text, outsider.name[1:]) || strings.Contains(text, bob.name) {
			w.Errorf("%s: %d %s", path, status, text)
		}
	}
	outsider.isRefused(bobs, 404)
	heir := f.register(bob.name)
	outsider.calls(anns, heir)
	w.during(func() error {
		c, err := heir.line.Ringing(w.ctx)
		if err != nil {
			return err
		}
		return c.Reject(w.ctx, 603)
	}, func() {
		if own, inherited := w.visit(annsLink), w.visit(bobsLink); own != 603 || inherited != 403 {
			w.Errorf("her link gets %d, and his %d", own, inherited)
		}
	})
}

func auditUsers(w *world) {
	f, mobile := w.firm(), w.outsider()
	ann, reseller := f.user(), f.addToken(`"role":"reseller","customers":[%q,%q]`, f.id, w.firm().id)
	w.send(reseller.Secret, "PATCH /sip-users/"+ann.name, `{"password":"chosen by the reseller"}`)
	w.send("", "PATCH /sip-users/"+ann.name, `{"password":%q}`, password)
	ann.dial("*72" + mobile.name)
	w.await("the trail has the changes", func() bool {
		_, text := w.ask(f.token, "GET /audit", "")
		return strings.Count(text, `"edit-sip-user"`) == 2 && strings.Contains(text, `"edit-forwarding"`)
	})
	if users := w.command("users", "list"); !strings.Contains(users, "always: "+mobile.name) {
		w.Error(users)
	}
}

func removeCallerID(w *world) {
	f, outsider := w.firm(), w.outsider()
	ann := f.user()
	number := f.numberOf(ann.name)
	w.send("", "PATCH /accounts/"+f.account, `{"calls":{"from":%q}}`, number)
	w.send("", "DELETE /numbers/"+number, "")
	if _, far := ann.calls(outsider.name, outsider); strings.Contains(far.Invite(), number[1:]) {
		w.Error(far.Invite())
	}
}

// Ann's records end with the transfer, so Bob and Cat need one of their own.
func attendedTransfer(w *world) {
	f := w.firm()
	ann, bob, cat := f.user(), f.user(), f.user()
	first, bobs := ann.calls(bob.name, bob)
	second, cats := ann.calls(cat.name, cat)
	w.must(first.TransferTo(w.ctx, second))
	w.ended(second)
	w.must(cats.AwaitTone(w.ctx, phoneTone, 4*time.Second))
	talked := time.Now().Add(-time.Second)
	w.hangUp(bobs)
	f.records()
	w.await("one record lasts until the hang-up", func() bool {
		return len(slices.DeleteFunc(f.records(), func(x v1.XDR) bool { return x.EndedAt.Before(talked) })) == 1
	})
}
