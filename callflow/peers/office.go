package peers

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/activity"
	"github.com/conclave-voice/conclave/callflow/feed"
	"github.com/conclave-voice/conclave/callflow/officestate"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/topology"
)

const (
	methodActivity    = "office.activity"
	methodOfficeState = "office.state"
)

const (
	// pollTimeout leaves a distant node time to answer a poll that has waited in vain.
	pollTimeout = feed.Wait + 2*time.Second
	// followPause is the pause after a failed poll, and between two searches for new nodes.
	followPause = 500 * time.Millisecond
	// batchPause follows a poll that has brought changes. It bounds the RPCs between two nodes, however busy they are.
	batchPause = 20 * time.Millisecond
)

// Office is the connection of the office features to the other nodes.
type Office struct {
	Topology topology.Map
	Client   *rpc.Client
	Server   *rpc.Server
	Clock    clockwork.Clock
}

// ServeFeeds lets other nodes follow this node's dialogs and records.
func (o *Office) ServeFeeds(board *activity.Board, state *officestate.State) {
	rpc.Handle(o.Server, methodActivity, func(ctx context.Context, _ certs.Identity, after feed.Cursor) (feed.Page[activity.Dialog], error) {
		return board.Changes(ctx, after), nil
	})
	rpc.Handle(o.Server, methodOfficeState,
		func(ctx context.Context, peer certs.Identity, after feed.Cursor) (feed.Page[officestate.Record], error) {
			return state.Changes(ctx, after, peer.Site == o.Topology.View.Self().Site), nil
		})
}

// FollowFeeds follows the dialogs and records of all live nodes until ctx is done.
func (o *Office) FollowFeeds(ctx context.Context, board *activity.Board, state *officestate.State) error {
	var followers sync.WaitGroup
	defer followers.Wait()
	stops := map[certs.Identity]context.CancelFunc{}
	tick := o.Clock.NewTicker(followPause)
	defer tick.Stop()
	for {
		live := o.Topology.View.Peers()
		for node, stop := range stops {
			if !slices.Contains(live, node) {
				stop()
				delete(stops, node)
			}
		}
		for _, node := range live {
			if stops[node] == nil {
				following, stop := context.WithCancel(ctx)
				stops[node] = stop
				followers.Go(func() { o.followActivity(following, node, board) })
				followers.Go(func() { o.followState(following, node, state) })
			}
		}
		board.Expire()
		select {
		case <-tick.Chan():
		case <-ctx.Done():
			return nil
		}
	}
}

func (o *Office) followActivity(ctx context.Context, node certs.Identity, board *activity.Board) {
	place := topology.PlaceOf(node)
	follow(ctx, o, node, methodActivity, func(page feed.Page[activity.Dialog]) feed.Cursor {
		if !board.Learn(place, page) {
			return feed.Cursor{}
		}
		return page.Next
	})
}

func (o *Office) followState(ctx context.Context, node certs.Identity, state *officestate.State) {
	follow(ctx, o, node, methodOfficeState, func(page feed.Page[officestate.Record]) feed.Cursor {
		state.Learn(page.Items)
		return page.Next
	})
}

// follow polls a node until ctx is done. learn returns the cursor of the next poll.
func follow[T any](ctx context.Context, o *Office, node certs.Identity, method string, learn func(feed.Page[T]) feed.Cursor) {
	for after := (feed.Cursor{}); ctx.Err() == nil; {
		poll, cancel := context.WithTimeout(ctx, pollTimeout)
		page, err := rpc.Call[feed.Cursor, feed.Page[T]](poll, o.Client, node, method, after)
		cancel()
		pause := followPause // the node is unreachable, or of an earlier release
		if err == nil {
			if after, pause = learn(page), batchPause; page.More || len(page.Items) == 0 {
				continue
			}
		}
		select {
		case <-o.Clock.After(pause):
		case <-ctx.Done():
		}
	}
}
