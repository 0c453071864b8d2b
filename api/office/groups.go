package office

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// callGroups has the handlers that set groups up. Those of their present state are in agents.go.
type callGroups struct {
	store interface {
		lookup.Store
		store.Offices
		store.Prompts
		Draft(context.Context, func(context.Context, store.Draft) error) error
	}
	inviter backend.Inviter
	cluster backend.Cluster
	groups  *groups.State
	state   *officestate.State
	realm   string
	country telephone.Country
	now     func() time.Time

	recording RecordingGate
}

func registerCallGroups(s *rest.Server) {
	h := callGroups{
		store: s.Store, inviter: s.Inviter, groups: s.Groups, state: s.OfficeState,
		realm: s.Realm, country: s.Country, now: s.Now, recording: RecordingGate{s.Cluster, s.Store}, cluster: s.Cluster,
	}
	errs := []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/groups", ID: "list-groups", Tag: "Office",
		Summary: "List ring groups, queues, opening hours and menus", Access: auth.Reader}, rest.WithScope(h.list))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/groups", ID: "add-group", Tag: "Office",
		Summary: "Add a group", Access: auth.Manager, Status: http.StatusCreated, Errors: []int{http.StatusConflict}}, h.add)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/groups/{group}", ID: "get-group", Tag: "Office",
		Summary: "Show a group", Access: auth.Reader, Errors: errs}, h.get)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/groups/{group}", ID: "edit-group", Tag: "Office",
		Summary: "Change a group", Doc: "An agent who is no longer a member is logged out.",
		Access: auth.Manager, Errors: errs}, h.edit)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/groups/{group}", ID: "remove-group", Tag: "Office",
		Summary: "Remove a group", Doc: "The calls that wait in a queue are ended. A destination of opening hours or a menu cannot be removed.",
		Access: auth.Manager, Errors: errs}, h.remove)
}

// InGroup is a group in a path.
type InGroup struct {
	Group string `path:"group" maxLength:"255" doc:"Id, name or extension" example:"sales"`
	rest.Tenant
}

// find returns the group, and names it in the audit trail.
func (in InGroup) find(ctx context.Context, from backend.GroupFinder) (store.Group, error) {
	scope, err := in.Scope(auth.CallerOf(ctx))
	if err != nil {
		return store.Group{}, err
	}
	found, err := from.FindGroups(ctx, scope, in.Group)
	if err != nil {
		return store.Group{}, err
	}
	if len(found) > 1 {
		return store.Group{}, problem.New(http.StatusConflict,
			"group %q: several customers have one; name the customer, or give an id", in.Group)
	}
	g := found[0]
	rest.SetAuditObject(ctx, store.Object{Kind: "group", ID: string(g.ID), Name: g.Name}, g.CustomerID)
	return g, nil
}

func GroupView(g store.Group) v1.Group {
	v := v1.Group{
		ID: string(g.ID), CustomerID: string(g.CustomerID), AccountID: string(g.AccountID), Name: g.Name, Extension: g.Extension,
		Kind: string(g.Kind), Strategy: string(g.Strategy), Members: append([]string{}, g.Members...), Fallback: g.Fallback,
		RingSeconds: int(g.RingTime / time.Second), WrapUpSeconds: int(g.WrapUp / time.Second), CreatedAt: g.CreatedAt,
		RecordCalls:      g.RecordCalls,
		AnnouncePosition: g.AnnouncePosition, Callback: g.Callback, Hours: hoursView(g.Hours), Menu: menuView(g.Menu),
		FallbackWithoutAgents: g.FallbackWithoutAgents,
	}
	if g.Kind == store.GroupQueue {
		v.MaxWaitSeconds, v.MaxWaiting = int(g.LongestWait()/time.Second), g.MostWaiting()
	}
	return v
}

func groupLabels(g *v1.Group) []lookup.Label {
	return []lookup.Label{{ID: g.CustomerID, Name: &g.CustomerName}, {ID: g.AccountID, Name: &g.AccountName}}
}

func (h callGroups) list(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Group]], error) {
	rows, err := h.store.ListGroups(ctx, scope, in.Page())
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(g store.Group) string { return string(g.ID) }, func(g store.Group) v1.Group {
		v := GroupView(g)
		v.Now = hoursStatus(h.groups, g)
		return v
	})
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, groupLabels)
}

func (h callGroups) get(ctx context.Context, in *InGroup) (*rest.Reply[v1.Group], error) {
	g, err := in.find(ctx, h.store)
	if err != nil {
		return nil, err
	}
	return lookup.Labelled(ctx, h.store, GroupView(g), groupLabels)
}

