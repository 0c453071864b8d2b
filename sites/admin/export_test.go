package admin

import (
	"context"
	"encoding/json"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
)

// PushDrains sends drain commands to a node, both plain and signed by this node, whichever sites they are about.
func (a *Admin) PushDrains(ctx context.Context, to certs.Identity, orders ...registry.AdminCommand) error {
	state := drainState{Commands: orders}
	for _, o := range orders {
		text, err := json.Marshal(o)
		if err != nil {
			return err
		}
		s, err := a.relay.bundle.State(text)
		if err != nil {
			return err
		}
		state.Statements = append(state.Statements, s)
	}
	_, err := rpc.Call[drainState, struct{}](ctx, a.relay.client, to, methodPushDrains, state)
	return err
}
