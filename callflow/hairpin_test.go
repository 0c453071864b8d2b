package callflow

import (
	"context"
	"errors"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// hairpins is a site whose carrier must never ring.
type hairpins struct {
	*pair
	ctx context.Context
}

// frontNumber is forwarded to another number of ours.
const frontNumber = "5550770"

func newHairpins(p *pair) hairpins {
	ctx, cancel := context.WithTimeout(p.Context(), time.Minute)
	carrier := p.handset(7, 0)
	p.phone.set(carrier.sip.Addrs()[0].Addr.String())
	p.Cleanup(func() {
		cancel()
		if len(carrier.rang) > 0 {
			p.Error("the carrier was called")
		}
	})
	price := store.Price{PerMinute: money.MustParse("0.02"), First: time.Minute, Next: time.Minute}
	p.must(p.store.PutRate(ctx, store.Rate{TariffID: p.editAccount(store.AccountEdit{}).TariffID, Service: store.ServiceIncoming, Price: price}))
	return hairpins{p, ctx}
}

func (p hairpins) forward(number, contact string) {
	p.Helper()
	p.must(p.store.CreateAccessNumber(p.ctx, store.AccessNumber{
		ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationForward, CodeSpace: number, Language: "en",
		Forwarding: store.Forwarding{AccountID: p.room.AccountID, Contact: contact},
	}))
}

// meet returns a caller who has entered the room by way of frontNumber, and one who has dialled the room's number at node b.
func (p hairpins) meet() (forwarded, direct *handset) {
	p.Helper()
	p.forward(frontNumber, "tel:+"+testNumber)
	forwarded, direct = p.handset(0, 0), p.handset(1, 0)
	direct.call(p.ctx, 1, "b")
	direct.sendKeys(testCode + "#")
	p.must(forwarded.callAs(p.ctx, personNumber, frontNumber, forwarded))
	forwarded.sendKeys(testCode + "#")
	forwarded.hears(tone.Caller(1), true)
	direct.hears(tone.Caller(0), true)
	return forwarded, direct
}

// billed wants these usage records, each as its service and amount.
func (p hairpins) billed(want ...string) {
	p.Helper()
	p.nothingLeft()
	var got []string
	defer func() { p.Log("records:", got) }() // shown if the test fails
	p.eventually("each call has its record", func() bool {
		got = nil
		for _, x := range p.xdrs() {
			got = append(got, string(x.Service)+" "+store.TotalOf(x).String())
		}
		return slices.Equal(slices.Sorted(slices.Values(got)), want)
	})
}

// ends returns the records of the two calls of the only hairpin.
func (p hairpins) ends() (out, in store.Call) {
	p.Helper()
	p.eventually("both ends are recorded", func() bool {
		calls, _, err := p.store.SearchCalls(p.ctx, store.Scope{}, store.CallFilter{}, store.Page{})
		p.must(err)
		for _, c := range calls {
			if c.Transport == "internal" && c.Direction == call.Outbound {
				out = c
			} else if c.Transport == "internal" {
				in = c
			}
		}
		return out.ID != "" && in.ID != ""
	})
	return out, in
}

// refusal returns the status with which a call to a number ends.
func (p hairpins) refusal(number string) int {
	p.Helper()
	h := p.handset(0, 0)
	refused, is := errors.AsType[*signaling.StatusError](h.callAs(p.ctx, personNumber, number, h))
	if !is {
		p.Fatal("the call was not refused")
	}
	return refused.Status
}

// Audio, DTMF, hold and the hangup pass a hairpin, and both of its calls are charged.
func TestHairpinIntoARoom(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(testing.TB, money.Amount, ...nodeSetting) *pair{"mixed": newPair, "relayed": newOldPair} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newHairpins(start(t, 100*money.Unit))
			forwarded, direct := p.meet()
			out, in := p.ends()
			held := func() bool {
				return slices.ContainsFunc([]string{"a", "b"}, func(node string) bool {
					c := p.nodes[node].engine.Node.Calls.Get(in.ID)
					return c != nil && c.Live().Held
				})
			}
			forwarded.renegotiate(p.ctx, "PCMU", offeranswer.SendOnly)
			p.eventually("the room's participant holds", held)
			direct.hears(tone.Caller(0), false)
			forwarded.renegotiate(p.ctx, "PCMU", offeranswer.SendRecv)
			p.eventually("it has resumed", func() bool { return !held() })
			direct.hears(tone.Caller(0), true)

			forwarded.hangUp(p.ctx)
			direct.hangUp(p.ctx)
			p.billed("conferencing 0.03", "conferencing 0.03", "incoming 0.02", "incoming 0.02", "incoming 0.02", "outgoing 0.05")
			for _, text := range []string{"to call " + string(in.ID), "from call " + string(out.ID), "L16"} {
				p.eventually("a trace has "+text, func() bool { return p.traced(text) })
			}
		})
	}
}

