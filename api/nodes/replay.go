package nodes

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/alarms"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/revision"
)

// replayResource lets an operator who restores on purpose choose the changes that come back.
type replayResource struct {
	replay backend.Replay
}

func (r replayResource) register(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/journal/replay", ID: "get-replay", Tag: "Journal",
		Summary: "Show the hold of the replay, and the changes that wait", Access: auth.Operator}, r.get)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/journal/replay/hold", ID: "hold-replay", Tag: "Journal",
		Summary: "Hold the replay before a restore", Access: auth.Operator, Errors: []int{http.StatusConflict},
		Doc: "When the database next goes back in time, all nodes work without it until the replay is released."}, r.hold)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/journal/replay/release", ID: "release-replay", Tag: "Journal",
		Summary: "Release the replay", Access: auth.Operator, Errors: []int{http.StatusConflict},
		Doc: "Only configuration changes can be left out."}, r.release)
}

func (r replayResource) get(context.Context, *rest.Empty) (*rest.Reply[v1.Replay], error) {
	status := r.replay.Status()
	v := v1.Replay{Held: len(status.Holds) > 0, Waiting: status.Waiting, Changes: []v1.LostChange{}}
	if v.Held {
		v.HeldBy, v.HeldAt = status.Holds[0].By, status.Holds[0].At
	}
	for _, h := range status.Lost {
		v.Changes = append(v.Changes, v1.LostChange{ID: string(h.ID), At: h.At, Who: h.Author, Operation: h.Operation,
			Object: h.Object, Fields: h.Fields})
	}
	return &rest.Reply[v1.Replay]{Body: v}, nil
}

func (r replayResource) hold(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.ReplayOrdered], error) {
	unreached, err := r.replay.Hold(ctx, auth.CallerOf(ctx).Name)
	return &rest.Reply[v1.ReplayOrdered]{Body: v1.ReplayOrdered{Unreached: unreached}}, err
}

func (r replayResource) release(ctx context.Context, in *struct{ Body v1.ReplayRelease }) (*rest.Reply[v1.ReplayOrdered], error) {
	var leaveOut []revision.ID
	for _, id := range in.Body.LeaveOut {
		leaveOut = append(leaveOut, revision.ID(id))
	}
	unreached, err := r.replay.Release(ctx, leaveOut)
	return &rest.Reply[v1.ReplayOrdered]{Body: v1.ReplayOrdered{Unreached: unreached}}, err
}

// alarms has one for a hold that no restore has followed yet. Forgotten, it would stop the replay after a failover.
func (r replayResource) alarms() []v1.Alarm {
	status := r.replay.Status()
	if len(status.Holds) == 0 || status.Waiting {
		return nil
	}
	h := status.Holds[0]
	return []v1.Alarm{alarms.HoldAlarm(h.At, h.By)}
}