func (h callGroups) add(ctx context.Context, in *struct{ Body v1.NewGroup }) (*rest.Reply[v1.Group], error) {
	b := in.Body
	account, err := lookup.AccountIn(ctx, h.store, b.Account)
	if err != nil {
		return nil, err
	}
	others, err := h.store.ListGroups(ctx, store.Scope{CustomerID: account.CustomerID}, store.Page{Limit: store.MaxGroups})
	if err != nil {
		return nil, err
	}
	if len(others) >= store.MaxGroups {
		return nil, refusal.Mark(problem.New(http.StatusConflict,
			"the customer has %d groups, which is the limit; remove one", store.MaxGroups), "", "limit", "max", store.MaxGroups)
	}
	g := store.Group{ID: store.NewGroupID(), CustomerID: account.CustomerID, AccountID: account.ID, CreatedAt: h.now()}
	g.Kind, g.Strategy = store.GroupRing, store.RingAll
	if b.Kind != nil && store.GroupKind(*b.Kind) == store.GroupQueue {
		g.Strategy = store.RingLongestIdle
	}
	return h.save(ctx, g, &b.Name, b.GroupSettings)
}

func (h callGroups) edit(ctx context.Context, in *struct {
	InGroup
	Body v1.GroupEdit
}) (*rest.Reply[v1.Group], error) {
	g, err := in.find(ctx, h.store)
	if err != nil {
		return nil, err
	}
	if in.Body.Account != nil {
		account, err := lookup.AccountIn(ctx, h.store, *in.Body.Account)
		if err != nil {
			return nil, err
		}
		g.AccountID = account.ID
		if account.CustomerID != g.CustomerID {
			return nil, problem.New(http.StatusUnprocessableEntity, "account %q: write an account of the group's customer", account.Name)
		}
	}
	return h.save(ctx, g, in.Body.Name, in.Body.GroupSettings)
}

// save applies and checks the given settings, and stores the group.
func (h callGroups) save(ctx context.Context, g store.Group, name *string, b v1.GroupSettings) (_ *rest.Reply[v1.Group], err error) {
	old := g
	if name != nil {
		if g.Name, err = store.CleanName(*name); err != nil {
			return nil, err
		}
	}
	setGroupSettings(&g, b)
	err = cmp.Or(checkKind(old, g), setHours(&g, b.Hours), h.setMenu(ctx, &g, b.Menu))
	if err != nil {
		return nil, err
	}
	if g.RecordCalls && !old.RecordCalls {
		if err := h.recording.Check(ctx, g.CustomerID); err != nil {
			return nil, err
		}
	}
	if err := h.checkUpgraded(g); err != nil {
		return nil, err
	}
	var members []store.SIPUser
	if b.Members != nil {
		if members, err = h.setMembers(ctx, &g, *b.Members); err != nil {
			return nil, err
		}
	}
	if err := h.checkDialledAs(ctx, g); err != nil {
		return nil, err
	}
	if err := h.checkDestinations(ctx, &g, old); err != nil {
		return nil, err
	}
	if err := h.put(ctx, g, old.Name); err != nil {
		return nil, err
	}
	if b.Members != nil {
		if err := backend.AfterSave(ctx, func(context.Context) error { return h.groups.KeepLogins(g, members) }); err != nil {
			return nil, err
		}
	}
	view := GroupView(g)
	view.Warnings = holidayWarnings(b.Hours)
	return lookup.Labelled(ctx, h.store, view, groupLabels)
}

// checkUpgraded refuses settings that an older node lacks. It does not name that node, which is not for customers.
func (h callGroups) checkUpgraded(g store.Group) error {
	var feature membership.Feature
	var field string
	switch {
	case g.FallbackWithoutAgents:
		feature, field = membership.QueueFallback, "fallbackWithoutAgents"
	case g.Hours != nil && slices.ContainsFunc(g.Hours.Holidays, func(d week.Holiday) bool { return !d.IsPlain() }):
		feature, field = membership.HolidayRules, "hours.holidays"
	}
	if feature == "" || h.cluster.Supports(feature) == nil {
		return nil
	}
	err := problem.New(http.StatusConflict, "all nodes must be upgraded for %s; try again after the upgrade", feature)
	return refusal.Mark(err, field, "group-upgrade")
}

// checkKind refuses a kind that the group cannot take. old has no name if the group is new.
func checkKind(old, g store.Group) error {
	if old.Name != "" && old.Kind != g.Kind && !(old.Kind.HasMembers() && g.Kind.HasMembers()) {
		return problem.New(http.StatusUnprocessableEntity, "kind: %s cannot become %s; add another group", old.Kind, g.Kind)
	}
	return nil
}

