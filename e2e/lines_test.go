package e2e

import (
	"encoding/json"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// lineDesk commands the calls of a reception through one node. Only bob's phone can be answered remotely.
type lineDesk struct {
	reception
	api, entry *node.Node // take the commands, and the outside calls
	bob, cat   *caller.Line
}

func newLineDesk(r reception, api, entry, bobs, cats *node.Node) lineDesk {
	command(r.T, r.ctx, api, "users", "edit", "bob", "--calls-out=false")
	bob, err := r.phone().Register(r.ctx, caller.Account{
		Server: netip.MustParseAddrPort(bobs.SIP()), User: "bob", Password: userPassword, Tone: parkTones["bob"], Talks: true,
	})
	must(r.T, err)
	d := lineDesk{r, api, entry, bob, r.register("cat", cats)}
	for _, n := range []*node.Node{entry, bobs, cats} {
		hasPhones(r.T, r.ctx, n, "bob", 1)
		hasPhones(r.T, r.ctx, n, "cat", 1)
	}
	return d
}

// line waits until a user has one call, which is in a state and has another party.
func (d lineDesk) line(user, state string) v1.LiveCall {
	d.Helper()
	return await(d.T, d.ctx, "the call of "+user+" is "+state, func() ([]v1.LiveCall, bool) {
		list, err := client.Get[v1.Live[v1.LiveCall]](d.ctx, apiOf(d.T, d.api), "/live-calls", url.Values{"user": {user}})
		must(d.T, err)
		return list.Items, len(list.Items) == 1 && slices.ContainsFunc(list.Items, func(c v1.LiveCall) bool {
			return c.User == user && c.State == state && c.OtherCallID != "" && (state == "ringing" || c.ConferenceID != "")
		})
	})[0]
}

func (d lineDesk) do(call, name, key, body string) v1.Commanded {
	d.Helper()
	return mustPost(d.T, d.ctx, d.api, "/calls/"+call+"/"+name, key, body)
}

func (d lineDesk) refused(call, name, body string, status int, why string) {
	d.Helper()
	if got, answer := postAPI(d.T, d.ctx, d.api, "/calls/"+call+"/"+name, "", body); got != status || !strings.Contains(answer, why) {
		d.Errorf("%s %s: %d %s; want %d and %q", name, body, got, answer, status, why)
	}
}

func (d lineDesk) ends(c *caller.Call) {
	d.Helper()
	select {
	case <-c.Done():
	case <-d.ctx.Done():
		d.Fatal("the call has not ended")
	}
}

func (d lineDesk) rings(l *caller.Line) *caller.Call {
	d.Helper()
	c, err := l.Ringing(d.ctx)
	must(d.T, err)
	return c
}

// answersForBob returns an outside call that bob talks to, his phone's call, and the view of that.
func (d lineDesk) answersForBob() (outside, bobs *caller.Call, line v1.LiveCall) {
	d.Helper()
	bobs, answered := d.ring(d.entry, d.bob)
	d.do(d.line("bob", "ringing").ID, "answer", "", "")
	outside = answered()
	d.hears(outside, "bob")
	return outside, bobs, d.line("bob", "active")
}

func (d lineDesk) answersHoldsAndParks() {
	outside, bobs, line := d.answersForBob()
	d.do(line.OtherCallID, "hold", "", `{"on":true}`)
	d.hears(outside, "music")
	d.do(line.OtherCallID, "hold", "", `{"on":false}`)
	d.hears(bobs, "outside")
	must(d.T, bobs.Hold(d.ctx))
	d.line("bob", "holding")
	must(d.T, bobs.Resume(d.ctx))
	d.refused(line.OtherCallID, "deflect", `{"user":"cat"}`, http.StatusConflict, "transfer it instead")
	d.refused(line.ID, "park", `{}`, http.StatusConflict, "other party")
	for range 2 {
		if slot := d.do(line.OtherCallID, "park", "park it", `{}`).Slot; slot != 1 {
			d.Fatalf("parked in slot %d", slot)
		}
	}
	d.ends(bobs)
	d.hears(outside, "music")

	second, bobs, next := d.answersForBob()
	d.refused(next.OtherCallID, "park", `{"slot":1}`, http.StatusConflict, "slot 1 is occupied")
	if slot := d.do(next.OtherCallID, "park", "", `{}`).Slot; slot != 2 {
		d.Fatalf("the second call is parked in slot %d", slot)
	}
	d.ends(bobs)
	cats, err := d.cat.Call(d.ctx, "*702")
	must(d.T, err)
	d.hears(second, "cat")
	d.do(d.line("cat", "active").ID, "end", "", "")
	d.ends(cats)
	d.ends(second)

	live(d.T, d.ctx, d.api, "the slot names the parked call", func(calls []v1.LiveCall) bool {
		return slices.ContainsFunc(calls, func(c v1.LiveCall) bool {
			return c.State == "parked" && c.Slot == 1 && c.OtherCallID == line.OtherCallID && c.Remote == line.Remote
		})
	})
	d.do(line.OtherCallID, "transfer", "", `{"user":"cat"}`)
	must(d.T, d.rings(d.cat).Answer(d.ctx))
	d.hears(outside, "cat")
	must(d.T, outside.HangUp(d.ctx))
	noCalls(d.T, d.ctx, d.api)
}

func (d lineDesk) deflectsAndTransfers() {
	bobs, answered := d.ring(d.entry, d.bob)
	line := d.line("bob", "ringing")
	d.refused(line.ID, "deflect", `{"user":"nobody"}`, http.StatusUnprocessableEntity, "no such user")
	d.refused(line.ID, "deflect", `{"user":"bob"}`, http.StatusConflict, "")
	d.refused(line.ID, "deflect", `{"number":"+43 1 2345678"}`, http.StatusConflict, "--calls-out")
	for range 2 {
		d.do(line.ID, "deflect", "deflect it", `{"user":"cat"}`)
	}
	d.ends(bobs)
	cats := d.rings(d.cat)
	line = d.line("cat", "ringing")
	d.refused(line.ID, "answer", "", http.StatusConflict, "Allow-Events: talk")
	must(d.T, cats.Answer(d.ctx))
	outside := answered()
	d.hears(outside, "cat")

	line = d.line("cat", "active")
	d.refused(line.OtherCallID, "transfer", `{"user":"nobody"}`, http.StatusUnprocessableEntity, "no such user")
	d.do(line.OtherCallID, "transfer", "", `{"user":"bob"}`)
	d.ends(cats)
	must(d.T, d.rings(d.bob).Reject(d.ctx, 486))
	cats = d.rings(d.cat) // is called back
	must(d.T, cats.Answer(d.ctx))
	d.hears(cats, "outside")
	d.do(d.line("cat", "active").OtherCallID, "transfer", "", `{"user":"bob"}`)
	bobs = d.rings(d.bob)
	d.do(d.line("bob", "ringing").ID, "answer", "", "")
	d.hears(outside, "bob")
	d.do(d.line("bob", "active").OtherCallID, "end", "", "")
	d.ends(outside)
	d.ends(bobs)
	noCalls(d.T, d.ctx, d.api)
}

// A colleague's call to a group is deflected by the caller's call, and the next one is rejected.
func (d lineDesk) deflectsAGroupAndRejects(account string) {
	command(d.T, d.ctx, d.api, "groups", "add", "desk", "--account", account, "--extension", "200", "--members", "bob")
	addUser(d.T, d.ctx, d.api, "dan", account)
	dan := await(d.T, d.ctx, "dan registers", func() (*caller.Line, bool) {
		l, err := d.phone().Register(d.ctx, caller.Account{
			Server: netip.MustParseAddrPort(d.entry.SIP()), User: "dan", Password: userPassword, Tone: parkTones["outside"],
		})
		return l, err == nil
	})
	result := make(chan error, 1)
	dial := func() { _, err := dan.Call(d.ctx, "200"); result <- err }
	go dial()
	bobs := d.rings(d.bob)
	d.do(d.line("dan", "calling").ID, "deflect", "", `{"user":"cat"}`)
	d.ends(bobs)
	cats := d.rings(d.cat)
	must(d.T, cats.Answer(d.ctx))
	must(d.T, <-result)
	d.hears(cats, "outside")
	must(d.T, cats.HangUp(d.ctx))
	noCalls(d.T, d.ctx, d.api)

	go dial()
	bobs = d.rings(d.bob)
	d.do(d.line("bob", "ringing").ID, "end", "", "")
	d.ends(bobs)
	if <-result == nil {
		d.Error("the rejected call is answered")
	}
	noCalls(d.T, d.ctx, d.api)
}

// A transfer to a colleague who does not take it ends in that colleague's mailbox.
func (d lineDesk) transfersToAMailbox() {
	command(d.T, d.ctx, d.api, "office", "set", "Acme", "--voice-mail")
	outside, bobs, line := d.answersForBob()
	d.do(line.OtherCallID, "transfer", "", `{"user":"cat"}`)
	d.ends(bobs)
	must(d.T, d.rings(d.cat).Reject(d.ctx, 486))
	live(d.T, d.ctx, d.api, "the mailbox has answered", func(calls []v1.LiveCall) bool {
		return len(calls) == 3 && slices.ContainsFunc(calls, func(c v1.LiveCall) bool {
			return c.OtherCallID == line.OtherCallID && c.State == "active" && c.User == "" && strings.Contains(c.To, "cat")
		})
	})
	must(d.T, outside.HangUp(d.ctx))
	noCalls(d.T, d.ctx, d.api)
}

// The account that pays for a call does not own the phone that rings.
func (d lineDesk) refusesAnotherAccount() {
	command(d.T, d.ctx, d.api, "accounts", "add", "branch", "--customer", "Acme", "--tariff", "Standard", "--balance", "1.00")
	var token struct{ Secret string }
	must(d.T, d.api.Read(d.ctx, &token, "tokens", "add", "branch", "--role", "account", "--account", "branch"))
	branch, err := client.New(d.api.API(), token.Secret)
	must(d.T, err)
	var made v1.Commanded
	call := v1.NewCall{To: v1.Target{User: "bob"}, Script: v1.Script{Verbs: []json.RawMessage{[]byte(`{"verb":"hangup"}`)}}}
	must(d.T, client.Send(d.ctx, branch, http.MethodPost, "/accounts/branch/calls", call, &made))
	bobs := d.rings(d.bob)
	for name, body := range map[string]any{"answer": nil, "deflect": v1.Target{User: "cat"}} {
		err := client.Send(d.ctx, branch, http.MethodPost, client.Path("calls", made.CallID, name), body, nil)
		if err == nil || !strings.Contains(err.Error(), "another account") {
			d.Errorf("%s: %v", name, err)
		}
	}
	must(d.T, client.Send(d.ctx, branch, http.MethodPost, client.Path("calls", made.CallID, "end"), nil, nil))
	d.ends(bobs)
}

func TestDeskPhonesAreCommanded(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	d := newLineDesk(newReception(t, ctx, n, "conf1234"), n, n, n, n)
	d.answersHoldsAndParks()
	d.charged(n, 2)
}

func TestDeskPhonesAreDeflectedAndTransferred(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	d := newLineDesk(newReception(t, ctx, n, "conf1234"), n, n, n, n)
	d.deflectsAndTransfers()
	d.charged(n, 1)
	d.deflectsAGroupAndRejects("conf1234")
	d.refusesAnotherAccount()
	d.transfersToAMailbox()
}

// The commands, the caller and each phone have a node of their own.
func TestDeskPhonesAreCommandedFromAnyNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	d := newLineDesk(newReception(t, ctx, c.nodes["a1"], "acme-1"), c.nodes["b1"], c.nodes["a1"], c.nodes["a2"], c.nodes["a3"])
	d.answersHoldsAndParks()
	d.deflectsAndTransfers()
	d.charged(d.api, 3)
	d.deflectsAGroupAndRejects("acme-1")
	c.balanced()
}

