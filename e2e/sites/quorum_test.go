package sites

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/run"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

const lostQuorum = `shows: A site loses its quorum, and so its service addresses. Callers of the surviving node hang up meanwhile.
sites: {a: 3}
service-addresses: true
rooms:
  red:
    home: a
    callers: 9 speakers at a
    stay: 15s
lasts: 45s
faults:
  - at 5s for 22s: kill a-1 a-2
`

func TestTimeWithoutAServiceAddressIsNotBilled(t *testing.T) {
	testenv.Long(t)
	tools.NeedNamespaces(t)
	s, err := scenario.Parse("lost-quorum.yaml", []byte(lostQuorum))
	if err != nil {
		t.Fatal(err)
	}
	runScenario(t, s, run.Budgets(s), []string{check.Records, check.Money, check.Crashes})
}

const returningQuorum = `shows: Two calls survive a long time without a service address. A third, whose mobile has answered, does not.
sites: {a: 3}
service-addresses: true
users:
  endpoints:
    ann: acme at a-2
    far: outside at a-2
    tim: acme at a-2 via tcp
    near: outside at a-2
    uma: acme at a-2
    bob: acme at a-2, mobile cell
    cell: outside at a-2
  episodes:
    - at 1s: ann dials far, 1s, far answers, 40s, ann hangs up
    - at 1s: tim dials near, 1s, near answers, 40s, tim hangs up
    - at 1s: uma dials bob, 1s, cell answers, 11s, uma cancels
lasts: 48s
faults:
  - at 7s for 22s: kill a-1 a-3
expect:
  lost: [a]
`

func TestCallsThatOutliveALostQuorumDoNotPayForIt(t *testing.T) {
	testenv.Long(t)
	tools.NeedNamespaces(t)
	s, err := scenario.Parse("returning-quorum.yaml", []byte(returningQuorum))
	if err != nil {
		t.Fatal(err)
	}
	users := runScenario(t, s, run.Budgets(s), []string{check.Money, check.Crashes}).Users
	paid := 0
	for _, c := range users.Charges {
		if c.Amount == 0 {
			continue
		}
		paid++
		if free := c.Ended.Sub(c.Began) - c.Lasted; free < ending.MinGap {
			t.Errorf("only %v of the call to %s are free: %+v", free, c.Called, c)
		}
	}
	if paid != 2 {
		t.Errorf("%d calls are charged, want the two that were answered: %+v", paid, users.Charges)
	}
	var mobileEnd string
	for _, e := range users.Episodes {
		for _, leg := range e.Legs {
			if leg.Party == "cell" {
				mobileEnd = leg.End
			}
		}
	}
	if !strings.HasPrefix(mobileEnd, "BYE") {
		t.Errorf("the mobile's call ends by %q, want a BYE", mobileEnd)
	}
}

const unreachedParties = `shows: A node is cut off from its site for longer than the others try to take over its calls by TCP and TLS.
sites: {a: 3, b: 1}
users:
  endpoints:
    ann: acme at a-1 via tcp
    bob: acme at b-1
    cid: acme at a-1 via tcp
    dan: acme at a-1 via tls
    gus: acme at b-1
    hal: acme at a-1 via tcp
    ida: globex at a-1 via tcp
    joe: acme at a-1 via nat
  episodes:
    - at 1s: ann dials bob, bob answers, 66s, ann hangs up
    - at 1s: cid dials dan, dan answers, 66s, cid hangs up
    - at 1s: gus dials hal, hal answers, 66s, gus hangs up
    - at 1s: ida dials joe, joe answers, 66s, ida hangs up
lasts: 72s
faults:
  - at 6s for 50s: part a-1 a-2
  - at 6s for 50s: part a-1 a-3
`

func TestFailedTakeoverEndsNoCallOfANodeWithoutQuorum(t *testing.T) {
	testenv.Long(t)
	tools.NeedNamespaces(t)
	s, err := scenario.Parse("unreached-parties.yaml", []byte(unreachedParties))
	if err != nil {
		t.Fatal(err)
	}
	users := runScenario(t, s, run.Budgets(s), []string{check.Money, check.Crashes, check.Office, check.Charges}).Users
	for _, e := range users.Episodes {
		if e.Loss != nil || len(e.Steps) != len(e.Episode.Steps) {
			t.Errorf("the call of %s has not lasted until its hang-up: %+v", e.Episode.Steps[0].Actor, e.Loss)
		}
	}
	// The checker would excuse a short charge after so long a cut.
	if !slices.ContainsFunc(users.Charges, func(c history.Charge) bool { return c.Payer == "joe" && c.Lasted >= 60*time.Second }) {
		t.Errorf("the call between two customers is not charged in full: %+v", users.Charges)
	}
}

// talkAtVictim returns a call whose caller and bridge are at the victim, in a lab with service addresses. The callee is at the
// service address of farNode.
func talkAtVictim(t *testing.T, dialled func(*lab.Process) netip.AddrPort, farNode string, flags ...string) (b *bench, near, far participant) {
	b = &bench{program: node.Several(t), serviceAddresses: true, farNode: farNode}
	b.world = newWorldWith(t, b.program, lab.Spec{ServiceAddresses: true}, flags, 3, 1)
	b.awaitServiceAddresses(victim, 1)
	b.awaitServiceAddresses(farNode, 1)
	kind := endpointKinds[0]
	b.provision([]endpointKind{kind})
	b.awaitReplica(victim)
	b.awaitReplica(farNode)
	ann, ben, answer := b.ringColleague(kind, dialled(b.process(victim)))
	answer()
	b.hear(*ann, *ben)
	return b, *ann, *ben
}

