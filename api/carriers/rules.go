package carriers

import (
	"context"
	"net/http"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type ruleResource struct {
	store store.CallRules
}

func registerRules(s *rest.Server) {
	h := ruleResource{store: s.Store}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/call-rules", ID: "list-call-rules", Tag: "Callers",
		Summary: "List call-handling rules",
		Doc:     "The first rule whose fields all match decides how a call is authorized. A call that matches none is rejected.",
		Access:  auth.Operator}, h.listRules)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/call-rules", ID: "add-call-rule", Tag: "Callers",
		Summary: "Add a call-handling rule", Access: auth.Operator, Status: http.StatusCreated, Errors: []int{http.StatusConflict}}, h.addRule)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/call-rules/{rule}", ID: "edit-call-rule", Tag: "Callers",
		Summary: "Change a call-handling rule", Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.editRule)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/call-rules/{rule}", ID: "remove-call-rule", Tag: "Callers",
		Summary: "Remove a call-handling rule", Access: auth.Operator, Errors: []int{http.StatusNotFound}}, h.removeRule)
}

func RuleView(r store.CallRule) v1.CallRule {
	view := v1.CallRule{ID: string(r.ID), Position: r.Position, Transport: r.Transport, Called: r.Called, Action: string(r.Action)}
	if r.Source.IsValid() {
		view.Source = r.Source.String()
	}
	return view
}

func (h ruleResource) listRules(ctx context.Context, _ *rest.None) (*rest.Reply[v1.Page[v1.CallRule]], error) {
	rows, err := h.store.ListCallRules(ctx)
	if err != nil {
		return nil, err
	}
	return rest.Unpaged(rows, RuleView), nil
}

func (h ruleResource) addRule(ctx context.Context, in *struct{ Body v1.NewCallRule }) (*rest.Reply[v1.CallRule], error) {
	b := in.Body
	r := store.CallRule{ID: store.NewRuleID(), Position: b.Position, Transport: b.Transport, Called: telephone.Pattern(b.Called),
		Action: store.RuleAction(b.Action)}
	if err := setSource(&r, b.Source); err != nil {
		return nil, err
	}
	if err := h.store.CreateCallRule(ctx, r); err != nil {
		return nil, err
	}
	return &rest.Reply[v1.CallRule]{Body: RuleView(r)}, nil
}

// setSource parses a network. Empty text matches any source.
func setSource(r *store.CallRule, text string) (err error) {
	r.Source = (netip.Prefix{})
	if text == "" {
		return nil
	}
	if r.Source, err = netip.ParsePrefix(text); err != nil {
		return problem.New(http.StatusUnprocessableEntity,
			"source %q: write a network in CIDR form, such as 192.0.2.0/24 or 2001:db8::/32", text)
	}
	return nil
}

func (h ruleResource) editRule(ctx context.Context, in *struct {
	Rule string `path:"rule" maxLength:"64"`
	Body v1.CallRuleEdit
}) (*rest.Reply[v1.CallRule], error) {
	rules, err := h.store.ListCallRules(ctx)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(rules, func(r store.CallRule) bool { return string(r.ID) == in.Rule })
	if at < 0 {
		return nil, problem.New(http.StatusNotFound, "call rule %s not found; list the rules to check its id", in.Rule)
	}
	r, b := rules[at], in.Body
	fields.Apply(&r.Position, b.Position)
	fields.Apply(&r.Transport, b.Transport)
	fields.Apply((*string)(&r.Action), b.Action)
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
	return &rest.Reply[v1.CallRule]{Body: RuleView(r)}, nil
}

func (h ruleResource) removeRule(ctx context.Context, in *struct {
	Rule string `path:"rule" maxLength:"64"`
}) (*rest.Empty, error) {
	return &rest.Empty{}, h.store.DeleteCallRule(ctx, store.RuleID(in.Rule))
}