func TestBaresipIsCommandedByTheCLI(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	furnishReception(t, ctx, n, "conf1234")
	command(t, ctx, n, "numbers", "add", "+49 30 5550199", "--forward", "sip:nobody@127.0.0.1:"+silentPort(t), "--account", "conf1234")
	outside := phone(t, 0, baresip.Options{})
	bob, cat := deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{}), deskPhone(t, ctx, 2, "cat", n.SIP(), baresip.Options{Answers: true})
	lineOf := func(user string) v1.LiveCall {
		return await(t, ctx, "the call of "+user, func() (calls []v1.LiveCall, _ bool) {
			must(t, n.Read(ctx, &calls, "calls", "line", user))
			return calls, len(calls) == 1 && calls[0].OtherCallID != ""
		})[0]
	}

	must(t, outside.Dial(ctx, receptionNumber, n.SIP()))
	rings(t, ctx, bob)
	ringing := lineOf("bob")
	if out, err := n.Command(ctx, "calls", "answer", ringing.ID); err == nil || !strings.Contains(out+err.Error(), "answer at the phone") {
		t.Errorf("calls answer: %s %v", out, err)
	}
	if lineOf("bob").Answerable {
		t.Error("the switchboard would offer to answer this phone")
	}
	command(t, ctx, n, "calls", "deflect", ringing.ID, "cat")
	_, err := bob.Closed(ctx)
	must(t, err)
	hearEachOther(t, ctx, outside, 0, cat, 2)
	var parked v1.Commanded
	must(t, n.Read(ctx, &parked, "calls", "park", lineOf("cat").OtherCallID, "--slot", "7"))
	if parked.Slot != 7 {
		t.Errorf("calls park: %+v", parked)
	}
	must(t, bob.Call(ctx, "*707", n.SIP()))
	hearEachOther(t, ctx, outside, 0, bob, 1)
	command(t, ctx, n, "calls", "end", lineOf("bob").ID)
	noCalls(t, ctx, n)

	// A call that rings at no user's phone.
	second := phone(t, 3, baresip.Options{})
	must(t, second.Dial(ctx, "+49305550199", n.SIP()))
	calls := live(t, ctx, n, "the forwarding rings", func(calls []v1.LiveCall) bool { return len(calls) == 2 })
	command(t, ctx, n, "calls", "deflect", calls[slices.IndexFunc(calls, func(c v1.LiveCall) bool { return c.State == "calling" })].ID, "cat")
	hearEachOther(t, ctx, second, 3, cat, 2)
}

// silentPort returns a UDP port of the loopback address that takes requests, and never responds.
func silentPort(t *testing.T) string {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	_, port, _ := net.SplitHostPort(conn.LocalAddr().String())
	return port
}
