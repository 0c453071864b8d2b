package configfile

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/personaldata"
	"github.com/conclave-voice/conclave/store"
)

// The kinds in this file are a customer, its accounts, and the people and programs that work for it.

// Reasons for which the file lacks a field.
const (
	nested    = "the customer is the one under which the object stands"
	noSetting = "this is an option of a request, and no setting"
)

func customerKind() *kind {
	return define(kind{
		key: customersKey, noun: "customer", place: inCluster, table: fields.Customers, identity: []string{"name"},
		list: "list-customers", add: "add-customer", edit: "edit-customer",
		traits: map[string]traits{"name": named, "domain": {kept: true, tidy: tidyDomain}},
		extra:  []*field{extraField[bool]("blocked", "All its accounts are blocked", traits{kept: true, matches: hasBlock, write: blockCustomer})},
		view: func(_ *session, o *object, view body) {
			o.stored, o.values["blocked"] = view.text("blockedBy"), view.text("blockedBy") != ""
		},
	})
}

func blockCustomer(s *session, e *entry) error {
	operation := "unblock-customer"
	if e.wanted["blocked"] == true {
		operation = "block-customer"
	}
	_, err := s.change(e.request(operation))
	return err
}

// hasBlock leaves a reseller's block as it is, because an export does not say whose a block is.
func hasBlock(s *session, e *entry, _ string) bool {
	if e.given["blocked"] == true && e.object.stored == string(store.BlockedByReseller) && s.isOperator() {
		s.warn(e.at, "%s: a reseller has set its block, and can lift it; to prevent that, run conclave %s block", e, e.kind.key)
	}
	return e.wanted["blocked"] == e.object.values["blocked"]
}

// pricingKeys are the fields of an account that its customer cannot see.
var pricingKeys = []string{"tariff", "product"}

func accountKind() *kind {
	k := define(kind{
		key: accountsKey, noun: "account", place: inCustomer, table: fields.Accounts, identity: []string{"name"}, global: true,
		list: "list-accounts", add: "add-account", edit: "limit-account", remove: "remove-account",
		leftOut: map[string]string{"customer": nested, "opening-balance": noBalance, "balance": noBalance},
		traits: map[string]traits{
			"name": named, "tariff": {required: true, refers: tariffsKey},
			"product":     {kept: true, refers: productsKey}, // a customer's own export lacks it
			"blocked":     {kept: true, matches: hasBlock},   // an apply must not lift a block against fraud
			"low-balance": {optional: true}, "offline-credit": {optional: true}, "calls.to": {tidy: tidyPrefix},
		},
		view: func(_ *session, o *object, view body) {
			o.values["tariff"], o.values["product"] = view.text("tariffName"), view.text("productName")
			o.values["blocked"] = view["blocked"] == true && view.text("blockedBy") != string(store.BlockedWithCustomer)
			o.stored = view.text("blockedBy")
			markPrefixes(view, "calls.to", "")
		},
	})
	k.defaults = func(s *session, _ values) values {
		return s.defaultsFrom(k, func() any {
			return fields.AccountView(s.caller.Ceiling.Lowered(store.Account{Calls: store.SafeCallLimits()}, s.config.Country.DomesticCodes()))
		})
	}
	return k
}

const noBalance = "a balance is not configuration, and is set with conclave accounts top-up"

func applicationKind() *kind {
	return define(kind{
		key: applicationsKey, noun: "application", place: inCustomer, table: fields.Applications, identity: []string{"name"},
		list: "list-applications", add: "add-application", edit: "edit-application", remove: "remove-application", generated: "secret",
		leftOut: map[string]string{"replace-variables": noSetting, "new-secret": noSetting},
		traits: map[string]traits{
			"name": named, "account": payer, "script": {folder: "scripts", extension: ".yaml", concealed: true}, "home-site": {kept: true},
			"variables": {concealed: true}, "url": {concealed: true}, "fallback-url": {concealed: true}, "status-url": {concealed: true},
		},
		defaults: fixed(values{"dialect": "conclave"}),
		request: func(_ *session, e *entry, r *request) { // always, because a new script drops the variables that it is not given
			r.body["variables"], r.body["replaceVariables"] = e.wanted["variables"], true
		},
	})
}

// payer are the traits of the account that pays for an object's calls.
var payer = traits{required: true, refers: accountsKey, sole: true, tidy: tidyName}

func webhookKind() *kind {
	return define(kind{
		key: "webhooks", noun: "webhook", place: inCustomer, table: fields.Webhooks, identity: []string{"url"}, repeats: true,
		list: "list-webhooks", add: "add-webhook", remove: "remove-webhook", generated: "secret",
		leftOut: map[string]string{"customer": nested},
		traits: map[string]traits{"url": {concealed: true}, "events": {matches: func(_ *session, e *entry, _ string) bool {
			inOrder := func(v values) []string { return slices.Sorted(slices.Values(convert[[]string](v["events"]))) }
			return slices.Equal(inOrder(e.wanted), inOrder(e.object.values))
		}}},
	})
}

