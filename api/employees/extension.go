package employees

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

const firstExtension = "101"

// wellKnownEmergency are never suggested, because visitors dial them in any country.
var wellKnownEmergency = []string{"110", "112", "911", "999"}

func (h resource) defaults(ctx context.Context, c store.Customer, _ *lookup.InCustomer) (_ *rest.Reply[v1.EmployeeDefaults], err error) {
	var v v1.EmployeeDefaults
	if h.users.MayManage(ctx) {
		v.Extension, err = h.freeExtension(ctx, c.ID)
	}
	return &rest.Reply[v1.EmployeeDefaults]{Body: v}, err
}

func (h resource) freeExtension(ctx context.Context, c store.CustomerID) (string, error) {
	office, err := h.store.Office(ctx, c)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // a new customer has the default settings
		return "", err
	}
	ofUsers, others, err := h.store.Extensions(ctx, c)
	return nextExtension(ofUsers, others, func(digits string) bool {
		_, isCode := office.Match(digits)
		return isCode || h.country.LocalEmergency(digits)
	}), err
}

// nextExtension continues the customer's numbering. It counts up from the median, so that a fax at 900 does not matter.
func nextExtension(ofUsers, others []string, reserved func(string) bool) string {
	taken := map[string]bool{}
	for _, digits := range slices.Concat(ofUsers, others, wellKnownEmergency) {
		taken[digits] = true
	}
	start := firstExtension
	if len(ofUsers) > 0 {
		byValue := func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }
		start = slices.SortedFunc(slices.Values(ofUsers), byValue)[(len(ofUsers)-1)/2]
	}
	for n, _ := strconv.Atoi(start); ; n++ { // an extension has only digits
		if digits := fmt.Sprintf("%0*d", len(start), n); len(digits) > store.MaxExtension || !taken[digits] && !reserved(digits) {
			return digits
		}
	}
}
