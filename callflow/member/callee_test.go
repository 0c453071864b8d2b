package member

import (
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
)

type claimant struct{ call.NopPart }

func (claimant) Start()        {}
func (claimant) Reclaim() bool { return true }

func TestALateCalleeRenewsItsClaim(t *testing.T) {
	for name, add := range map[string]func(*call.Call){
		"a queue's agent has a part":    func(c *call.Call) { c.Attach(claimant{}) },
		"a retriever is an application": func(c *call.Call) { c.Switch(claimant{}) },
	} {
		node := call.NewNode(call.Config{Clock: clockwork.NewFakeClock(), Logger: hclog.NewNullLogger()})
		m := New(node, Config{}).Attach(node.NewCall(store.Call{}))
		late := calleeWait{partedAt: m.call.Now()}
		if late.reclaims(m) {
			t.Errorf("%s: a call without a claim has renewed it", name)
		}
		if add(m.call); !late.reclaims(m) {
			t.Errorf("%s: the claim is not renewed", name)
		}
	}
}
