package call

import (
	"testing"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

type notingAdopter struct {
	Adopter
	accepted bool
}

func (a *notingAdopter) Accepted(signaling.DialogState) { a.accepted = true }

func TestOnlyATakeoverFromANewSourceShowsThatAnEndpointAcceptsIt(t *testing.T) {
	for name, c := range map[string]struct {
		withAddress, counts bool
		flow                string
	}{"the node's address": {counts: true}, "a service address that follows": {withAddress: true}, "the phone's flow": {flow: "TCP"}} {
		adopter := new(notingAdopter)
		over := takeover{call: newTestCall(store.Call{}), saved: &Snapshot{Migration: Migration{WithAddress: c.withAddress}}}
		over.call.Node.Replication.Adopter, over.used.Network = adopter, c.flow
		over.noteAccepted()
		if adopter.accepted != c.counts {
			t.Errorf("by %s: %t", name, adopter.accepted)
		}
	}
}
