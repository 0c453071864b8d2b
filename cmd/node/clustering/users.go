package clustering

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

// Users check what users have ordered at other nodes, by the tokens that come with it (rpc.Order);
// api.RemoteOrders.
type Users interface {
	// MayRun says whether the user may take nodes and sites out of use.
	MayRun(ctx context.Context) error
	// MayCommand says whether the user may command a conference of this node.
	MayCommand(ctx context.Context, id store.ConferenceID) error
	// MayControl says whose calls the user may give commands to.
	MayControl(ctx context.Context) (store.Scope, error)
	// MayHear says whether the user may hear a recording, of which this node has a folder.
	MayHear(ctx context.Context, id store.RecordingID, folder string) error
}

// fromOthers lets nodes of the release before give orders without a token, for they send none.
type fromOthers struct {
	c     *Cluster
	users Users
}

func (f fromOthers) check(ctx context.Context, from certs.Identity, may func() error) error {
	if f.c.sendsNoTokens(ctx, from) {
		return nil
	}
	err := may()
	if err != nil && rpc.TokenOf(ctx) == "" {
		return fmt.Errorf("%w: node %s has sent the order without its user's token; upgrade that node, or ask another one", api.ErrNotNow, from.Node)
	}
	return err
}

func (f fromOthers) MayRun(ctx context.Context, from certs.Identity) error {
	return f.check(ctx, from, func() error { return f.users.MayRun(ctx) })
}

func (f fromOthers) MayCommand(ctx context.Context, from certs.Identity, id store.ConferenceID) error {
	return f.check(ctx, from, func() error { return f.users.MayCommand(ctx, id) })
}

func (f fromOthers) MayHear(ctx context.Context, from certs.Identity, id store.RecordingID, folder string) error {
	return f.check(ctx, from, func() error { return f.users.MayHear(ctx, id, folder) })
}

// fallBack is how long after its upgrade a node may go back to the release before, and give orders.
const fallBack = time.Hour

// tokened are nodes that have shown that they send tokens, and since when. None can claim long after
// that it is of an earlier release; so this is kept on the disk.
type tokened struct {
	sync.Mutex
	since map[string]time.Time
}

func (c *Cluster) tokenedFile() string { return filepath.Join(c.config.DataDir, "tokened.json") }

// sendsTokens keeps that a node does.
func (c *Cluster) sendsTokens(node certs.Identity) {
	c.tokened.Lock()
	defer c.tokened.Unlock()
	if _, known := c.tokened.since[node.String()]; known {
		return
	}
	c.tokened.since[node.String()] = c.clock.Now().UTC()
	if err := writeJSON(c.tokenedFile(), c.tokened.since); err != nil {
		c.logger.Error("which nodes send tokens with orders could not be written to this node's disk", "error", err)
	}
}

// sendsNoTokens says whether an order came without a token from a node that cannot send one: it does
// not know revocation lists either, which came with the same release.
func (c *Cluster) sendsNoTokens(ctx context.Context, node certs.Identity) bool {
	if rpc.TokenOf(ctx) != "" {
		return false
	}
	c.tokened.Lock()
	since, known := c.tokened.since[node.String()]
	c.tokened.Unlock()
	if known && c.clock.Now().Sub(since) > fallBack {
		return false
	}
	return errors.Is(c.exchangeLists(ctx, c.client, node), rpc.ErrNoMethod)
}
