package rooms

import (
	"cmp"
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// OwnersCodeDigits keeps the many rooms of employees from filling a code space, whose codes would then be easy to guess.
const OwnersCodeDigits = 9

// roomOwners has the operations that assign rooms to people.
type roomOwners struct {
	auth   *auth.Service
	people store.People
	drafts drafts.Drafter
}

func (h roomOwners) register(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/rooms/{room}/owner", ID: "get-room-owner", Tag: "Rooms",
		Summary: "Show who owns a room", Access: auth.Manager, Errors: []int{http.StatusNotFound}}, drafts.Handler(h.drafts, getRoomOwner))
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/rooms/{room}/owner", ID: "set-room-owner", Tag: "Rooms",
		Summary: "Hand a room over", Doc: "Its past conferences, recordings and transcripts go with it. Its codes and its account stay.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.set)
}

func ownerReply(p store.Person) *rest.Reply[v1.RoomOwner] {
	return &rest.Reply[v1.RoomOwner]{Body: v1.RoomOwner{PersonID: string(p.ID), Name: p.Name, Email: p.Email}}
}

func getRoomOwner(ctx context.Context, d *drafts.Draft, in *lookup.InRoom) (*rest.Reply[v1.RoomOwner], error) {
	r, err := d.Room(ctx, auth.CallerOf(ctx).Scope, in.ID())
	if err != nil {
		return nil, err
	}
	return ownerReply(d.RoomOwner(ctx, r)), nil
}

func (h roomOwners) set(ctx context.Context, in *struct {
	lookup.InRoom
	Body v1.SetRoomOwner
}) (_ *rest.Reply[v1.RoomOwner], err error) {
	var owner store.Person
	wanted := "person " + problem.Excerpt(in.Body.Person)
	if in.Body.Person != "" {
		if owner, err = h.auth.Person(ctx, in.Body.Person); err != nil {
			return nil, problem.Reference(err, wanted)
		}
	}
	return ownerReply(owner), h.drafts.Run(ctx, func(ctx context.Context, d *drafts.Draft) error {
		r, err := d.Room(ctx, auth.CallerOf(ctx).Scope, in.ID())
		if err != nil {
			return err
		}
		return problem.Reference(d.SetRoomOwner(ctx, r, owner.ID), wanted+" of the room's customer")
	})
}

// narrowToOwner limits a scope to the rooms of a person, if one is named.
func narrowToOwner(ctx context.Context, people *auth.Service, scope store.Scope, person string) (store.Scope, error) {
	if person == "" {
		return scope, nil
	}
	if scope.AccountID != "" || !auth.Manager.Allows(auth.CallerOf(ctx).Role) {
		return scope, problem.New(http.StatusForbidden, "owner: only an administrator can list a person's rooms; leave it out")
	}
	p, err := people.Person(ctx, person)
	if err != nil {
		return scope, problem.Reference(err, "person "+problem.Excerpt(person))
	}
	return store.OwnerScope(cmp.Or(scope.Customer(), p.CustomerID), p.ID), nil
}

// AddRoom creates a room for any caller. An employee's room is its own, and its account pays.
func (h roomOwners) addRoom(ctx context.Context, in *struct{ Body v1.NewRoom }) (out *rest.Reply[v1.Room], err error) {
	scope := auth.CallerOf(ctx).Scope
	if scope.Owner() == "" {
		return drafts.Handler(h.drafts, AddRoom)(ctx, in)
	}
	if in.Body.Account != "" {
		return nil, problem.New(http.StatusForbidden, "account: your administrator chooses who pays for your rooms; leave it out")
	}
	p, err := h.people.Person(ctx, store.Scope{CustomerID: scope.CustomerID}, scope.Owner())
	if err != nil {
		return nil, err
	}
	in.Body.CodeDigits = max(in.Body.CodeDigits, OwnersCodeDigits)
	err = h.drafts.Run(ctx, func(ctx context.Context, d *drafts.Draft) error {
		r, err := createRoom(ctx, d, p.CustomerID, p.AccountID, in.Body)
		if err != nil {
			return err
		}
		out = &rest.Reply[v1.Room]{Body: View(d.Now(), auth.CallerOf(ctx))(r)}
		return d.SetRoomOwner(ctx, r, p.ID)
	})
	return out, err
}

// checkOwnersChange refuses what is the company's to decide. The refusal of a chosen code would also reveal a colleague's.
func checkOwnersChange(old, r store.Room) error {
	var setting string
	switch {
	case r.HostCode != "" && r.HostCode != old.HostCode, r.GuestCode != "" && r.GuestCode != old.GuestCode:
		return problem.New(http.StatusForbidden, "only an administrator can choose an access code; write random for a new one")
	case r.HomeSite != old.HomeSite:
		setting = "homeSite"
	case r.Recording.Silent && !old.Recording.Silent:
		setting = "recording.announce"
	case r.Recording.Retention != old.Recording.Retention:
		setting = "recording.retentionDays"
	default:
		return nil
	}
	return problem.New(http.StatusForbidden, "%s: only an administrator can change it; leave it out", setting)
}

// ReclaimRooms gives a leaving person's rooms to the customer. New codes revoke their links and invitations, which the person still has.
func ReclaimRooms(ctx context.Context, drafter drafts.Drafter, id store.PersonID) error {
	return drafter.Run(ctx, func(ctx context.Context, d *drafts.Draft) error { return ReclaimRoomsIn(ctx, d, id) })
}

// ReclaimRoomsIn is ReclaimRooms as a part of a draft.
func ReclaimRoomsIn(ctx context.Context, d *drafts.Draft, id store.PersonID) (failure error) {
	for _, r := range d.ReleaseRooms(ctx, id) { // to the end, so that one pass asks for the codes of all
		r.HostCode, r.GuestCode, r.UpdatedAt = "", "", d.Now()
		_, err := d.UpdateRoom(ctx, store.Scope{}, r)
		failure = cmp.Or(failure, err)
	}
	return failure
}
