package api

import (
	"context"
	"errors"
	"fmt"
	"strings"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// maxUnlocated is how many users a warning names.
const maxUnlocated = 10

// withState adds whether emergency calls connect, and the warnings about their settings.
func (h emergencySettings) withState(ctx context.Context, v v1.Office, o store.Office) v1.Office {
	v.Emergency.Routed = h.routes != nil && h.routes.HasEmergencyRoute(ctx)
	if v.Emergency.Routed {
		v.Emergency.Warnings = h.missingData(ctx, o)
	}
	for _, name := range v.Emergency.FrontDesk {
		if err := h.checkMailed(ctx, o.CustomerID, name); err != nil {
			v.Emergency.Warnings = append(v.Emergency.Warnings, fmt.Sprintf("%s gets no e-mail about emergency calls: %s.", name, err))
		}
	}
	return v
}

// checkMailed returns an error if a user has an e-mail address to which nothing is sent. A failed query proves nothing.
func (h emergencySettings) checkMailed(ctx context.Context, customer store.CustomerID, name string) error {
	user, err := h.store.SIPUser(ctx, h.realm, name)
	if err != nil || user.Email == "" {
		return nil
	}
	address, _, err := store.CleanEmail(user.Email)
	if err != nil {
		return err
	}
	_, err = h.store.PersonByEmail(ctx, store.Scope{CustomerID: customer}, address)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return errors.New("its address is not that of one of the customer's people; add such a person")
	case !h.mailer.Sends():
		return errors.New("the operator has set no mail server")
	}
	return nil
}

// missingData warns if an emergency service would get no location or no callback number.
func (h emergencySettings) missingData(ctx context.Context, o store.Office) (warnings []string) {
	if names := h.unlocated(ctx, o); len(names) > 0 {
		warnings = append(warnings, "These users' phones have no location: "+strings.Join(names, ", ")+".")
	}
	if number, _, err := h.routes.NumberOf(ctx, o.CustomerID, ""); err == nil && number == "" {
		warnings = append(warnings, "The customer has no phone number, so an emergency service may be unable to call back.")
	}
	return warnings
}

// unlocated returns the first users whom no location can match.
func (h emergencySettings) unlocated(ctx context.Context, o store.Office) (names []string) {
	if o.Emergency.MayLocate("") {
		return nil
	}
	for page := (store.Page{Limit: maxPage}); ; {
		users, err := h.store.SIPUsersOf(ctx, store.Scope{CustomerID: o.CustomerID}, page)
		for _, u := range users {
			page.After = u.Address()
			if o.Emergency.MayLocate(u.Username) {
				continue
			}
			if len(names) == maxUnlocated {
				return append(names, "and others")
			}
			names = append(names, u.Username)
		}
		if err != nil || len(users) < maxPage {
			return names
		}
	}
}
