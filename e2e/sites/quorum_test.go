package sites

import (
	"context"
	"testing"

	"golang.org/x/sync/errgroup"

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
