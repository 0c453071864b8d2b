package numbers

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// A customer chooses where its numbers lead, but the operator chooses who pays. A forwarded number names its account. A room's number
// is paid by the room's account, which never changes, so it leads only to rooms of that account and takes it along when it leaves them.

func registerDestinations(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/numbers/{number}/destination", ID: "put-number-destination",
		Tag: "Access numbers", Summary: "Lead a customer's number to a user, a group or a room",
		Doc:    "The account that pays for the number stays the same. Active calls are not affected.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}}, NewNumberResource(s).putDestination)
}

func (h NumberResource) putDestination(ctx context.Context, in *struct {
	InNumber
	Body v1.PutNumberDestination
}) (*rest.Reply[v1.AccessNumber], error) {
	old, err := lookup.Number(ctx, h.store, h.country, in.Number)
	if err != nil {
		return nil, err
	}
	payer, err := h.payer(ctx, old)
	if err != nil {
		return nil, err
	}
	n, to, err := h.ledTo(ctx, old, payer, in.Body)
	if err != nil {
		return nil, err
	}
	err = h.store.Draft(ctx, func(ctx context.Context, d store.Draft) error {
		current, err := d.AccessNumber(ctx, store.Scope{}, n.ID)
		if err == nil && !reflect.DeepEqual(current, old) && !reflect.DeepEqual(current, n) { // the operator may have given it to another
			return problem.New(http.StatusConflict, "number %s has just been changed; try again", n.Number)
		}
		if err == nil && in.Body.CallerID {
			edit := store.AccountEdit{Settings: func(a *store.Account) { a.Calls.From = n.Number }}
			_, err = d.EditAccount(ctx, auth.CallerOf(ctx).Scope, payer.ID, edit)
		}
		return cmp.Or(err, d.UpdateAccessNumber(ctx, n))
	})
	if errors.Is(err, store.ErrInUse) {
		return nil, refusal.Mark(err, "", "number-has-rooms")
	} else if err != nil {
		return nil, err
	}
	view := View(n)
	view.Destination = &to
	return lookup.Labelled(ctx, h.store, view, numberLabels)
}

// payer returns the one account that pays for all calls to a number. A number without one is for the operator to change.
func (h NumberResource) payer(ctx context.Context, n store.AccessNumber) (store.Account, error) {
	switch {
	case n.Application == store.ApplicationForward && n.CustomerID != "":
		return h.store.Account(ctx, store.Scope{CustomerID: n.CustomerID}, n.Forwarding.AccountID)
	case n.RoomID != "":
		room, err := h.store.Room(ctx, store.Scope{CustomerID: n.CustomerID}, n.RoomID)
		if err != nil {
			return store.Account{}, err
		}
		return h.store.Account(ctx, store.Scope{}, room.AccountID)
	case n.Application == store.ApplicationConference && n.CustomerID != "":
		accounts, err := h.store.ListAccounts(ctx, store.Scope{CustomerID: n.CustomerID}, store.Page{Limit: 2})
		if err != nil {
			return store.Account{}, err
		} else if len(accounts) == 1 {
			return accounts[0], nil
		}
	}
	return store.Account{}, refusal.Mark(problem.New(http.StatusConflict, "number %s is not assigned to one account; the operator does "+
		"that with: conclave numbers edit %[1]s --leads-to forward --account ACCOUNT", n.Number), "", "number-unassigned")
}

