package rooms

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/invitation"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type invitationResource struct {
	store interface {
		store.AccessNumbers
		store.Rooms
		backend.Accounts
	}
	country   telephone.Country
	mailer    *mail.Mailer
	portalURL string
	now       func() time.Time
}

func registerInvitations(s *rest.Server) {
	h := invitationResource{store: s.Store, country: s.Country, mailer: s.Mail, portalURL: s.PortalURL, now: s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/rooms/{room}/invitation", ID: "get-invitation", Tag: "Rooms",
		Summary: "Get an invitation to a room's conferences", Doc: "Returns a text to send and a calendar event.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound}}, h.getInvitation)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/rooms/{room}/invitation", ID: "send-invitation", Tag: "Rooms",
		Summary: "E-mail an invitation to a room's conferences", Doc: "Each recipient gets a separate e-mail.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests}}, h.sendInvitation)
}

// InvitationFor selects the invitee and the room.
type InvitationFor struct {
	For    string `query:"for" enum:"guests,hosts" default:"guests" doc:"The role whose access code the invitation contains"`
	Origin string `query:"origin" maxLength:"255" pattern:"^https?://[^\\s/?#@]+$" doc:"The link's origin if portal-url is not set"`
}

func (h invitationResource) getInvitation(ctx context.Context, in *struct {
	lookup.InRoom
	InvitationFor
}) (*rest.Reply[v1.Invitation], error) {
	view, err := h.invitationTo(ctx, in.ID(), in.InvitationFor)
	return &rest.Reply[v1.Invitation]{Body: view}, err
}

func (h invitationResource) sendInvitation(ctx context.Context, in *struct {
	lookup.InRoom
	InvitationFor
	Body v1.SendInvitation
}) (*rest.Reply[v1.SentInvitation], error) {
	var to []string
	for _, typed := range in.Body.To {
		email, _, err := store.CleanEmail(typed)
		if err != nil {
			return nil, refusal.At(err, "to")
		}
		if !slices.Contains(to, email) {
			to = append(to, email)
		}
	}
	view, err := h.invitationTo(ctx, in.ID(), in.InvitationFor)
	if err != nil {
		return nil, err
	}
	if view.Link == "" && len(view.Numbers) == 0 {
		return nil, problem.New(http.StatusConflict, "the invitation has neither a number nor a link; set portal-url")
	}
	if !h.mailer.Sends() {
		return nil, mail.ErrNoServer
	}
	if err := h.mayMailFor(ctx, in.ID()); err != nil {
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
	if err := h.mailer.SendAs(sender, mail.Message{Subject: view.Subject, Text: text, Attachments: files}, to...); err != nil {
		return nil, fmt.Errorf("no invitation was sent: %w", err)
	}
	return &rest.Reply[v1.SentInvitation]{Body: v1.SentInvitation{To: to}}, nil
}

// mayMailFor refuses mail about a room whose account is blocked.
func (h invitationResource) mayMailFor(ctx context.Context, id store.RoomID) error {
	scope := auth.CallerOf(ctx).Scope
	room, err := h.store.Room(ctx, scope, id)
	if err != nil {
		return err
	}
	account, err := h.store.Account(ctx, store.Scope{CustomerID: room.CustomerID}, room.AccountID)
	if err == nil && account.Blocked {
		return refusal.Mark(problem.New(http.StatusForbidden,
			"the account %s is blocked, so no e-mail is sent for its rooms", account.Name), "", "account-blocked")
	}
	return err
}

// invitationTo builds the invitation to a room.
func (h invitationResource) invitationTo(ctx context.Context, id store.RoomID, in InvitationFor) (view v1.Invitation, err error) {
	room, err := h.store.Room(ctx, auth.CallerOf(ctx).Scope, id)
	if err != nil {
		return view, err
	}
	i := invitation.Invitation{Room: room.Name, ID: string(room.ID), Version: int(room.Version), Schedule: room.Schedule,
		Code: room.GuestCode, Host: in.For == "hosts"}
	if i.Host {
		i.Code = room.HostCode
	}
	if origin := cmp.Or(h.portalURL, in.Origin); origin != "" {
		i.Link = origin + weblink.JoinPathWithCode(room.ID, i.Code)
	}
	if i.Numbers, err = invitation.NumbersOf(ctx, h.store, h.country, room, i.Host); err != nil {
		return view, err
	}
	view = v1.Invitation{Subject: i.Room, Text: i.Text(h.now()), Link: i.Link, Numbers: []v1.InvitedNumber{}, Code: i.Code}
	for _, n := range i.Numbers {
		view.Numbers = append(view.Numbers, v1.InvitedNumber{Number: n.Written, Country: n.Country, NoCode: n.NoCode})
	}
	view.Calendar, err = i.Calendar(h.now())
	return view, err
}
