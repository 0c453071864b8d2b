package conferences

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
)

type breakoutResource struct {
	control Control
}

func registerBreakoutRooms(s *rest.Server) {
	h := breakoutResource{control: NewControl(s)}
	const path = "/conferences/{conference}/breakout"
	refusals := []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: path, ID: "open-breakout-rooms", Tag: "Conferences",
		Summary: "Open breakout rooms, or change their number or timer",
		Doc:     "To assign participants by hand, set breakoutRoom of each.",
		Access:  auth.Manager, Errors: refusals, Asks: true}, h.openBreakout)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: path, ID: "close-breakout-rooms", Tag: "Conferences",
		Summary: "Bring everybody back to the main room", Access: auth.Manager, Errors: refusals, Asks: true}, h.closeBreakout)
}

func (h breakoutResource) openBreakout(ctx context.Context, in *struct {
	InConference
	Body v1.BreakoutEdit
}) (*rest.Empty, error) {
	plan := roster.BreakoutPlan{Groups: in.Body.Rooms, Distribute: in.Body.Distribute}
	if seconds := in.Body.Seconds; seconds != nil {
		plan.Timer = new(time.Duration(*seconds) * time.Second)
	}
	return h.control.Execute(ctx, in.ID(), conference.Command{Verb: conference.OpenBreakout, Breakout: plan})
}

func (h breakoutResource) closeBreakout(ctx context.Context, in *InConference) (*rest.Empty, error) {
	return h.control.Execute(ctx, in.ID(), conference.Command{Verb: conference.CloseBreakout})
}