// The second number is answered when its phone is, and that phone sees the real caller.
func TestHairpinToAForwardedNumber(t *testing.T) {
	t.Parallel()
	p := newHairpins(newPair(t, 100*money.Unit))
	caller, desk := p.handset(0, 0), p.handset(1, 0)
	p.forward(frontNumber, "tel:+"+accountNumber)
	p.forward(accountNumber, desk.uri("desk"))
	answered := make(chan error, 1)
	go func() { answered <- caller.callAs(p.ctx, personNumber, frontNumber, caller) }()
	<-desk.rang
	if len(answered) > 0 || desk.caller != personNumber {
		t.Errorf("answered: %v; the phone shows %q", len(answered) > 0, desk.caller)
	}
	desk.lift()
	p.must(<-answered)
	caller.hears(tone.Caller(1), true)
	desk.hears(tone.Caller(0), true)
	desk.hangUp(p.ctx)
	<-caller.ended
	p.billed("incoming 0.02", "incoming 0.02", "outgoing 0.05")
}

func TestHairpinIsCancelled(t *testing.T) {
	t.Parallel()
	p := newHairpins(newPair(t, 100*money.Unit))
	caller, desk := p.handset(0, 0), p.handset(1, 0)
	p.forward(frontNumber, "tel:+"+accountNumber)
	p.forward(accountNumber, desk.uri("desk"))
	ringing, cancel := context.WithCancel(p.ctx)
	result := caller.earlyCall(ringing, frontNumber)
	<-desk.rang
	cancel()
	<-result
	p.eventually("the phone has stopped ringing", func() bool { return desk.sip.Stats().Pending == 0 })
	p.billed("incoming 0.00", "incoming 0.00", "outgoing 0.00")
}

func TestHairpinPassesTheStatusOn(t *testing.T) {
	t.Parallel()
	p := newHairpins(newPair(t, 100*money.Unit))
	p.forward(frontNumber, "tel:+"+accountNumber)
	p.forward(accountNumber, "sip:desk@"+sipp.Answer(t, sipp.Answerer{Status: 486}).Address())
	if status := p.refusal(frontNumber); status != 486 {
		t.Errorf("the caller got %d", status)
	}
	p.billed("incoming 0.00", "incoming 0.00", "outgoing 0.00")
}

func TestHairpinLoopEnds(t *testing.T) {
	t.Parallel()
	p := newHairpins(newPair(t, 100*money.Unit))
	p.forward(frontNumber, "tel:+"+accountNumber)
	p.forward(accountNumber, "tel:+"+frontNumber)
	if status := p.refusal(frontNumber); status != 483 {
		t.Errorf("the caller got %d", status)
	}
	// 69 hops are halved seven times; the last inbound call is refused before it has a stay.
	p.billed(slices.Concat(slices.Repeat([]string{"incoming 0.00"}, 7), slices.Repeat([]string{"outgoing 0.00"}, 7))...)
}

// inviteInside makes node a call a destination for a two-party room, and returns the inbound end once that is answered.
func (p hairpins) inviteInside(to dialplan.Destination, caller store.CallerIdentity) *call.Call {
	p.Helper()
	room := outbound.TwoPartyRoom(p.editAccount(store.AccountEdit{}), "test", "here")
	_, err := p.nodes["a"].engine.Dialer.Invite(p.ctx, outbound.Invitation{Room: room, Origin: dialplan.FromTransfer, To: to, Caller: caller, By: "test"})
	p.must(err)
	_, in := p.ends()
	return p.nodes["a"].engine.Node.Calls.Get(in.ID)
}

