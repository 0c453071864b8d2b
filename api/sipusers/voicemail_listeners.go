package sipusers

import (
	"context"
	"errors"
	"net/http"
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

// sharedMailboxes has the handlers of a mailbox's listeners.
type sharedMailboxes struct {
	mailboxes
}

func registerSharedMailboxes(s *rest.Server, boxes mailboxes) {
	h := sharedMailboxes{boxes}
	const tag, path = "Voice mail", "/sip-users/{username}/mailbox/listeners"
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path, ID: "get-mailbox-listeners", Tag: tag,
		Summary: "Show with whom a mailbox is shared", Access: auth.Reader, Asks: true, Errors: []int{http.StatusNotFound}}, h.getListeners)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: path, ID: "put-mailbox-listeners", Tag: tag, Summary: "Share a mailbox",
		Doc:    "The listeners' phones may have a lamp for the mailbox, and open it as its user does. An empty list ends the sharing.",
		Access: auth.Manager, Asks: true, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.putListeners)
}

func (h sharedMailboxes) getListeners(ctx context.Context, in *lookup.InUser) (*rest.Reply[v1.MailboxListeners], error) {
	box, _, err := h.find(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.MailboxListeners]{Body: v1.MailboxListeners{Listeners: h.boxes.Listeners.Names(box)}}, nil
}

func (h sharedMailboxes) putListeners(ctx context.Context, in *struct {
	lookup.InUser
	Body v1.MailboxListeners
}) (*rest.Reply[v1.MailboxListeners], error) {
	box, _, err := h.find(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	var users []store.SIPUser
	for _, name := range in.Body.Listeners {
		u, err := h.colleague(ctx, box.Customer, strings.TrimSpace(name))
		if err != nil {
			return nil, err
		}
		users = append(users, u)
	}
	before := v1.MailboxListeners{Listeners: h.boxes.Listeners.Names(box)}
	if err := backend.AfterSave(ctx, func(context.Context) error { return h.boxes.Listeners.Set(box, users) }); err != nil {
		return nil, err
	}
	after := v1.MailboxListeners{Listeners: []string{}}
	for _, u := range users {
		if u.Key() != box.Owner && !slices.Contains(after.Listeners, u.Username) {
			after.Listeners = append(after.Listeners, u.Username)
		}
	}
	slices.Sort(after.Listeners)
	rest.ChangedOutsideStore(ctx, before, after)
	return &rest.Reply[v1.MailboxListeners]{Body: after}, nil
}

// colleague finds a customer's user by name or extension.
func (h sharedMailboxes) colleague(ctx context.Context, customer store.CustomerID, name string) (store.SIPUser, error) {
	username, err := lookup.UsernameFor(ctx, h.replica, h.realm, customer, name)
	if err != nil {
		return store.SIPUser{}, err
	}
	u, owner, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, username)
	if errors.Is(err, store.ErrNotFound) || err == nil && owner != customer {
		u, err = h.replica.SIPUserByExtension(ctx, customer, name)
	}
	if errors.Is(err, store.ErrNotFound) || err == nil && u.Realm != h.realm {
		return u, refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"listener %.64q: write the name or the extension of a colleague", name),
			"listeners", "unknown-user", "name", problem.Excerpt(name))
	}
	return u, err
}
