package configfile

import (
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// The kinds in this file belong to the operator: prices, trunks and screening.

// named are the traits of an object's name.
var named = traits{tidy: tidyName}

// fixed returns defaults that depend on nothing.
func fixed(v values) func(*session, values) values { return func(*session, values) values { return v } }

func tariffKind() *kind {
	return define(kind{
		key: tariffsKey, noun: "tariff", place: inCluster, table: fields.Tariffs, identity: []string{"name"},
		list: "list-tariffs", add: "add-tariff", edit: "set-tariff-waiting", remove: "remove-tariff",
		traits:   map[string]traits{"name": named, "currency": {required: true, tidy: tidyUpper}},
		extra:    []*field{ratesField()},
		defaults: fixed(values{"waiting": "free"}),
	})
}

func productKind() *kind {
	return define(kind{
		key: productsKey, noun: "product", place: inCluster, table: fields.Products, identity: []string{"name"},
		list: "list-products", add: "put-product", edit: "put-product", remove: "remove-product",
		traits: map[string]traits{
			"name": named, "currency": {required: true, tidy: tidyUpper}, "services": {required: true, refers: tariffsKey, member: "tariff"},
		},
		view: func(_ *session, _ *object, view body) { markPrefixes(view, "services", "prefix") },
	})
}

// hasSecret is the matches of a secret that the hook complete has put into an object.
func hasSecret(_ *session, e *entry, secret string) bool { return e.object.stored == secret }

func carrierKind() *kind {
	return define(kind{
		key: carriersKey, noun: "carrier", place: inCluster, table: fields.Carriers, identity: []string{"name"},
		list: "list-carriers", add: "put-carrier", edit: "put-carrier", remove: "remove-carrier",
		traits: map[string]traits{
			"name": named, "address": {required: true}, "tariff": {refers: tariffsKey}, "password": {matches: hasSecret},
			"off":         {kept: true}, // an apply must not undo what somebody did in an outage
			"sip.headers": {concealed: true},
		},
		defaults: fixed(values{"transport": "udp", "before": "+"}),
		complete: func(s *session, carriers []*object) error {
			for _, o := range carriers {
				c, err := s.stage.CarrierNamed(s.ctx, o.id)
				if err != nil {
					return err
				}
				o.stored = c.Password
			}
			return nil
		},
		request: func(s *session, e *entry, r *request) {
			if e.object == nil && e.wanted["username"] != "" && e.given["password"] == nil {
				s.warn(e.at, "%s has a username and no password, which an export leaves out; add password: {env: NAME}", e)
			}
			// The operation keeps these two unless it gets them.
			if r.body["sip"] == nil {
				r.body["sip"] = body{}
			}
			if e.given["password"] == "" {
				r.body["password"] = ""
			}
		},
	})
}

func routeKind() *kind {
	return define(kind{
		key: "routes", noun: "route", place: inCluster, table: fields.Routes,
		identity: []string{"carrier", "prefix", "kind", "country", "when"}, repeats: true, replaces: true,
		list: "list-routes", add: "add-route", remove: "remove-route",
		traits: map[string]traits{
			"carrier": {refers: carriersKey, tidy: tidyName}, "country": {tidy: tidyUpper}, "when": {tidy: tidyWeekSpan},
			"prefix": {tidy: func(s *session, v values, text string) string {
				if v.text("kind") != "" { // short and emergency numbers are not international
					return text
				}
				return tidyPrefix(s, v, text)
			}},
		},
		defaults: fixed(values{"weight": 1.0}),
		view: func(_ *session, _ *object, view body) {
			if view.text("kind") == "" {
				markPrefixes(view, "prefix", "")
			}
		},
	})
}

func callRuleKind() *kind {
	return define(kind{
		key: "call-rules", noun: "call rule", place: inCluster, table: fields.CallRules, identity: []string{"position"},
		list: "list-call-rules", add: "add-call-rule", edit: "edit-call-rule", remove: "remove-call-rule",
		traits: map[string]traits{"action": {required: true}},
	})
}

func pushGatewayKind() *kind {
	return define(kind{
		key: "push-gateways", noun: "push gateway", place: inCluster, table: fields.PushGateways, identity: []string{"name"},
		list: "list-push-gateways", add: "put-push-gateway", edit: "put-push-gateway", remove: "remove-push-gateway", generated: "secret",
		traits: map[string]traits{"provider": {required: true}, "url": {required: true, concealed: true}, "secret": {
			matches: func(s *session, e *entry, secret string) bool { return secret == "" || hasSecret(s, e, secret) },
		}},
		complete: func(s *session, gateways []*object) error {
			stored, err := sqlstore.NewPushGateways(s.stage.Store, store.MaxPushGateways).List(s.ctx)
			secrets := map[string]string{}
			for _, g := range stored {
				secrets[string(g.ID)] = g.Secret
			}
			for _, o := range gateways {
				o.stored = secrets[o.id]
			}
			return err
		},
	})
}

func holdKind() *kind {
	return define(kind{
		key: "holds", noun: "legal hold", place: inCluster, table: fields.Holds, identity: []string{"reason", "customer", "number"},
		repeats: true, list: "list-holds", add: "add-hold", remove: "remove-hold",
		traits: map[string]traits{"customer": {refers: customersKey, tidy: tidyName}, "number": {tidy: tidyNumber}},
		view: func(s *session, o *object, view body) { // a hold outlives its customer, whom no file can name then
			o.private = view["customerId"] != nil && s.state.byID[view.text("customerId")] == nil
		},
	})
}
