package api

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/danielgtaylor/huma/v2"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// OrderStore is what RemoteOrders ask the store.
type OrderStore interface {
	TokenByHash(ctx context.Context, hash string) (store.APIToken, error)
	Recording(ctx context.Context, scope store.Scope, id store.RecordingID) (store.Recording, []store.RecordingSegment, error)
}

// Rooms are those of conferences in progress; LocalFocus.
type Rooms interface {
	Room(id store.ConferenceID) (*store.Room, error)
}

// RemoteOrders checks what users have ordered at other nodes, by the tokens that come with it (rpc.Order):
// the same rules as at the node that was asked. It is clustering.Users.
type RemoteOrders struct {
	store OrderStore
	rooms Rooms
	clock clockwork.Clock
}

// NewRemoteOrders makes one at a node that hosts conferences of these rooms.
func NewRemoteOrders(s OrderStore, rooms Rooms, _ store.Place, clock clockwork.Clock) *RemoteOrders {
	return &RemoteOrders{store: s, rooms: rooms, clock: clock}
}

// who finds out whose order it is.
func (o *RemoteOrders) who(ctx context.Context, needs auth.Access) (auth.Caller, error) {
	ctx, cancel := context.WithTimeout(ctx, auth.Timeout)
	defer cancel()
	who, err := auth.VerifyToken(ctx, o.store, o.clock.Now(), rpc.TokenOf(ctx))
	if unknown := huma.StatusError(nil); errors.As(err, &unknown) { // nodes understand no HTTP status
		return who, fmt.Errorf("%w: %s", roster.ErrForbidden, unknown.Error())
	}
	if err == nil && !needs.Allows(who.Role) {
		err = fmt.Errorf("%w: the token %q has the role %s. %s", roster.ErrForbidden, who.Name, who.Role, needs.Requirement())
	}
	return who, err
}

// MayRun says whether the user may take nodes and sites out of use.
func (o *RemoteOrders) MayRun(ctx context.Context) error {
	_, err := o.who(ctx, auth.Operator)
	return err
}

// MayControl says whose calls the user may give commands to.
func (o *RemoteOrders) MayControl(ctx context.Context) (store.Scope, error) {
	who, err := o.who(ctx, auth.Manager)
	return who.Scope, err
}

// MayCommand says whether the user may command a conference of this node.
func (o *RemoteOrders) MayCommand(ctx context.Context, id store.ConferenceID) error {
	who, err := o.who(ctx, auth.Manager)
	if err != nil {
		return err
	}
	room, err := o.rooms.Room(id)
	if err != nil {
		return err
	}
	if !who.Scope.Covers(room.CustomerID, room.AccountID) {
		return conference.ErrNoSuch
	}
	return nil
}

// MayHear says whether the user may hear a recording, and the folder is that of one of its segments.
func (o *RemoteOrders) MayHear(ctx context.Context, id store.RecordingID, folder string) error {
	who, err := o.who(ctx, auth.Manager)
	if err != nil {
		return err
	}
	_, segments, err := o.store.Recording(ctx, who.Scope, id)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(segments, func(s store.RecordingSegment) bool { return s.Path == folder }) {
		return fmt.Errorf("folder %q of recording %s: %w", folder, id, store.ErrNotFound)
	}
	return nil
}
