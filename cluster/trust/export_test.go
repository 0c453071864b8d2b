package trust

import (
	"context"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
)

func (m *Manager) Secrets() certs.Secrets { return m.keyring.secrets() }

// InterruptRotation leaves a rotation between two steps: all nodes accept the returned gossip key, and only first uses it.
func (m *Manager) InterruptRotation(ctx context.Context, nodes []certs.Identity, first *Manager) ([]byte, error) {
	keys := stepRequest{Step: stepAdd, Gossip: certs.NewSecret(), Handover: certs.NewSecret()}
	if _, err := m.rotator.stepAll(ctx, nodes, keys); err != nil {
		return nil, err
	}
	keys.Step = stepUse
	_, err := first.keyring.step(keys)
	return keys.Gossip, err
}

// Adopt is for keys that a node has fetched.
func (m *Manager) Adopt(s certs.Secrets) error { return m.keyring.adoptIfNewer(certs.Identity{}, s) }

// MergeLists adds revocation lists on this node only.
func (m *Manager) MergeLists(ctx context.Context, pem string) error {
	lists, err := m.bundle.ReadLists([]byte(pem))
	m.revocations.merge(ctx, lists)
	return err
}

// FetchSecrets requests another node's keys.
func (m *Manager) FetchSecrets(ctx context.Context, from certs.Identity) error {
	_, err := rpc.Call[struct{}, certs.Secrets](ctx, m.rotator.client, from, methodSecrets, struct{}{})
	return err
}
