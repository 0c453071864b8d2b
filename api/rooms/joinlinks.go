package rooms

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

type joinLinkResource struct {
	store     store.Rooms
	linkKeys  weblink.Keys
	portalURL string
	now       func() time.Time
}

func registerJoinLinks(s *rest.Server) {
	h := joinLinkResource{store: s.Store, linkKeys: s.LinkKeys, portalURL: s.PortalURL, now: s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/rooms/{room}/links", ID: "make-join-link", Tag: "Rooms",
		Summary: "Create a link for joining from a browser without an access code",
		Doc:     "Anyone who has the link can use it until it expires. Changing the room's access code for the link's role revokes it.",
		Access:  auth.Manager, Errors: []int{http.StatusNotFound}}, h.makeJoinLink)
}

func (h joinLinkResource) makeJoinLink(ctx context.Context, in *struct {
	lookup.InRoom
	Body *v1.MakeJoinLink
}) (*rest.Reply[v1.JoinLink], error) {
	room, err := h.store.Room(ctx, auth.CallerOf(ctx).Scope, in.ID())
	if err != nil {
		return nil, err
	}
	want := cmp.Or(in.Body, &v1.MakeJoinLink{})
	link := weblink.Join{Host: want.Role == "host", Name: strings.TrimSpace(want.Name)}
	if link.Name != "" {
		link.ID = rand.Text()[:10]
	}
	link.Overtime = want.Until.IsZero() && !room.Schedule.IsZero()
	now := h.now()
	if link.Until, err = rest.LinkExpiry(want.Until, now, linkTime(room.Schedule, now)); err != nil {
		return nil, err
	}
	path, err := h.linkKeys.Sign(room, link)
	if err != nil {
		return nil, err
	}
	view := v1.JoinLink{Path: path, Until: link.Until}
	if h.portalURL != "" {
		view.URL = h.portalURL + path
	}
	return &rest.Reply[v1.JoinLink]{Body: view}, nil
}

// linkTime is the default lifetime of a link to a room: it covers the conference that is open or comes next.
func linkTime(s schedule.Schedule, now time.Time) time.Duration {
	end, open := s.Open(now)
	if next, found := s.Next(now); found && !open {
		end, _ = s.Open(next.Start)
	}
	return min(max(end.Sub(now), rest.DefaultLinkLifetime), rest.MaxLinkLifetime)
}
