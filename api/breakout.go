package api

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
)

type breakoutResource struct {
	control conferenceControl
}

func registerBreakoutRooms(s *server) {
	h := breakoutResource{control: newConferenceControl(s)}
	const path = "/conferences/{conference}/breakout"
	refusals := []int{http.StatusNotFound, http.StatusConflict}
	register(s, endpoint{method: http.MethodPut, path: path, id: "open-breakout-rooms", tag: "Conferences",
		summary: "Open breakout rooms, or change their number or timer",
		doc:     "To assign participants by hand, set breakoutRoom of each.",
		access:  auth.Manager, errors: refusals, asks: true}, h.openBreakout)
	register(s, endpoint{method: http.MethodDelete, path: path, id: "close-breakout-rooms", tag: "Conferences",
		summary: "Bring everybody back to the main room", access: auth.Manager, errors: refusals, asks: true}, h.closeBreakout)
}

func (h breakoutResource) openBreakout(ctx context.Context, in *struct {
	InConference
	Body v1.BreakoutEdit
}) (*empty, error) {
	plan := roster.BreakoutPlan{Groups: in.Body.Rooms, Distribute: in.Body.Distribute}
	if seconds := in.Body.Seconds; seconds != nil {
		plan.Timer = new(time.Duration(*seconds) * time.Second)
	}
	return h.control.execute(ctx, in.id(), conference.Command{Verb: conference.OpenBreakout, Breakout: plan})
}

func (h breakoutResource) closeBreakout(ctx context.Context, in *InConference) (*empty, error) {
	return h.control.execute(ctx, in.id(), conference.Command{Verb: conference.CloseBreakout})
}
