package backend

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// TokenStore is the part of the store that RemoteCommands needs.
type TokenStore interface {
	TokenByHash(ctx context.Context, hash string) (store.APIToken, error)
	Room(ctx context.Context, scope store.Scope, id store.RoomID) (store.Room, error)
	Recording(ctx context.Context, scope store.Scope, id store.RecordingID) (store.Recording, []store.RecordingSegment, error)
}

// Rooms returns the rooms of running conferences. LocalFocus implements it.
type Rooms interface {
	Room(id store.ConferenceID) (*store.Room, error)
}

// RemoteCommands authorizes API requests that other nodes forward, by their tokens (rpc.CallAsUser) and with the same rules as at the
// first node.
// It implements clustering.Users.
type RemoteCommands struct {
	store TokenStore
	rooms Rooms
	links store.RecordingLinks // may be nil
	users *auth.SIPUsers       // may be nil
	clock clockwork.Clock
}

// NewRemoteCommands returns a RemoteCommands for the node that hosts the conferences of rooms.
func NewRemoteCommands(s TokenStore, rooms Rooms, clock clockwork.Clock) *RemoteCommands {
	return &RemoteCommands{store: s, rooms: rooms, clock: clock}
}

// who authenticates the forwarded request.
func (o *RemoteCommands) who(ctx context.Context, needs auth.Access) (auth.Caller, error) {
	ctx, cancel := context.WithTimeout(ctx, auth.Timeout)
	defer cancel()
	who, err := auth.VerifyToken(ctx, o.store, o.clock.Now(), rpc.TokenOf(ctx))
	if unknown := huma.StatusError(nil); errors.As(err, &unknown) { // RPC has no HTTP statuses
		return who, fmt.Errorf("%w: %s", roster.ErrForbidden, unknown.Error())
	}
	if err == nil && !needs.Allows(who.Role) {
		err = fmt.Errorf("%w: the token %q has the role %s. %s", roster.ErrForbidden, who.Name, who.Role, needs.Requirement())
	}
	return who, err
}

// MayRun returns an error unless the user may take nodes and sites out of service.
func (o *RemoteCommands) MayRun(ctx context.Context) error {
	_, err := o.who(ctx, auth.Operator)
	return err
}

// MayControl returns the user as an actor, and the scope of the calls that it sees.
func (o *RemoteCommands) MayControl(ctx context.Context) (rights.Actor, store.Scope, error) {
	who, err := o.who(ctx, auth.Manager)
	who = who.AtSwitchboard()
	return who.Actor(), who.Scope, err
}

// MayCommand returns an error unless the user may control a conference of this node.
func (o *RemoteCommands) MayCommand(ctx context.Context, id store.ConferenceID) error {
	who, err := o.who(ctx, auth.Manager)
	if err != nil {
		return err
	}
	room, err := o.rooms.Room(id)
	if err != nil {
		return err
	}
	if who.Scope.Owner() != "" {
		if _, err := o.store.Room(ctx, who.Scope, room.ID); !errors.Is(err, store.ErrNotFound) {
			return err
		}
	}
	if !who.Scope.Covers(room.CustomerID, room.AccountID) {
		return conference.ErrNoSuch
	}
	return nil
}

// WithLinks returns a copy whose MayHear also accepts the secret of a link to the recording.
func (o *RemoteCommands) WithLinks(links store.RecordingLinks) *RemoteCommands {
	wider := *o
	wider.links = links
	return &wider
}

// WithSIPUsers returns a copy whose MayHear also accepts the session of a user who took part in the recorded call.
func (o *RemoteCommands) WithSIPUsers(users auth.SIPUsers) *RemoteCommands {
	wider := *o
	wider.users = &users
	return &wider
}

// tookPart reports whether the request's sender is a party of a recorded call, and returns the scope that has the recording.
func (o *RemoteCommands) tookPart(ctx context.Context, id store.RecordingID) (store.Scope, bool) {
	if o.users == nil {
		return store.Scope{}, false
	}
	customer, key, err := o.users.UserOfSession(ctx, o.store, o.clock.Now(), rpc.TokenOf(ctx))
	if err != nil || key == "" {
		return store.Scope{}, false
	}
	scope := store.Scope{CustomerID: customer}
	r, _, err := o.store.Recording(ctx, scope, id)
	return scope, err == nil && slices.Contains(r.Users[:], key)
}

// listener returns the scope of a user or a link that asks for a recording.
func (o *RemoteCommands) listener(ctx context.Context, id store.RecordingID) (store.Scope, error) {
	if scope, is := o.tookPart(ctx, id); is {
		return scope, nil
	}
	secret := rpc.TokenOf(ctx)
	if o.links == nil || !strings.HasPrefix(secret, LinkSecretPrefix) {
		who, err := o.who(ctx, auth.Manager)
		return who.Scope, err
	}
	link, err := o.links.ByHash(ctx, auth.HashToken(secret), o.clock.Now())
	if err == nil && link.RecordingID != id {
		err = fmt.Errorf("recording %s: %w", id, store.ErrNotFound)
	}
	return store.Scope{CustomerID: link.CustomerID}, err
}

// MayHear returns an error unless the user may hear a recording, and the folder belongs to one of its segments.
func (o *RemoteCommands) MayHear(ctx context.Context, id store.RecordingID, folder string) error {
	scope, err := o.listener(ctx, id)
	if err != nil {
		return err
	}
	_, segments, err := o.store.Recording(ctx, scope, id)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(segments, func(s store.RecordingSegment) bool { return s.Path == folder }) {
		return fmt.Errorf("folder %q of recording %s: %w", folder, id, store.ErrNotFound)
	}
	return nil
}

const (
	DefaultRecordingLinkLifetime = 7 * 24 * time.Hour
	// LinkSecretPrefix tells the secret of a recording's link from an API token.
	LinkSecretPrefix = "watch_"
)
