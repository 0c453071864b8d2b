package member

import (
	"context"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// homeWithoutHosts is a home site that answers probes, and assigns no room.
type homeWithoutHosts struct{ Locator }

func (homeWithoutHosts) MayReturn(store.Room) bool { return true }

func (homeWithoutHosts) Main(context.Context, store.Room, sites.Assignment) (sites.Assignment, error) {
	return sites.Assignment{}, errUnreachable
}

func (homeWithoutHosts) Follow(context.Context, store.Room, sites.Assignment, sites.Assignment) (sites.Assignment, error) {
	return sites.Assignment{Kind: store.KindLocal}, nil
}

type lingeringSeat struct{ seat }

func (lingeringSeat) linger() bool { return true }

func TestACallerWaitsForALostFocusButNotForOneThatHasStopped(t *testing.T) {
	for cause, waits := range map[store.ReleaseCause]bool{store.CauseLost: true, store.CauseShutdown: false} {
		node := call.NewNode(call.Config{Clock: clockwork.NewFakeClock(), Logger: hclog.NewNullLogger()})
		m := New(node, Config{Locator: homeWithoutHosts{}}).Attach(node.NewCall(store.Call{}))
		m.room, m.seat, m.route.where = &conference.Spec{Room: store.Room{}}, lingeringSeat{}, sites.Assignment{Kind: store.KindMain, Epoch: 1}
		m.route.move(cause)
		if where, err := m.route.locate(sites.Assignment{}); (err != nil) != waits || (where.Kind == store.KindLocal) == waits {
			t.Errorf("%s: located %+v, %v", cause, where, err)
		}
	}
}
