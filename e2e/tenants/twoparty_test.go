package tenants

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// Programs rely on what the API shows of a two-party call, however the node connects its parties.
func TestWhatProgramsSeeOfTwoPartyCalls(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	kinds := map[string]func(*golden){
		"forwarded-number": func(g *golden) {
			mobile := g.outside("mobile")
			number := g.number(`"forwarding":{"account":%q,"contact":"sip:pbx@%s"}`, g.account, mobile.phone.Local())
			g.talk(g.outside("caller").calls(g.alias(number, "number"), mobile))
		},
		"phone-to-phone": func(g *golden) {
			bob := g.desk("bob")
			g.talk(g.desk("ann").calls(bob.name, bob))
		},
		"phone-to-carrier": func(g *golden) {
			mobile := g.outside("mobile")
			near, far := g.desk("ann").calls(mobile.name, mobile)
			g.talk(far, near)
		},
		"between-customers": func(g *golden) {
			other := g.watch("other")
			bob := other.user()
			g.talk(g.desk("ann").calls(g.alias(other.numberOf(g.alias(bob.name, "bob")), "number"), bob))
		},
		"connection": func(g *golden) {
			first, second := g.outside("first"), g.outside("second")
			g.send(g.token, "POST /accounts/"+g.account+"/connections", `{"from":%q,"to":%q}`, first.name, second.name)
			g.talk(first.answer(), second.answer())
		},
		"blind-transfer": func(g *golden) {
			outside, anns, _ := g.callsAnn()
			mobile := g.outside("mobile")
			g.talk(outside, g.transfers(anns, mobile.name, mobile))
		},
		"attended-transfer": func(g *golden) {
			outside, anns, ann := g.callsAnn()
			bob := g.desk("bob")
			g.must(anns.Hold(g.ctx))
			consultation, bobs := ann.calls(bob.name, bob)
			g.live("consulting")
			g.must(anns.TransferTo(g.ctx, consultation))
			g.talk(outside, bobs)
		},
		"park": func(g *golden) {
			outside, anns, _ := g.callsAnn()
			g.must(anns.Transfer(g.ctx, "*701"))
			g.live("parked")
			g.talk(outside, g.desk("bob").dial("*701"))
		},
		"queue": func(g *golden) {
			agent := g.desk("agent")
			number := g.alias(g.queue(agent), "number")
			g.alias(list[struct{ Name string }](g.world, g.token, "/groups")[0].Name, "support")
			g.talk(g.outside("caller").calls(number, agent))
		},
		"dial-verb": func(g *golden) {
			mobile := g.outside("mobile")
			number := g.script(`{"verb":"dial","target":[{"type":"phone","number":%q}]}`, mobile.name)
			g.talk(g.outside("caller").calls(g.alias(number, "number"), mobile))
		},
		"busy":               busyCallee,
		"mute-record-remove": muteRecordRemove,
		"end": func(g *golden) {
			outside, anns, _ := g.callsAnn()
			g.send(g.token, "POST /conferences/"+g.liveCall(inbound).ConferenceID+"/end", "")
			g.ended(outside, anns)
		},
		"third-party": thirdParty,
	}
	n := start(t)
	var all sync.WaitGroup // they mostly wait, and t.Parallel would run only a few at a time
	for name, play := range kinds {
		all.Go(func() {
			t.Run(name, func(t *testing.T) {
				g := newGolden(newWorld(t, n), "testdata/two-party/"+name+".txt")
				play(g)
				g.finish()
			})
		})
	}
	all.Wait()
}

// callsAnn connects an outside caller with a user.
func (g *golden) callsAnn() (outside, anns *caller.Call, ann *party) {
	ann = g.desk("ann")
	outside, anns = g.outside("caller").calls(g.alias(g.numberOf(ann.name), "number"), ann)
	g.live("answered")
	return outside, anns, ann
}

// talk checks two connected calls, and has the first hang up.
func (g *golden) talk(first, second *caller.Call) {
	g.live("talking")
	g.hangUp(first)
	g.ended(second)
}

func busyCallee(g *golden) {
	ann, mobile := g.desk("ann"), g.outside("mobile")
	var refusal error
	g.during(func() error { _, refusal = ann.try(mobile.name); return nil }, func() {
		c, err := mobile.line.Ringing(g.ctx)
		g.must(err)
		g.live("ringing")
		g.must(c.Reject(g.ctx, 486))
	})
	if refusal == nil || !strings.Contains(refusal.Error(), "486") {
		g.Errorf("the caller gets %v, want 486", refusal)
	}
}

func muteRecordRemove(g *golden) {
	outside, anns, _ := g.callsAnn()
	c := g.liveCall(inbound)
	participant, recording := "/participants/"+c.ParticipantID, "/conferences/"+c.ConferenceID+"/recording"
	g.send(g.token, "PATCH "+participant, `{"muted":true}`)
	g.must(anns.AwaitNoTone(g.ctx, outsideTone, 200*time.Millisecond))
	g.send(g.token, "POST "+recording, `{}`)
	g.live("muted and recorded")
	g.send(g.token, "DELETE "+recording, "")
	g.send(g.token, "PATCH "+participant, `{"muted":false}`)
	g.live("unmuted")
	g.send(g.token, "DELETE "+participant, "")
	g.ended(outside, anns)
}

func thirdParty(g *golden) {
	outside, anns, _ := g.callsAnn()
	first, bob := g.liveCall(inbound), g.desk("bob")
	g.send(g.token, "POST /calls/"+first.ID+"/conference", `{}`)
	g.live("a conference of two")
	g.send(g.token, "POST /accounts/"+g.account+"/calls", `{"to":{"user":%q},"join":%q}`, bob.name, first.ID)
	bobs := bob.answer()
	g.must(bobs.AwaitTone(g.ctx, outsideTone, 200*time.Millisecond))
	g.live("three parties")
	g.hangUp(bobs)
	g.live("two again")
	g.send(g.token, "POST /conferences/"+g.liveCall(inbound).ConferenceID+"/end", "")
	g.ended(outside, anns)
}