// ledTo returns the number with its new destination.
func (h NumberResource) ledTo(
	ctx context.Context, n store.AccessNumber, payer store.Account, b v1.PutNumberDestination,
) (_ store.AccessNumber, to v1.NumberDestination, _ error) {
	given := slices.DeleteFunc([]bool{b.User != "", b.Group != "", b.Room != "", b.None}, func(is bool) bool { return !is })
	if len(given) != 1 {
		return n, to, problem.New(http.StatusUnprocessableEntity, "give exactly one of user, group, room and none")
	}
	n.CustomerID, to.Kind = payer.CustomerID, kindNone
	name := store.NoDestination
	switch {
	case b.Room != "":
		room, err := h.room(ctx, payer, b.Room)
		if err == nil && n.Application == store.ApplicationForward && auth.CallerOf(ctx).Scope.CustomerID != "" {
			err = h.checkSoleAccount(ctx, payer)
		}
		n.Application, n.RoomID, n.Forwarding = store.ApplicationConference, room.ID, store.Forwarding{}
		return n, v1.NumberDestination{Kind: kindRoom, ID: string(room.ID), Name: room.Name}, err
	case b.User != "":
		user, err := findUser(ctx, h.store, h.realm, store.Scope{CustomerID: n.CustomerID}, strings.TrimSpace(b.User))
		if err != nil {
			return n, to, unknown(err, "user", b.User)
		}
		name, to = user.LocalName(), userDestination(user)
	case b.Group != "":
		found, err := h.store.FindGroups(ctx, store.Scope{CustomerID: n.CustomerID}, strings.TrimSpace(b.Group))
		if err != nil {
			return n, to, unknown(err, "group", b.Group)
		}
		name, to = url.PathEscape(found[0].Name), groupDestination(found[0])
	}
	n.Application, n.RoomID, n.EarlyMedia = store.ApplicationForward, "", false
	n.Forwarding.AccountID, n.Forwarding.Contact = payer.ID, "sip:"+name+"@"+h.realm
	return n, to, nil
}

// checkSoleAccount keeps a customer from moving a number to another of its accounts by way of a room. Once that room is removed, the
// number asks for codes, and any room's account pays.
func (h NumberResource) checkSoleAccount(ctx context.Context, payer store.Account) error {
	accounts, err := h.store.ListAccounts(ctx, store.Scope{CustomerID: payer.CustomerID}, store.Page{Limit: 2})
	if err != nil || len(accounts) == 1 {
		return err
	}
	return refusal.Mark(problem.New(http.StatusUnprocessableEntity,
		"room: the customer has several accounts, so only the operator can lead this number to a room"), "room", "room-needs-operator")
}

func (h NumberResource) room(ctx context.Context, payer store.Account, idOrName string) (store.Room, error) {
	id, err := lookup.RoomIn(ctx, h.store, idOrName)
	if err != nil {
		return store.Room{}, err
	}
	room, err := h.store.Room(ctx, store.Scope{CustomerID: payer.CustomerID}, id)
	if err == nil && room.AccountID != payer.ID {
		return room, refusal.Mark(problem.New(http.StatusUnprocessableEntity, "room %q: another account pays for it; choose a room of %q, "+
			"which pays for the number", room.Name, payer.Name), "room", "room-account", "account", payer.Name)
	}
	return room, unknown(err, "room", idOrName)
}

// unknown turns a missing destination into an invalid request.
func unknown(err error, field, name string) error {
	if !errors.Is(err, store.ErrNotFound) {
		return err
	}
	return refusal.Mark(problem.New(http.StatusUnprocessableEntity, "%s %.64q: the number's customer has no such %[1]s; check the name",
		field, name), field, "unknown")
}

type userFinder interface {
	lookup.UserFinder
	backend.AccountFinder
	SIPUserByExtension(context.Context, store.CustomerID, string) (store.SIPUser, error)
}

// findUser takes a name or an extension, in the order of the dial plan.
func findUser(ctx context.Context, db userFinder, realm string, scope store.Scope, name string) (store.SIPUser, error) {
	inScope := func(u store.SIPUser, err error) (store.SIPUser, error) {
		if err == nil {
			_, err = db.Account(ctx, scope, u.AccountID)
		}
		return u, err
	}
	u, err := inScope(lookup.UserFor(ctx, db, realm, scope.CustomerID, name))
	if errors.Is(err, store.ErrNotFound) && name != "" && strings.Trim(name, "0123456789") == "" {
		return inScope(db.SIPUserByExtension(ctx, scope.CustomerID, name))
	}
	return u, err
}

// The kinds of a v1.NumberDestination, besides those of groups.
const (
	kindUser = "user"
	kindRoom = "room"
	kindNone = "none"
)

func userDestination(u store.SIPUser) v1.NumberDestination {
	return v1.NumberDestination{Kind: kindUser, ID: u.Username, Name: cmp.Or(u.Name, u.LocalName())}
}

func groupDestination(g store.Group) v1.NumberDestination {
	return v1.NumberDestination{Kind: string(g.Kind), ID: string(g.ID), Name: g.Name}
}
