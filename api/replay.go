package api

import (
	"context"
	"fmt"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/losses"
	"github.com/conclave-voice/conclave/store/revision"
)

// Replay controls the replay after a restore. journal.Replay has the contracts.
type Replay interface {
	Status() journal.ReplayStatus
	Hold(ctx context.Context, by string) (unreached []string, err error)
	Release(ctx context.Context, leaveOut []revision.ID) (unreached []string, err error)
}

// replayResource lets an operator who restores on purpose choose the changes that come back.
type replayResource struct {
	replay Replay
}

func (r replayResource) register(s *server) {
	register(s, endpoint{method: http.MethodGet, path: "/journal/replay", id: "get-replay", tag: "Journal",
		summary: "Show the hold of the replay, and the changes that wait", access: auth.Operator}, r.get)
	register(s, endpoint{method: http.MethodPost, path: "/journal/replay/hold", id: "hold-replay", tag: "Journal",
		summary: "Hold the replay before a restore", access: auth.Operator, errors: []int{http.StatusConflict},
		doc: "When the database next goes back in time, all nodes work without it until the replay is released."}, r.hold)
	register(s, endpoint{method: http.MethodPost, path: "/journal/replay/release", id: "release-replay", tag: "Journal",
		summary: "Release the replay", access: auth.Operator, errors: []int{http.StatusConflict},
		doc: "Only configuration changes can be left out."}, r.release)
}

func (r replayResource) get(context.Context, *empty) (*reply[v1.Replay], error) {
	status := r.replay.Status()
	v := v1.Replay{Held: len(status.Holds) > 0, Waiting: status.Waiting, Changes: []v1.LostChange{}}
	if v.Held {
		v.HeldBy, v.HeldAt = status.Holds[0].By, status.Holds[0].At
	}
	for _, h := range status.Lost {
		v.Changes = append(v.Changes, v1.LostChange{ID: string(h.ID), At: h.At, Who: h.Author, Operation: h.Operation,
			Object: h.Object, Fields: h.Fields})
	}
	return &reply[v1.Replay]{v}, nil
}

func (r replayResource) hold(ctx context.Context, _ *empty) (*reply[v1.ReplayOrdered], error) {
	unreached, err := r.replay.Hold(ctx, auth.CallerOf(ctx).Name)
	return &reply[v1.ReplayOrdered]{v1.ReplayOrdered{Unreached: unreached}}, err
}

func (r replayResource) release(ctx context.Context, in *struct{ Body v1.ReplayRelease }) (*reply[v1.ReplayOrdered], error) {
	var leaveOut []revision.ID
	for _, id := range in.Body.LeaveOut {
		leaveOut = append(leaveOut, revision.ID(id))
	}
	unreached, err := r.replay.Release(ctx, leaveOut)
	return &reply[v1.ReplayOrdered]{v1.ReplayOrdered{Unreached: unreached}}, err
}

// alarms has one for a hold that no restore has followed yet. Forgotten, it would stop the replay after a failover.
func (r replayResource) alarms() []v1.Alarm {
	status := r.replay.Status()
	if len(status.Holds) == 0 || status.Waiting {
		return nil
	}
	h := status.Holds[0]
	return []v1.Alarm{{Since: h.At,
		What: fmt.Sprintf("The replay is held since %s, by %s. After a failover or a restore the database would not be used.",
			h.At.Format(losses.Layout), h.By),
		Do: "Restore the backup, or: conclave journal release"}}
}
