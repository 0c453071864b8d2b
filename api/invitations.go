package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/invitation"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/browser/joinlink"
	"github.com/conclave-voice/conclave/store"
)

func (s *server) invitations() {
	register(s, endpoint{method: http.MethodGet, path: "/rooms/{room}/invitation", id: "get-invitation", tag: "Rooms",
		summary: "Get an invitation to a room's conferences", doc: "Returns a text to send and a calendar event.",
		access: auth.Manager, errors: []int{http.StatusNotFound}}, s.getInvitation)
	register(s, endpoint{method: http.MethodPost, path: "/rooms/{room}/invitation", id: "send-invitation", tag: "Rooms",
		summary: "E-mail an invitation to a room's conferences", doc: "Each recipient gets a separate e-mail.",
		access: auth.Manager, errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests}}, s.sendInvitation)
}

// InvitationFor says who is invited, and where to.
type InvitationFor struct {
	For    string `query:"for" enum:"guests,hosts" default:"guests" doc:"The role whose access code the invitation contains"`
	Origin string `query:"origin" maxLength:"255" pattern:"^https?://[^\\s/?#@]+$" doc:"The link's origin if portal-url is not set"`
}

func (s *server) getInvitation(ctx context.Context, in *struct {
	InRoom
	InvitationFor
}) (*reply[v1.Invitation], error) {
	view, err := s.invitationTo(ctx, in.id(), in.InvitationFor)
	return &reply[v1.Invitation]{view}, err
}

func (s *server) sendInvitation(ctx context.Context, in *struct {
	InRoom
	InvitationFor
	Body v1.SendInvitation
}) (*reply[v1.SentInvitation], error) {
	var to []string
	for _, typed := range in.Body.To {
		email, _, err := store.CleanEmail(typed)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(to, email) {
			to = append(to, email)
		}
	}
	view, err := s.invitationTo(ctx, in.id(), in.InvitationFor)
	if err != nil {
		return nil, err
	}
	if !s.Mail.Sends() {
		return nil, mail.ErrNoServer
	}
	if err := s.mayMailFor(ctx, in.id()); err != nil {
		return nil, err
	}
	text, files := view.Text, []mail.Attachment(nil)
	if in.Body.Words != "" {
		text = in.Body.Words + "\n\n" + text
	}
	if view.Calendar != "" {
		files = append(files, mail.Attachment{Name: "conference.ics", Type: "text/calendar; charset=utf-8", Content: []byte(view.Calendar)})
	}
	sender := mail.Sender{Customer: auth.CallerOf(ctx).Scope.CustomerID}
	if err := s.Mail.SendAs(sender, mail.Message{Subject: view.Subject, Text: text, Attachments: files}, to...); err != nil {
		return nil, fmt.Errorf("no invitation was sent: %w", err)
	}
	return &reply[v1.SentInvitation]{v1.SentInvitation{To: to}}, nil
}

// mayMailFor refuses mail about a room whose account is blocked.
func (s *server) mayMailFor(ctx context.Context, id store.RoomID) error {
	scope := auth.CallerOf(ctx).Scope
	room, err := s.Store.Room(ctx, scope, id)
	if err != nil {
		return err
	}
	account, err := s.Store.Account(ctx, scope, room.AccountID)
	if err == nil && account.Blocked {
		return problem.New(http.StatusForbidden, "the account %s is blocked, so no e-mail is sent for its rooms", account.Name)
	}
	return err
}

// invitationTo writes one.
func (s *server) invitationTo(ctx context.Context, id store.RoomID, in InvitationFor) (view v1.Invitation, err error) {
	room, err := s.Store.Room(ctx, auth.CallerOf(ctx).Scope, id)
	if err != nil {
		return view, err
	}
	i := invitation.Invitation{Room: room.Name, ID: string(room.ID), Version: int(room.Version), Schedule: room.Schedule,
		Code: room.GuestCode, Host: in.For == "hosts"}
	if i.Host {
		i.Code = room.HostCode
	}
	if origin := cmp.Or(s.PortalURL, in.Origin); origin != "" {
		i.Link = origin + joinlink.PathWithCode(room.ID, i.Code)
	}
	if i.Numbers, err = invitation.NumbersOf(ctx, s.Store, s.Country, room, i.Host); err != nil {
		return view, err
	}
	view = v1.Invitation{Subject: i.Room, Text: i.Text(s.now()), Link: i.Link, Numbers: []v1.InvitedNumber{}, Code: i.Code}
	for _, n := range i.Numbers {
		view.Numbers = append(view.Numbers, v1.InvitedNumber{Number: n.Written, Country: n.Country, NoCode: n.NoCode})
	}
	view.Calendar, err = i.Calendar(s.now())
	return view, err
}