// isCaller is the reason for which a token or a person is not pruned.
const isCaller = "this request is made with it"

func personKind() *kind {
	const own = "each person sets that up"
	return define(kind{
		key: peopleKey, noun: "person", place: inCluster | inCustomer, table: fields.People, identity: []string{"email"},
		list: "list-people", add: "add-person", edit: "edit-person", remove: "remove-person",
		leftOut: map[string]string{"customer": nested, "has-authenticator": own, "has-provider": own},
		traits: map[string]traits{
			"email": {tidy: tidyEmail}, "name": {kept: true, tidy: tidyName}, "role": {required: true},
			"account": {kept: true, refers: accountsKey}, "sip-user": {refers: usersKey},
			// People change their passwords, so a file gives only the first.
			"password": {matches: func(_ *session, e *entry, _ string) bool { return e.object.stored == true }},
		},
		view: func(s *session, o *object, view body) {
			o.stored = view["hasPassword"]
			if o.id == string(s.caller.Person) {
				o.protected = isCaller
			}
		},
		complete: func(s *session, people []*object) error {
			owners, err := s.stage.RoomOwners(s.ctx)
			owns := map[string]bool{}
			for _, person := range owners {
				owns[string(person)] = true
			}
			for _, o := range people {
				if owns[o.id] {
					o.protected = "this person has rooms or recordings, which would go to the customer; run conclave people remove"
				}
			}
			return err
		},
	})
}

func tokenKind() *kind {
	optional := traits{optional: true}
	return define(kind{
		key: "tokens", noun: "token", place: inCluster | inCustomer, table: fields.Tokens, identity: []string{"name"}, repeats: true,
		list: "list-tokens", add: "add-token", edit: "edit-token", remove: "remove-token", generated: "secret",
		leftOut: map[string]string{"customer": nested},
		traits: map[string]traits{
			"role": {required: true}, "customers": {refers: customersKey}, "account": {refers: accountsKey}, "expires-at": {kept: true},
			"ceiling.to":         {tidy: tidyPrefix},
			"ceiling.per-minute": optional, "ceiling.at-once": optional, "ceiling.a-day": optional, "ceiling.credit-limit": optional,
		},
		view: func(s *session, o *object, view body) {
			markPrefixes(view, "ceiling.to", "")
			if names := convert[[]string](view["customerNames"]); names != nil { // the order of their ids differs between clusters
				o.values["customers"] = convert[[]any](slices.Sorted(slices.Values(names)))
			}
			expires := convert[time.Time](view["expiresAt"])
			o.expired = !expires.IsZero() && !expires.After(s.now)
			if o.id == string(s.caller.Token) {
				o.protected = isCaller
			}
		},
	})
}

// whose returns the part by which the ids of a customer's operations differ from the operator's.
func whose(p place) string {
	if p == inCustomer {
		return "customer-"
	}
	return ""
}

func brandingKind(p place) *kind {
	logo := traits{folder: "logos", extension: ".png", write: func(s *session, e *entry) error {
		r := request{operation: "upload-" + whose(p) + "logo", customer: e.customerID(), file: e.wanted.text("logo")}
		if r.file == "" {
			r.operation = "remove-" + whose(p) + "logo"
		}
		_, err := s.change(r)
		return err
	}}
	return define(kind{
		key: brandingKey, noun: "branding", place: p, table: fields.Branding,
		list: "get-" + whose(p) + "branding", edit: "edit-" + whose(p) + "branding",
		extra: []*field{extraField[string]("logo", "A PNG, JPEG or GIF file", logo)},
		complete: func(s *session, brands []*object) error {
			for _, o := range brands {
				b, err := s.stage.Brand(s.ctx, store.CustomerID(o.customer))
				var image []byte
				if b.Logo != "" && s.excerpt.Logos {
					image, err = s.stage.Logo(s.ctx, b.Logo)
				}
				if err != nil {
					return err
				}
				o.values["logo"] = string(image)
			}
			return nil
		},
	})
}

func retentionKind(p place) *kind {
	k := kind{key: "retention", noun: "retention", place: p, table: fields.Retention,
		list: "get-" + whose(p) + "retention", edit: "edit-" + whose(p) + "retention"}
	if p == inCustomer {
		const cluster = "only the cluster's retention has it"
		k.leftOut = map[string]string{"protection-days": cluster, "unauthorized-days": cluster, "max-unauthorized": cluster}
	} else {
		k.defaults = fixed(values{"protection-days": float64(*personaldata.PeriodsView(store.Periods{}).Protection)})
	}
	return define(k)
}
