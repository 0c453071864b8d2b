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

func (s *server) breakoutRooms() {
	const path = "/conferences/{conference}/breakout"
	refusals := []int{http.StatusNotFound, http.StatusConflict}
	register(s, endpoint{method: http.MethodPut, path: path, id: "open-breakout-rooms", tag: "Conferences",
		summary: "Open breakout rooms, or change their number or timer",
		doc:     "To assign participants by hand, set breakoutRoom of each.",
		access:  auth.Manager, errors: refusals, asks: true}, s.openBreakout)
	register(s, endpoint{method: http.MethodDelete, path: path, id: "close-breakout-rooms", tag: "Conferences",
		summary: "Bring everybody back to the main room", access: auth.Manager, errors: refusals, asks: true}, s.closeBreakout)
}

func (s *server) openBreakout(ctx context.Context, in *struct {
	InConference
	Body v1.BreakoutEdit
}) (*empty, error) {
	plan := roster.BreakoutPlan{Groups: in.Body.Rooms, Distribute: in.Body.Distribute}
	if seconds := in.Body.Seconds; seconds != nil {
		plan.Timer = new(time.Duration(*seconds) * time.Second)
	}
	return s.commandBreakout(ctx, conference.Command{Verb: conference.OpenBreakout, Conference: in.id(), Breakout: plan})
}

func (s *server) closeBreakout(ctx context.Context, in *InConference) (*empty, error) {
	return s.commandBreakout(ctx, conference.Command{Verb: conference.CloseBreakout, Conference: in.id()})
}

func (s *server) commandBreakout(ctx context.Context, k conference.Command) (*empty, error) {
	c, err := s.running(ctx, k.Conference)
	if err != nil {
		return nil, err
	}
	return &empty{}, s.command(ctx, c.Focus, k)
}