func ownAddress(p *lab.Process) netip.AddrPort     { return p.At(lab.SIPPort) }
func serviceAddress(p *lab.Process) netip.AddrPort { return p.SIP(endpoint.UDP) }

func (b *bench) awaitServiceAddresses(node string, n float64) {
	b.Helper()
	b.until(fmt.Sprint(node, " serves ", n, " addresses"), func() bool { return b.metrics(node)["conclave_service_addresses"] == n })
}

func (b *bench) awaitNoCalls(node string) {
	b.Helper()
	b.until(node+" has no calls", func() bool { return b.metrics(node)["conclave_calls"] == 0 })
}

// isolateVictim cuts the victim off from the other nodes of its site. heal returns when its service address is back.
func (b *bench) isolateVictim() (heal func()) {
	b.Helper()
	others := b.nodesOf("alpha", victim)
	for _, n := range others {
		b.must(b.CutNodes(b.ctx, n, victim), b.CutNodes(b.ctx, victim, n))
	}
	b.awaitServiceAddresses(victim, 0)
	return func() {
		b.Helper()
		for _, n := range others {
			b.must(b.HealNodes(b.ctx, n, victim), b.HealNodes(b.ctx, victim, n))
		}
		b.awaitServiceAddresses(victim, 1)
	}
}

func TestByeFollowsWhenTheQuorumIsBack(t *testing.T) {
	testenv.Long(t)
	b, ann, ben := talkAtVictim(t, ownAddress, victim)
	for _, n := range b.nodesOf("alpha", victim) {
		b.process(n).Kill()
	}
	b.awaitServiceAddresses(victim, 0)
	b.hangUp(ann)
	b.awaitNoCalls(victim)
	b.stillConnected(ben)

	for _, n := range b.nodesOf("alpha", victim) {
		b.must(b.process(n).Start())
	}
	b.must(b.WaitReady(b.ctx))
	b.until("the callee has got a BYE", func() bool {
		reason, _ := ben.Ended()
		return strings.HasPrefix(reason, "BYE")
	})
	b.awaitVoters()
	b.finish()
}

// The node gives its silent calls up while the rest of its site continues them.
func TestNodeWithoutQuorumEndsNoCallThatContinues(t *testing.T) {
	testenv.Long(t)
	b, ann, ben := talkAtVictim(t, serviceAddress, victim, "--media-timeout", "10s")
	heal := b.isolateVictim()
	b.awaitNoCalls(victim)
	b.hear(ann, ben)

	heal()
	b.until("the calls are back", func() bool { return b.metrics(victim)["conclave_calls"] >= 2 })
	b.hear(ann, ben)
	b.stillConnected(ann, ben)
	b.hangUp(ann)
	b.finish()
}

// The callee's node still reaches the old bridge, while the caller has failed over to a new one.
func TestOtherSiteLeavesAFocusWithoutQuorum(t *testing.T) {
	testenv.Long(t)
	b, ann, ben := talkAtVictim(t, serviceAddress, "beta-1")
	heal := b.isolateVictim()
	b.until("the caller has failed over", func() bool {
		return slices.ContainsFunc(b.nodesOf("alpha", victim), func(n string) bool { return b.metrics(n)["conclave_calls"] > 0 })
	})
	b.hear(ann, ben)

	heal()
	b.hear(ann, ben)
	b.stillConnected(ann, ben)
	b.hangUp(ann)
	b.finish()
}

// ringColleague returns a call that rings. The caller's Call is set when answer has returned.
func (b *bench) ringColleague(kind endpointKind, at netip.AddrPort) (near, far *participant, answer func()) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, 2*waitTimeout)
	b.Cleanup(cancel)
	near, far = &participant{tone: nearTone}, &participant{tone: farTone}
	dial := caller.Dial{To: at, Number: kind.number(twoParty), Tone: near.tone}
	var dialling errgroup.Group
	dialling.Go(func() (err error) {
		near.Call, err = b.remote.Call(ctx, dial)
		return err
	})
	var err error
	far.Call, err = b.colleagues[kind.name].Ringing(ctx)
	b.must(err)
	return near, far, func() {
		b.Helper()
		b.must(far.Answer(ctx), dialling.Wait())
		b.stays++
	}
}

// The caller waits in a conference that the Raft group does not know.
func TestCalleeAnswersAfterTheQuorumIsBack(t *testing.T) {
	testenv.Long(t)
	b := &bench{world: newWorld(t, 3, 1), program: node.Several(t), farNode: "alpha-3"}
	kind := endpointKinds[0]
	b.provision([]endpointKind{kind})
	b.awaitReplica(b.farNode)
	for _, n := range b.nodesOf("alpha", b.farNode) {
		b.process(n).Kill()
	}
	ann, ben, answer := b.ringColleague(kind, ownAddress(b.process(b.farNode)))
	for _, n := range b.nodesOf("alpha", b.farNode) {
		b.must(b.process(n).Start())
	}
	b.must(b.WaitReady(b.ctx))
	b.awaitVoters()
	answer()
	b.hear(*ann, *ben)
	b.hangUp(*ann)
	b.finish()
}
