package api

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

// For how long a link holds if nothing is said, and at most.
const defaultLinkLifetime, maxLinkLifetime = 24 * time.Hour, 366 * 24 * time.Hour

type joinLinkResource struct {
	store     store.Rooms
	linkKeys  weblink.Keys
	portalURL string
	now       func() time.Time
}

func registerJoinLinks(s *server) {
	h := joinLinkResource{store: s.Store, linkKeys: s.LinkKeys, portalURL: s.PortalURL, now: s.now}
	register(s, endpoint{method: http.MethodPost, path: "/rooms/{room}/links", id: "make-join-link", tag: "Rooms",
		summary: "Create a link for joining from a browser without an access code",
		doc:     "Anyone who has the link can use it until it expires. Changing the room's access code for the link's role revokes it.",
		access:  auth.Manager, errors: []int{http.StatusNotFound}}, h.makeJoinLink)
}

func (h joinLinkResource) makeJoinLink(ctx context.Context, in *struct {
	InRoom
	Body *v1.MakeJoinLink
}) (*reply[v1.JoinLink], error) {
	room, err := h.store.Room(ctx, auth.CallerOf(ctx).Scope, in.id())
	if err != nil {
		return nil, err
	}
	want := cmp.Or(in.Body, &v1.MakeJoinLink{})
	link := weblink.Join{Host: want.Role == "host", Name: strings.TrimSpace(want.Name)}
	if link.Until, err = linkExpiry(want.Until, h.now(), linkTime(room.Schedule, h.now())); err != nil {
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
	return &reply[v1.JoinLink]{view}, nil
}

// linkTime is the default lifetime of a link to a room: it covers the conference that is open or comes next.
func linkTime(s schedule.Schedule, now time.Time) time.Duration {
	end, open := s.Open(now)
	if next, found := s.Next(now); found && !open {
		end = next.End
	}
	return min(max(end.Sub(now), defaultLinkLifetime), maxLinkLifetime)
}

// linkExpiry checks the expiry that a request asks for, which may be zero.
func linkExpiry(until, now time.Time, usual time.Duration) (time.Time, error) {
	if until.IsZero() {
		until = now.Add(usual)
	}
	if until = until.UTC().Truncate(time.Second); !until.After(now) || until.Sub(now) > maxLinkLifetime {
		return until, problem.New(http.StatusUnprocessableEntity, "until: %s is not within the next year", until.Format(time.RFC3339))
	}
	return until, nil
}
