package phonebook

import (
	"fmt"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Register adds the operations.
func Register(s *rest.Server) {
	const tag = "Phone book"
	lists, drafter := NewLists(s.Copy, s.Country), drafts.New(s)
	refusals := []int{http.StatusNotFound, http.StatusConflict}

	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/contacts", ID: "list-contacts", Tag: tag,
		Summary: "List the contacts of the phone book", Doc: "Sorted by name. Members, receptionists and SIP users get their customer's.",
		Access: auth.Reader, Asks: true}, rest.WithScope(lists.Contacts))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/contacts", ID: "add-contact", Tag: tag,
		Summary: "Add a contact", Doc: fmt.Sprintf("Phones show its name when it calls. A customer may have %d.", store.MaxContacts),
		Access: auth.Manager, Status: http.StatusCreated, Errors: refusals}, drafts.Handler(drafter, AddContact))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/contacts/{contact}", ID: "edit-contact", Tag: tag,
		Summary: "Change a contact", Access: auth.Manager, Errors: refusals}, drafts.Handler(drafter, EditContact))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/contacts/{contact}", ID: "remove-contact", Tag: tag,
		Summary: "Remove a contact", Access: auth.Manager, Errors: refusals}, drafts.Handler(drafter, removeContact))

	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/blocked-callers", ID: "list-blocked-callers", Tag: tag,
		Summary: "List blocked callers", Access: auth.Reader, Asks: true}, rest.WithScope(lists.blockedCallers))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/blocked-callers", ID: "add-blocked-caller", Tag: tag,
		Summary: "Block a caller",
		Doc: fmt.Sprintf("Its calls to the customer's numbers get 603, and the cause caller-blocked. A withheld number matches only "+
			"anonymous. Emergency callbacks are never blocked. A customer may have %d entries.", store.MaxBlockedCallers),
		Access: auth.Manager, Status: http.StatusCreated, Errors: refusals}, drafts.Handler(drafter, addBlockedCaller))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/blocked-callers/{caller}", ID: "edit-blocked-caller", Tag: tag,
		Summary: "Change a blocked caller", Access: auth.Manager, Errors: refusals}, drafts.Handler(drafter, editBlockedCaller))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/blocked-callers/{caller}", ID: "remove-blocked-caller", Tag: tag,
		Summary: "Unblock a caller", Access: auth.Manager, Errors: refusals}, drafts.Handler(drafter, removeBlockedCaller))
}

// Lists has the handlers that read.
type Lists struct {
	books   store.PhoneBooks
	country telephone.Country
}

func NewLists(books store.PhoneBooks, country telephone.Country) Lists { return Lists{books, country} }
