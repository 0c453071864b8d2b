package api

import (
	"context"
	"net/http"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type ruleResource struct {
	store store.CallRules
}

func registerRules(s *server) {
	h := ruleResource{store: s.Store}
	register(s, endpoint{method: http.MethodGet, path: "/call-rules", id: "list-call-rules", tag: "Callers",
		summary: "List call-handling rules",
		doc:     "The first rule whose fields all match decides how a call is authorized. A call that matches none is rejected.",
		access:  auth.Operator}, h.listRules)
	register(s, endpoint{method: http.MethodPost, path: "/call-rules", id: "add-call-rule", tag: "Callers",
		summary: "Add a call-handling rule", access: auth.Operator, status: http.StatusCreated, errors: []int{http.StatusConflict}}, h.addRule)
	register(s, endpoint{method: http.MethodPatch, path: "/call-rules/{rule}", id: "edit-call-rule", tag: "Callers",
		summary: "Change a call-handling rule", access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, h.editRule)
	register(s, endpoint{method: http.MethodDelete, path: "/call-rules/{rule}", id: "remove-call-rule", tag: "Callers",
		summary: "Remove a call-handling rule", access: auth.Operator, errors: []int{http.StatusNotFound}}, h.removeRule)
}

func ruleView(r store.CallRule) v1.CallRule {
	view := v1.CallRule{ID: string(r.ID), Position: r.Position, Transport: r.Transport, Called: r.Called, Action: string(r.Action)}
	if r.Source.IsValid() {
		view.Source = r.Source.String()
	}
	return view
}

func (h ruleResource) listRules(ctx context.Context, _ *none) (*reply[v1.Page[v1.CallRule]], error) {
	rows, err := h.store.ListCallRules(ctx)
	if err != nil {
		return nil, err
	}
	return whole(rows, ruleView), nil
}

func (h ruleResource) addRule(ctx context.Context, in *struct{ Body v1.NewCallRule }) (*reply[v1.CallRule], error) {
	b := in.Body
	r := store.CallRule{ID: store.NewRuleID(), Position: b.Position, Transport: b.Transport, Called: telephone.Pattern(b.Called),
		Action: store.RuleAction(b.Action)}
	if err := setSource(&r, b.Source); err != nil {
		return nil, err
	}
	if err := h.store.CreateCallRule(ctx, r); err != nil {
		return nil, err
	}
	return &reply[v1.CallRule]{ruleView(r)}, nil
}

// setSource parses a network. Empty text matches any source.
func setSource(r *store.CallRule, text string) (err error) {
	r.Source = (netip.Prefix{})
	if text == "" {
		return nil
	}
	if r.Source, err = netip.ParsePrefix(text); err != nil {
		return problem.New(http.StatusUnprocessableEntity, "source %q: write a network in CIDR form, such as 192.0.2.0/24 or 2001:db8::/32",
			text)
	}
	return nil
}

func (h ruleResource) editRule(ctx context.Context, in *struct {
	Rule string `path:"rule" maxLength:"64"`
	Body v1.CallRuleEdit
}) (*reply[v1.CallRule], error) {
	rules, err := h.store.ListCallRules(ctx)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(rules, func(r store.CallRule) bool { return string(r.ID) == in.Rule })
	if at < 0 {
		return nil, problem.New(http.StatusNotFound, "call rule %s not found; list the rules to check its id", in.Rule)
	}
	r, b := rules[at], in.Body
	set(&r.Position, b.Position)
	set(&r.Transport, b.Transport)
	set((*string)(&r.Action), b.Action)
	if b.Called != nil {
		r.Called = telephone.Pattern(*b.Called)
	}
	if b.Source != nil {
		if err := setSource(&r, *b.Source); err != nil {
			return nil, err
		}
	}
	if err := h.store.UpdateCallRule(ctx, r); err != nil {
		return nil, err
	}
	return &reply[v1.CallRule]{ruleView(r)}, nil
}

func (h ruleResource) removeRule(ctx context.Context, in *struct {
	Rule string `path:"rule" maxLength:"64"`
}) (*empty, error) {
	return &empty{}, h.store.DeleteCallRule(ctx, store.RuleID(in.Rule))
}
