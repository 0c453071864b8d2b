package screening

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

const (
	// ticketMark is between the user and the ticket in a digest user name. No user has it in its name.
	ticketMark = ":"
	maxTicket  = 192 // bytes
)

// Tickets checks temporary credentials of users.
type Tickets interface {
	// Passwords returns those that prove a ticket to be ours, and the user's.
	Passwords(u store.SIPUser, ticket string) []string
	// Valid reports whether a proven ticket still holds. It may query the store.
	Valid(ctx context.Context, u store.SIPUser, ticket string) (bool, error)
}

// TicketLogin returns the digest user name for a ticket.
func TicketLogin(username, ticket string) string {
	return store.LocalName(username) + ticketMark + ticket
}

// AcceptTickets must be called before the first request.
func (c *Challenger) AcceptTickets(t Tickets) { c.tickets = t }

// HasTicket reports whether Verify would check a ticket, and so may wait for the store.
func (c *Challenger) HasTicket(authorization []string) bool {
	given, _ := parseCredentials(authorization, c.digestRealm())
	return given != nil && given.ticket != ""
}

// ticketHolder returns the user of credentials with a valid ticket.
func (c *Challenger) ticketHolder(ctx context.Context, method string, given *credentials, users Users) (store.SIPUser, bool, error) {
	user, err := users.SIPUser(ctx, c.config.Realm, given.Username)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return user, false, fmt.Errorf("digest: look up the user: %w", err)
	}
	proves := func(password string) bool {
		return given.proves(given.algorithm.hash(TicketLogin(given.Username, given.ticket), given.Realm, password), method)
	}
	if c.tickets == nil || !slices.ContainsFunc(c.tickets.Passwords(user, given.ticket), proves) || err != nil {
		return user, false, nil
	}
	valid, err := c.tickets.Valid(ctx, user, given.ticket)
	if err != nil {
		return user, false, fmt.Errorf("digest: check the ticket: %w", err)
	}
	return user, valid, nil
}

// LacksTicket reports, by parsing at most once, that a request has no ticket for any realm. Of several credentials it cannot tell.
func LacksTicket(authorization []string) bool {
	return len(authorization) <= 1 && !strings.Contains(firstCredentials(authorization).Username, ticketMark)
}
