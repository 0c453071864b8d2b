package office

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// checkDestinations puts the destinations that a change has set into their stored form, unless the group's account could not call one.
func (h callGroups) checkDestinations(ctx context.Context, g *store.Group, old store.Group) (err error) {
	before := old.Destinations()
	g.GroupSettings = g.MapDestinations(func(field, to string) string {
		to = strings.TrimSpace(to)
		if to != "" && to == old.Name {
			to = g.Name
		}
		if err == nil && to != "" && to != before[field] {
			to, err = h.checkDestination(ctx, *g, field, to)
		}
		return to
	})
	return err
}

func (h callGroups) checkDestination(ctx context.Context, g store.Group, field, to string) (string, error) {
	if err := store.ValidateDestination(field, to); err != nil {
		return "", err
	}
	switch itself := g.IsDialledAs(to); {
	case itself && g.Menu != nil && field != store.FallbackField: // the key repeats the greeting
		return g.Name, nil
	case itself:
		return "", refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"%s %q: it is the group itself; choose another destination", field, to), store.FieldPath(field), "destination-itself")
	}
	target, err := h.inviter.Explain(ctx, outbound.Query{Dialled: to, Account: g.AccountID, Forwarding: true})
	if errors.Is(err, dialplan.ErrUnknown) {
		err = fmt.Errorf("%w%s", err, lookup.MemberHint(ctx, h.store, g.CustomerID, to))
	}
	if err != nil && outbound.StatusOf(err) != http.StatusServiceUnavailable {
		err = refusal.From(problem.New(http.StatusUnprocessableEntity, "%s %q: %s", field, to, err), store.FieldPath(field), err)
	}
	if !g.Kind.HasMembers() && (target.Kind == dialplan.SIPUser || target.Kind == dialplan.Group) {
		return target.Name, err // references follow a name, but an extension may be given to another
	}
	return target.Dialable(to), err
}

// CheckUnused refuses the removal of something that a customer's opening hours or menus need.
func CheckUnused(ctx context.Context, from store.Offices, customer store.CustomerID, name string, needs func(store.Group) bool) error {
	all, err := from.ListGroups(ctx, store.Scope{CustomerID: customer}, store.Page{Limit: store.MaxGroups})
	if i := slices.IndexFunc(all, func(g store.Group) bool { return !g.Kind.HasMembers() && needs(g) }); i >= 0 {
		return refusal.Mark(problem.New(http.StatusConflict, "%s is used by the %s %q; change that first", name, all[i].Kind, all[i].Name),
			"", "used-by", "name", all[i].Name)
	}
	return err
}

// put stores a group. The references to its old name follow it.
func (h callGroups) put(ctx context.Context, g store.Group, oldName string) error {
	if cmp.Or(oldName, g.Name) == g.Name {
		return h.store.PutGroup(ctx, g)
	}
	err := h.store.Draft(ctx, func(ctx context.Context, d store.Draft) error { return d.RenameGroup(ctx, h.realm, g) })
	if err != nil {
		return err
	}
	renaming := drafts.Renaming{Customer: g.CustomerID, Old: oldName, New: g.Name}
	return backend.AfterSave(ctx, func(context.Context) error { return renaming.Follow(h.state) })
}
