package callcontrol

import (
	"context"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// registerLines registers the commands that a switchboard needs for the calls of desk phones.
func (h *liveCalls) registerLines(s *rest.Server) {
	registerCommand(s, h, "deflect", "Send a call that still rings to another destination", func(to v1.Target) (control.Command, error) {
		return dialCommand(control.Deflect, to)
	})
	registerCommand(s, h, "park", "Park a call that talks to a SIP user, who is hung up", func(p v1.Parking) (control.Command, error) {
		return control.Command{Verb: control.Park, Slot: p.Slot}, nil
	})
}

// dialCommand returns a command that connects a call to a target. It has a dial verb for the calls that no phone can pass on.
func dialCommand(v control.Verb, to v1.Target) (control.Command, error) {
	target, err := targetOf(to)
	if err != nil {
		return control.Command{}, err
	}
	k, err := verbCommand(v, "dial", map[string]any{"target": []verb.Target{target}, "answerOnBridge": true})
	k.To = target
	return k, err
}

// lineViews returns the view of live calls with their other parties, and whether all nodes have responded.
func (h *liveCalls) lineViews(ctx context.Context, scope store.Scope, calls []callinfo.Call) (func(callinfo.Call) v1.LiveCall, bool) {
	peers, whole := h.switchboard.Board().Peers(ctx, scope, calls)
	return func(c callinfo.Call) v1.LiveCall {
		v := liveView(c)
		v.OtherCallID = string(peers[c.ID].ID)
		return v
	}, whole
}

func lineView(c callinfo.Call) v1.CallLine {
	v := v1.CallLine{User: c.User, State: "active", Remote: c.Remote, RemoteName: c.RemoteName, Slot: c.Slot,
		HairpinCallID: string(c.Hairpin), Answerable: c.Answerable,
		Recording: c.Recording.On, CanStartRecording: c.Recording.CanStart, CanStopRecording: c.Recording.CanStop}
	switch {
	case c.Slot != 0:
		v.State = "parked"
	case c.Status == callinfo.Ringing && c.Direction == "out":
		v.State = "ringing"
	case c.Status == callinfo.Ringing:
		v.State = "calling"
	case c.Holds:
		v.State = "holding"
	case c.Held:
		v.State = "held"
	}
	return v
}
