package office

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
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
	v.Emergency.Warnings = append(v.Emergency.Warnings, h.unmailed(ctx, o)...)
	return v
}

// unmailed warns of the front desk's e-mail addresses that get nothing, or that it has none. A failed query proves nothing.
func (h emergencySettings) unmailed(ctx context.Context, o store.Office) (warnings []string) {
	withoutAddress := 0
	for _, name := range o.Emergency.FrontDesk {
		user, err := h.store.SIPUser(ctx, h.realm, name)
		if err != nil {
			continue
		}
		if user.Email == "" {
			withoutAddress++
		} else if err := h.checkMailed(ctx, o.CustomerID, user.Email); err != nil {
			warnings = append(warnings, fmt.Sprintf("%s gets no e-mail about emergency calls: %s.", name, err))
		}
	}
	if withoutAddress > 0 && withoutAddress == len(o.Emergency.FrontDesk) {
		return []string{"Nobody gets e-mail about emergency calls: give a user of the front desk an e-mail address."}
	}
	return warnings
}

// checkMailed returns an error if nothing is sent to a user's e-mail address.
func (h emergencySettings) checkMailed(ctx context.Context, customer store.CustomerID, email string) error {
	address, _, err := store.CleanEmail(email)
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
	if h.lacksNumber(ctx, o.CustomerID) {
		warnings = append(warnings, "The customer has no phone number, so an emergency service may be unable to call back.")
	}
	locations := LocationsByNumber(o)
	for _, number := range slices.Sorted(maps.Keys(locations)) {
		n, err := h.store.AccessNumberByNumber(ctx, number)
		if errors.Is(err, store.ErrNotFound) || err == nil && n.CustomerID != o.CustomerID {
			warnings = append(warnings, fmt.Sprintf("%s is not the customer's number, so emergency calls from %q show another.",
				number, locations[number][0]))
		}
	}
	return warnings
}

// LocationsByNumber returns the sorted names of the locations that have each number.
func LocationsByNumber(o store.Office) map[string][]string {
	names := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(o.Emergency.Locations)) {
		if number := o.Emergency.Locations[name].Number; number != "" {
			names[number] = append(names[number], name)
		}
	}
	return names
}

// lacksNumber queries the store, because the route table gets a new number only after seconds. A failed query proves nothing.
func (h emergencySettings) lacksNumber(ctx context.Context, customer store.CustomerID) bool {
	for page := (store.Page{Limit: rest.MaxPage}); ; {
		numbers, err := h.store.ListAccessNumbers(ctx, store.Scope{CustomerID: customer}, page)
		for _, n := range numbers {
			if n.CustomerID == customer && len(n.Number) > store.MaxExtension {
				return false
			}
			page.After = string(n.ID)
		}
		if err != nil || len(numbers) < rest.MaxPage {
			return err == nil
		}
	}
}

// unlocated returns the first users whom no location can match.
func (h emergencySettings) unlocated(ctx context.Context, o store.Office) (names []string) {
	if o.Emergency.MayLocate("") {
		return nil
	}
	for page := (store.Page{Limit: rest.MaxPage}); ; {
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
		if err != nil || len(users) < rest.MaxPage {
			return names
		}
	}
}
