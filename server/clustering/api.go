package clustering

import (
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/api/clusterstatus"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/trust"
	"github.com/conclave-voice/conclave/sites/admin"
	"github.com/conclave-voice/conclave/store"
)

// API implements backend.Cluster, except for Supports. It converts between the API's types and those of the packages that do the work.
type API struct {
	*clusterstatus.Collector
	Admin       *admin.Admin
	Credentials *trust.Manager
	bundle      *certs.Bundle
	view        *membership.View
}

// Older lists the nodes of older releases, also stopped ones.
func (a API) Older() []gossip.Member { return a.view.Older() }

// Drain drains a node or ends its drain.
func (a API) Drain(ctx context.Context, node string, draining bool) error {
	return a.Admin.Drain(ctx, node, draining)
}

// DrainSite drains a site or ends its drain.
func (a API) DrainSite(ctx context.Context, site string, d v1.SiteDraining) error {
	return a.Admin.DrainSite(ctx, site, admin.SiteDrain(d))
}

// Remove removes a node permanently.
func (a API) Remove(ctx context.Context, node store.Place) error { return a.Admin.Remove(ctx, node) }

// Force overrides the verdict on another site.
func (a API) Force(ctx context.Context, site, mode string) error {
	return a.Admin.Force(ctx, site, mode)
}

// RotateKeys replaces the shared keys, and returns how many nodes have the new ones.
func (a API) RotateKeys(ctx context.Context) (int, error) { return a.Credentials.RotateKeys(ctx) }

// Trust returns the revocations in force and the age of the shared keys.
func (a API) Trust() v1.Trust {
	lists := a.bundle.Lists()
	t := v1.Trust{Cluster: a.bundle.Identity().Cluster, KeysSince: a.bundle.Secrets().Since, Revoked: []v1.Revocation{},
		Lists: string(lists.PEM())}
	for _, r := range lists.Revocations() {
		t.Revoked = append(t.Revoked, v1.Revocation{Site: r.Node.Site, Node: r.Node.Node, Serial: r.Serial, At: r.At})
	}
	return t
}

// Revoke distributes revocation lists, given in PEM, and rotates the keys.
func (a API) Revoke(ctx context.Context, pem string) (v1.Revoked, error) {
	lists, err := a.bundle.ReadLists([]byte(pem))
	if err != nil {
		return v1.Revoked{}, fmt.Errorf("%w: %w", store.ErrInvalid, err)
	}
	outcome, err := a.Credentials.Revoke(ctx, lists)
	done := v1.Revoked{Nodes: outcome.Nodes, Problem: outcome.Problem}
	for _, f := range outcome.Failures {
		done.Lack = append(done.Lack, v1.SilentNode{Place: v1.Place{Site: f.Node.Site, Node: f.Node.Node}, Problem: f.Problem})
	}
	return done, err
}