// setGroupSettings applies the settings that the store checks.
func setGroupSettings(g *store.Group, b v1.GroupSettings) {
	if b.Extension != nil {
		g.Extension = strings.TrimSpace(*b.Extension)
	}
	if b.Kind != nil {
		g.Kind = store.GroupKind(*b.Kind)
		if g.Kind == store.GroupRing {
			g.RecordCalls = false
			g.MaxWait, g.MaxWaiting, g.WrapUp, g.AnnouncePosition, g.Callback, g.FallbackWithoutAgents = 0, 0, 0, false, false, false
		}
	}
	if b.Strategy != nil {
		g.Strategy = store.Strategy(*b.Strategy)
	}
	fields.ApplySeconds(&g.RingTime, b.RingSeconds)
	fields.ApplySeconds(&g.MaxWait, b.MaxWaitSeconds)
	fields.ApplySeconds(&g.WrapUp, b.WrapUpSeconds)
	fields.Apply(&g.Fallback, b.Fallback)
	fields.Apply(&g.RecordCalls, b.RecordCalls)
	fields.Apply(&g.MaxWaiting, b.MaxWaiting)
	fields.Apply(&g.AnnouncePosition, b.AnnouncePosition)
	fields.Apply(&g.Callback, b.Callback)
	fields.Apply(&g.FallbackWithoutAgents, b.FallbackWithoutAgents)
}

// setMembers takes names or extensions, and returns their users.
func (h callGroups) setMembers(ctx context.Context, g *store.Group, names []string) (members []store.SIPUser, _ error) {
	g.Members = nil
	for _, name := range names {
		name = strings.TrimSpace(name)
		u, err := h.colleague(ctx, g.CustomerID, name)
		if errors.Is(err, store.ErrNotFound) {
			u, err = h.store.SIPUserByExtension(ctx, g.CustomerID, name)
		}
		switch {
		case errors.Is(err, store.ErrNotFound) || err == nil && u.Realm != h.realm:
			return nil, refusal.Mark(problem.New(http.StatusUnprocessableEntity,
				"member %.64q: write the name or extension of a SIP user of the customer%s",
				name, lookup.MemberHint(ctx, h.store, g.CustomerID, name)), "members", "unknown-user", "name", name)
		case err != nil:
			return nil, err
		case slices.Contains(g.Members, u.Username):
			return nil, refusal.Mark(problem.New(http.StatusUnprocessableEntity,
				"member %q: it is in the list twice; remove one", u.Username), "members", "duplicate")
		}
		g.Members, members = append(g.Members, u.Username), append(members, u)
	}
	return members, nil
}

// colleague returns store.ErrNotFound for another customer's user too.
func (h callGroups) colleague(ctx context.Context, customer store.CustomerID, name string) (store.SIPUser, error) {
	u, err := lookup.UserFor(ctx, h.store, h.realm, customer, name)
	if err == nil {
		_, err = h.store.Account(ctx, store.Scope{CustomerID: customer}, u.AccountID)
	}
	return u, err
}

// checkDialledAs refuses a name or an extension that a user's name would hide, or that would hide an emergency number.
func (h callGroups) checkDialledAs(ctx context.Context, g store.Group) error {
	for _, as := range [][2]string{{"name", g.Name}, {"extension", g.Extension}} {
		field, dialled := as[0], as[1]
		if _, err := h.colleague(ctx, g.CustomerID, dialled); err == nil {
			return refusal.Mark(problem.New(http.StatusConflict, "%q is the name of a SIP user; choose another for the group", dialled),
				field, "taken")
		} else if !errors.Is(err, store.ErrNotFound) {
			return fmt.Errorf("look for a SIP user %q: %w", dialled, err)
		}
	}
	return CheckNotEmergency(h.country, g.Extension)
}

func (h callGroups) remove(ctx context.Context, in *InGroup) (*rest.Empty, error) {
	g, err := in.find(ctx, h.store)
	if err == nil {
		err = CheckUnused(ctx, h.store, g.CustomerID, g.Name, func(other store.Group) bool { return other.LeadsTo(g) })
	}
	if err == nil {
		err = h.store.DeleteGroup(ctx, store.Scope{CustomerID: g.CustomerID}, g.ID)
	}
	if err != nil {
		return nil, err
	}
	return &rest.Empty{}, backend.AfterSave(ctx, func(context.Context) error {
		return errors.Join(h.groups.KeepLogins(g, nil), h.groups.Night.Delete(g))
	})
}