func TestHairpinIdentity(t *testing.T) {
	t.Parallel()
	person := telephone.Country{}.Read(personNumber)
	diverted := []store.Diversion{{Number: "+" + frontNumber, Reason: "unconditional"}}
	byAccount := func(p hairpins) screening.Guesser { return screening.ByAccount(string(p.room.AccountID), person) }
	byNumber := func(hairpins) screening.Guesser { return screening.ByNumber(person) }
	byUser := func(hairpins) screening.Guesser { return screening.ByUser("test", "bob", netip.Addr{}) }
	for name, c := range map[string]struct {
		caller  store.CallerIdentity
		guesser func(hairpins) screening.Guesser
	}{
		"asserted": {store.CallerIdentity{Name: "Eve", Number: personNumber, Asserted: true, Diversions: diverted}, byNumber},
		"withheld": {store.CallerIdentity{Number: personNumber, Asserted: true, Withheld: true, Diversions: diverted}, byNumber},
		"claimed":  {store.CallerIdentity{Number: personNumber, Diversions: diverted}, byAccount},
		"user":     {store.CallerIdentity{Number: "bob", User: "bob"}, byUser},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newHairpins(newPair(t, 100*money.Unit))
			rules, err := p.store.ListCallRules(p.ctx)
			p.must(err)
			p.must(p.store.DeleteCallRule(p.ctx, rules[0].ID)) // a hairpin needs none
			in := p.inviteInside(dialplan.Any(string(p.room.ID)), c.caller)
			p.eventually("the call is in the room", func() bool { return in.Live().Room == p.room.ID })
			p.must(in.InTurn(func() error {
				if got := in.Identity(); !reflect.DeepEqual(got, c.caller) {
					t.Errorf("the caller is %+v", got)
				}
				if in.Party.Trusted || !reflect.DeepEqual(in.Party.Guesser, c.guesser(p)) {
					t.Errorf("%+v", in.Party)
				}
				return nil
			}))
			if from := in.Live().From; strings.Contains(from, c.caller.Number) == c.caller.Withheld {
				t.Errorf("others see %q", from)
			}
		})
	}
}

func TestHairpinToAnApplication(t *testing.T) {
	t.Parallel()
	p := newHairpins(newPair(t, 100*money.Unit))
	desk, caller := p.handset(1, 0), p.handset(0, 0)
	p.scripted(store.Program{Script: `hooks: {/: [{verb: dial, target: [{type: sip, sipUri: "` + desk.uri("desk") + `"}]}]}`,
		Trusted: []string{"127.0.0.1"}})
	p.forward(frontNumber, "tel:+"+scriptNumber)
	answered := make(chan error, 1)
	go func() { answered <- caller.callAs(p.ctx, personNumber, frontNumber, caller) }()
	<-desk.rang
	desk.lift()
	p.must(<-answered)
	caller.hears(tone.Caller(1), true)
	desk.hears(tone.Caller(0), true)
	caller.hangUp(p.ctx)
	<-desk.ended
	p.nothingLeft()
}

// The two calls of a hairpin find each other, wherever and in whichever order they fail over.
func TestHairpinFailsOver(t *testing.T) {
	t.Parallel()
	for name, inboundTo := range map[string]string{"together": "c", "apart": "b", "the inbound call is claimed": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newHairpins(newPair(t, 100*money.Unit))
			forwarded, direct := p.meet()
			out, in := p.ends()
			if inboundTo != "" {
				p.moveCall(in.ID, inboundTo)
			}
			p.moveCall(out.ID, "c")
			p.eventually("node c has both", func() bool { return p.nodes["c"].engine.Node.Outcomes.Totals().Moved == 2 })
			forwarded.hearsAnew(tone.Caller(1))
			direct.hearsAnew(tone.Caller(0))
			forwarded.sendKeys("*6")
			direct.hears(tone.Caller(0), false)
			forwarded.hangUp(p.ctx)
			direct.hangUp(p.ctx)
			p.nothingLeft()
			p.eventually("each call is paid once", func() bool { // a node that loses a call writes a record that is corrected later
				account := p.editAccount(store.AccountEdit{})
				return account.Balance == 100*money.Unit-money.MustParse("0.17") && account.Reserved == 0
			})
		})
	}
}

