package api

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// sharedMailboxes has the handlers of a mailbox's listeners.
type sharedMailboxes struct {
	mailboxes
}

func registerSharedMailboxes(s *server, boxes mailboxes) {
	h := sharedMailboxes{boxes}
	const tag, path = "Voice mail", "/sip-users/{username}/mailbox/listeners"
	register(s, endpoint{method: http.MethodGet, path: path, id: "get-mailbox-listeners", tag: tag,
		summary: "Show with whom a mailbox is shared", access: auth.Reader, asks: true, errors: []int{http.StatusNotFound}}, h.getListeners)
	register(s, endpoint{method: http.MethodPut, path: path, id: "put-mailbox-listeners", tag: tag, summary: "Share a mailbox",
		doc:    "The listeners' phones may have a lamp for the mailbox, and open it as its user does. An empty list ends the sharing.",
		access: auth.Manager, asks: true, errors: []int{http.StatusNotFound, http.StatusConflict}}, h.putListeners)
}

func (h sharedMailboxes) getListeners(ctx context.Context, in *InUser) (*reply[v1.MailboxListeners], error) {
	box, _, err := h.find(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	return &reply[v1.MailboxListeners]{v1.MailboxListeners{Listeners: h.boxes.Listeners.Names(box)}}, nil
}

func (h sharedMailboxes) putListeners(ctx context.Context, in *struct {
	InUser
	Body v1.MailboxListeners
}) (*reply[v1.MailboxListeners], error) {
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
	if err := h.boxes.Listeners.Set(box, users); err != nil {
		return nil, err
	}
	after := v1.MailboxListeners{Listeners: h.boxes.Listeners.Names(box)}
	changedOutsideStore(ctx, before, after)
	return &reply[v1.MailboxListeners]{after}, nil
}

// colleague finds a customer's user by name or extension.
func (h sharedMailboxes) colleague(ctx context.Context, customer store.CustomerID, name string) (store.SIPUser, error) {
	u, owner, err := replicatedUser(ctx, h.replica, h.realm, name)
	if errors.Is(err, store.ErrNotFound) || err == nil && owner != customer {
		u, err = h.replica.SIPUserByExtension(ctx, customer, name)
	}
	if errors.Is(err, store.ErrNotFound) || err == nil && u.Realm != h.realm {
		return u, problem.New(http.StatusUnprocessableEntity, "listener %.64q: write the name or the extension of a colleague", name)
	}
	return u, err
}
