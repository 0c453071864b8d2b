package sites

import (
	"context"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/run"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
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
	for _, e := range users.Episodes {
		for _, leg := range e.Legs {
			if leg.Party == "cell" && !strings.HasPrefix(leg.End, "BYE") {
				t.Errorf("the mobile's call ends by %q, want a BYE", leg.End)
			}
		}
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
	ctx, cancel := context.WithTimeout(b.ctx, 2*waitTimeout)
	defer cancel()
	ann, ben := participant{tone: nearTone}, participant{tone: farTone}
	var dialling errgroup.Group
	dialling.Go(func() (err error) {
		ann.Call, err = b.remote.Call(ctx, caller.Dial{To: b.process(b.farNode).At(lab.SIPPort), Number: kind.number(twoParty), Tone: ann.tone})
		return err
	})
	var err error
	ben.Call, err = b.colleagues[kind.name].Ringing(ctx)
	b.must(err)
	for _, n := range b.nodesOf("alpha", b.farNode) {
		b.must(b.process(n).Start())
	}
	b.must(b.WaitReady(ctx))
	b.awaitVoters()
	b.must(ben.Answer(ctx), dialling.Wait())
	b.stays++
	b.hear(ann, ben)
	b.hangUp(ann)
	b.finish()
}