func callerOfHairpin(checkpoint []byte) store.CallID {
	var saved hairpin.Saved
	if cp, err := call.ReadCheckpoint(checkpoint); err != nil || cp.Decode(&saved) != nil {
		return ""
	}
	return saved.Caller
}

func TestHairpinFollowsItsCaller(t *testing.T) {
	t.Parallel()
	p := newHairpins(newPair(t, 100*money.Unit))
	forwarded, direct := p.meet()
	out, in := p.ends()
	old, next := p.nodes[out.Node.Node].engine, p.nodes["c"].engine
	p.eventually("the checkpoint names the caller", func() bool { return callerOfHairpin(p.states()[out.ID]) != "" })
	if !old.Keeps(out.ID, false) || !old.Keeps(in.ID, false) {
		t.Error("the caller's node would not take the hairpin back")
	}

	_, err := keeper{p.site, "c"}.Claim(p.ctx, next, out.ID, func([]byte) bool { return true })
	p.must(err)
	p.eventually("the new node keeps looking for the caller", func() bool {
		p.site.mu.Lock()
		defer p.site.mu.Unlock()
		return p.site.stateReads >= 3
	})
	if next.Node.Calls.Get(in.ID) != nil {
		t.Error("the hairpin has moved before its caller")
	}

	p.moveCall(callerOfHairpin(p.states()[out.ID]), "c")
	p.eventually("node c has all three", func() bool { return next.Node.Outcomes.Totals().Moved == 3 })
	forwarded.hearsAnew(tone.Caller(1))
	direct.hearsAnew(tone.Caller(0))
	forwarded.hangUp(p.ctx)
	direct.hangUp(p.ctx)
	p.nothingLeft()
}

// Another node has ended the inbound call. The outbound one, and the caller, end too.
func TestHairpinWithoutItsOtherEnd(t *testing.T) {
	t.Parallel()
	p := newHairpins(newPair(t, 100*money.Unit))
	forwarded, direct := p.meet()
	out, in := p.ends()
	keeper{keeping: p.site, node: in.Node.Node}.Release(in.ID)
	p.site.mu.Lock()
	p.site.owner[in.ID] = "other"
	p.site.mu.Unlock()
	p.nodes[in.Node.Node].engine.Lost(in.ID, false)
	p.moveCall(out.ID, "c")
	<-forwarded.ended
	direct.hangUp(p.ctx)
	p.nothingLeft()
}

// The outbound call has ended elsewhere. The inbound one leaves nothing behind, whether it stays or fails over.
func TestHairpinWithoutItsOutboundCall(t *testing.T) {
	t.Parallel()
	for name, failsOver := range map[string]bool{"it stays": false, "it fails over": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			impatient := nodeSetting{node: "c", apply: func(c *Config) { c.Cluster.Replication.Timeout = time.Second }}
			p := newHairpins(newPair(t, 100*money.Unit, impatient))
			forwarded, direct := p.meet()
			out, in := p.ends()
			keeper{keeping: p.site, node: out.Node.Node}.Release(out.ID)
			p.nodes[out.Node.Node].engine.Lost(out.ID, !failsOver)
			last := p.nodes[in.Node.Node]
			if failsOver {
				last = p.nodes["c"]
				p.moveCall(in.ID, "c")
			}
			p.eventually("the inbound call ends", func() bool { return last.engine.Node.Calls.Get(in.ID) == nil })
			forwarded.hangUp(p.ctx)
			direct.hangUp(p.ctx)
			p.eventually("no dialog is left", func() bool { return last.sip.Stats().Dialogs == 0 })
		})
	}
}

// moveCall lets a node take a call over from its owner. A hairpin moves without waiting for its caller.
func (p *pair) moveCall(id store.CallID, to string) {
	p.Helper()
	found, err := keeper{p.site, to}.Claim(p.Context(), p.nodes[to].engine, id, func(state []byte) bool {
		p.site.hidden = append(p.site.hidden, callerOfHairpin(state)) // Claim holds the lock
		return true
	})
	if !found || err != nil {
		p.Fatalf("call %s has no checkpoint: %v", id, err)
	}
}
