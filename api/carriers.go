package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

// TestCalls makes test calls from this node; a trunk.Tester.
type TestCalls interface {
	Call(ctx context.Context, ways []routing.Route, to trunk.Call) (trunk.TestReport, error)
}

type carrierResource struct {
	store interface {
		lookups
		store.Carriers
		Records
	}
	routes    *trunk.RouteTable
	health    *trunk.CarrierHealth
	inviter   Inviter
	cluster   Cluster
	testCalls TestCalls
	country   telephone.Country
}

func registerCarriers(s *server) {
	h := carrierResource{
		store: s.Store, routes: s.Trunks, health: s.Carriers, inviter: s.Inviter, testCalls: s.TestCalls, country: s.Country,
		cluster: s.Cluster,
	}
	register(s, endpoint{method: http.MethodGet, path: "/carriers", id: "list-carriers", tag: "Calls to the outside",
		summary: "List carriers", access: auth.Operator}, h.listCarriers)
	register(s, endpoint{method: http.MethodPut, path: "/carriers/{carrier}", id: "put-carrier", tag: "Calls to the outside",
		summary: "Create or replace a carrier", doc: "The carrier is created if it does not exist.",
		access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, h.putCarrier)
	register(s, endpoint{method: http.MethodGet, path: "/carriers/{carrier}", id: "get-carrier", tag: "Calls to the outside",
		summary: "Show a carrier", access: auth.Operator, errors: []int{http.StatusNotFound}}, withFound(h.carrier, h.getCarrier))
	register(s, endpoint{method: http.MethodPatch, path: "/carriers/{carrier}", id: "edit-carrier", tag: "Calls to the outside",
		summary: "Rename a carrier, or switch it off or on", doc: "Its other settings are unchanged. Past calls keep the old name.",
		access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, h.editCarrier)
	register(s, endpoint{method: http.MethodDelete, path: "/carriers/{carrier}", id: "remove-carrier", tag: "Calls to the outside",
		summary: "Remove a carrier and its routes", access: auth.Operator, errors: []int{http.StatusNotFound}},
		withFound(h.carrier, h.removeCarrier))
	register(s, endpoint{method: http.MethodGet, path: "/routes", id: "list-routes", tag: "Calls to the outside",
		summary: "List routes", access: auth.Operator}, h.listRoutes)
	register(s, endpoint{method: http.MethodPost, path: "/routes", id: "add-route", tag: "Calls to the outside",
		summary: "Add a route", doc: "Matching routes are ordered by longest prefix, then priority, then carrier cost, then weight.",
		access: auth.Operator, status: http.StatusCreated, errors: []int{http.StatusConflict}}, h.addRoute)
	register(s, endpoint{method: http.MethodDelete, path: "/routes/{route}", id: "remove-route", tag: "Calls to the outside",
		summary: "Remove a route", access: auth.Operator, errors: []int{http.StatusNotFound}}, h.removeRoute)
	register(s, endpoint{method: http.MethodGet, path: "/ways/{number}", id: "list-ways", tag: "Calls to the outside",
		summary: "List the carriers that a call to a number would use now",
		doc:     "In the order in which they would be tried. There are none for an access number.",
		access:  auth.Operator}, h.listWays)
	register(s, endpoint{method: http.MethodGet, path: "/carrier-usage", id: "list-carrier-usage", tag: "Calls to the outside",
		summary: "Show revenue and cost by carrier", access: auth.Operator}, h.listCarrierUsage)
	register(s, endpoint{method: http.MethodPost, path: "/test-calls", id: "make-test-call", tag: "Calls to the outside",
		summary: "Place a test call through a carrier",
		doc:     "The callee hears a test announcement. The response is sent when the call ends, after up to a minute.",
		access:  auth.Operator, streaming: true, errors: []int{http.StatusNotFound}}, h.makeTestCall)
}

func carrierView(c store.Carrier) v1.Carrier {
	return v1.Carrier{ID: string(c.ID), Name: c.Name, Address: c.Address, Transport: c.Transport, Username: c.Username, Before: c.Before,
		Codecs: append([]string{}, c.Codecs...), TariffID: string(c.TariffID), Off: c.Off, Register: c.Registers, AtOnce: c.AtOnce,
		PerSecond: c.PerSecond, SIP: carrierSIPView(c.SIP)}
}

// carrierNow is a carrier with how it is.
func (h carrierResource) carrierNow(c store.Carrier) v1.Carrier {
	v, is := carrierView(c), h.health.Condition(c)
	v.State = v1.CarrierState{Calls: is.Calls, RestsSince: is.DownSince, Reached: is.Reached, Registered: is.Registered, Problem: is.Problem}
	return v
}

// carrier finds one by id or name.
func (h carrierResource) carrier(ctx context.Context, idOrName string) (store.Carrier, error) {
	c, err := h.store.CarrierNamed(ctx, idOrName)
	if errors.Is(err, store.ErrNotFound) {
		err = problem.New(http.StatusNotFound, "carrier %q not found; list the carriers to check its id or name", idOrName)
	}
	return c, err
}

// InCarrier is a carrier in a path.
type InCarrier struct {
	Carrier string `path:"carrier" minLength:"1" maxLength:"255" doc:"Id or name" example:"Example Telecom"`
}

func (in InCarrier) idOrName() string { return in.Carrier }

func (h carrierResource) listCarriers(ctx context.Context, in *struct{ SearchPaging }) (*reply[v1.Page[v1.Carrier]], error) {
	rows, err := h.store.ListCarriers(ctx, in.page())
	if err != nil {
		return nil, err
	}
	out := pageOf(in.page(), rows, func(c store.Carrier) string { return string(c.ID) }, h.carrierNow)
	return out, named(ctx, h.store, out.Body.Items, carrierLabels)
}

func carrierLabels(c *v1.Carrier) []label { return []label{{c.TariffID, &c.TariffName}} }

func (h carrierResource) getCarrier(ctx context.Context, c store.Carrier, _ *InCarrier) (*reply[v1.Carrier], error) {
	return answerNamed(ctx, h.store, h.carrierNow(c), carrierLabels)
}

func (h carrierResource) editCarrier(ctx context.Context, in *struct {
	InCarrier
	Body v1.CarrierEdit
}) (*reply[v1.Carrier], error) {
	c, err := h.carrier(ctx, in.Carrier)
	if err == nil && in.Body.Name != nil {
		c.Name, err = store.CleanName(*in.Body.Name)
	}
	if err == nil {
		set(&c.Off, in.Body.Off)
		err = h.store.PutCarrier(ctx, c)
	}
	if err != nil {
		return nil, err
	}
	h.routes.Fresh()
	return answerNamed(ctx, h.store, h.carrierNow(c), carrierLabels)
}

func (h carrierResource) putCarrier(ctx context.Context, in *struct {
	InCarrier
	Body v1.PutCarrier
}) (*reply[v1.Carrier], error) {
	c, err := h.store.CarrierNamed(ctx, in.Carrier)
	found := !errors.Is(err, store.ErrNotFound)
	switch {
	case found && err != nil:
		return nil, err
	case !found && uuid.Validate(in.Carrier) == nil:
		return nil, problem.New(http.StatusNotFound, "no carrier has the id %s; to create one, give a name", in.Carrier)
	case !found:
		c = store.Carrier{ID: store.NewCarrierID()}
		if c.Name, err = store.CleanName(in.Carrier); err != nil {
			return nil, err
		}
	}
	b := in.Body
	c.Address, c.Transport, c.Username, c.Codecs, c.TariffID, c.Off, c.Before = b.Address, cmp.Or(b.Transport, "udp"), b.Username, b.Codecs, "", b.Off, "+"
	c.Registers, c.AtOnce, c.PerSecond = b.Register, b.AtOnce, b.PerSecond
	set(&c.Before, b.Before)
	if b.Password != nil {
		c.Password = *b.Password
	} else if b.Username == "" {
		c.Password = ""
	}
	if b.Tariff != "" {
		t, err := lookUpTariff(ctx, h.store, b.Tariff)
		if err != nil {
			return nil, err
		}
		c.TariffID = t.ID
	}
	if b.SIP != nil {
		if c.SIP, err = h.sipOf(*b.SIP); err != nil {
			return nil, err
		}
	}
	if err := h.store.PutCarrier(ctx, c); err != nil {
		return nil, err
	}
	h.routes.Fresh()
	return answerNamed(ctx, h.store, h.carrierNow(c), carrierLabels)
}

func (h carrierResource) removeCarrier(ctx context.Context, c store.Carrier, _ *InCarrier) (*empty, error) {
	defer h.routes.Fresh()
	return &empty{}, h.store.DeleteCarrier(ctx, c.ID)
}

// routeView shows a route with the name of its carrier, or its id.
func routeView(r store.Route, carrier string) v1.Route {
	v := v1.Route{ID: string(r.ID), Carrier: cmp.Or(carrier, string(r.CarrierID)), Prefix: r.Prefix, Priority: r.Priority, Weight: r.Weight,
		Zone: r.Zone, Kind: string(r.Kind), Country: string(r.Region), PIDFLO: r.PIDFLO, LocationIDs: r.LocationIDs}
	if r.When != (week.Span{}) {
		v.When = r.When.String()
	}
	return v
}

func (h carrierResource) listRoutes(ctx context.Context, _ *none) (*reply[v1.Page[v1.Route]], error) {
	routes, err := h.store.ListRoutes(ctx)
	if err != nil {
		return nil, err
	}
	names := map[store.CarrierID]string{}
	for page := (store.Page{Limit: maxPage}); ; {
		list, err := h.store.ListCarriers(ctx, page)
		if err != nil {
			return nil, err
		}
		for _, c := range list {
			names[c.ID] = c.Name
		}
		if len(list) < maxPage {
			break
		}
		page.After = string(list[len(list)-1].ID)
	}
	return whole(routes, func(r store.Route) v1.Route { return routeView(r, names[r.CarrierID]) }), nil
}

func (h carrierResource) addRoute(ctx context.Context, in *struct{ Body v1.NewRoute }) (*reply[v1.Route], error) {
	b := in.Body
	c, err := h.carrier(ctx, b.Carrier)
	if err != nil {
		return nil, err
	}
	r := store.Route{ID: store.NewRouteID(), CarrierID: c.ID, Priority: b.Priority, Weight: cmp.Or(b.Weight, 1), Zone: b.Zone}
	r.Kind, r.Region, r.PIDFLO = store.RouteKind(b.Kind), telephone.Region(strings.ToUpper(b.Country)), b.PIDFLO
	if r.LocationIDs = b.LocationIDs; r.LocationIDs {
		if err := h.cluster.Supports(membership.LocationIDs); err != nil {
			return nil, problem.New(http.StatusConflict, "%s", err)
		}
	}
	r.Prefix, err = h.prefixOf(r.Kind, b.Prefix)
	if err != nil {
		return nil, err
	}
	if b.When != "" {
		if r.When, err = week.Parse(b.When); err != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "when: %s", err)
		}
	}
	if err := h.store.CreateRoute(ctx, r); err != nil {
		return nil, err
	}
	h.routes.Fresh()
	return &reply[v1.Route]{routeView(r, c.Name)}, nil
}

// prefixOf reads the prefix of a new route. That of an ordinary route begins an international number, even if it is 911.
func (h carrierResource) prefixOf(kind store.RouteKind, typed string) (string, error) {
	if kind == store.RouteShort && h.country.LocalEmergency(typed) {
		return "", problem.New(http.StatusUnprocessableEntity, "prefix: %s is an emergency number; give the route the kind emergency", typed)
	}
	if kind != store.RouteOrdinary {
		return typed, nil
	}
	prefix, err := h.country.Prefix(typed)
	if err != nil {
		return "", problem.New(http.StatusUnprocessableEntity, "prefix: %s", err)
	}
	return prefix, nil
}

func (h carrierResource) removeRoute(ctx context.Context, in *struct {
	Route string `path:"route" maxLength:"64"`
}) (*empty, error) {
	defer h.routes.Fresh()
	return &empty{}, h.store.DeleteRoute(ctx, store.RouteID(in.Route))
}

// routesTo are the carriers for a number that somebody has typed.
func (h carrierResource) routesTo(ctx context.Context, typed string) (number string, ways []routing.Route, err error) {
	if h.country.LocalEmergency(typed) {
		return "", nil, problem.New(http.StatusUnprocessableEntity,
			"number: %s is an emergency number, which only a phone can call; see conclave routes show %[1]s --user USER", typed)
	}
	if number, err = h.country.Typed(typed); err != nil {
		return "", nil, problem.New(http.StatusUnprocessableEntity, "number: %s", err)
	}
	ways, err = h.routes.Routes(ctx, number)
	return number, ways, err
}

func (h carrierResource) listWays(ctx context.Context, in *struct {
	Number string `path:"number" minLength:"1" maxLength:"64" example:"+4989123456"`
}) (*reply[v1.Page[v1.Way]], error) {
	_, ways, err := h.routesTo(ctx, in.Number)
	if err != nil {
		return nil, err
	}
	if target, _ := h.inviter.Explain(ctx, outbound.Query{Dialled: in.Number}); target.Kind == dialplan.OwnNumber {
		ways = nil
	}
	return whole(ways, func(w routing.Route) v1.Way {
		v := v1.Way{Carrier: w.Carrier.Name, RouteID: string(w.Route.ID), Prefix: w.Route.Prefix, Priority: w.Route.Priority}
		if w.Currency != "" {
			v.PerMinute = &w.Rate.PerMinute
		}
		return v
	}), nil
}

func (h carrierResource) makeTestCall(ctx context.Context, in *struct{ Body v1.NewTestCall }) (*reply[v1.TestCall], error) {
	number, ways, err := h.routesTo(ctx, in.Body.Number)
	if err != nil {
		return nil, err
	}
	if in.Body.Carrier != "" {
		c, err := h.carrier(ctx, in.Body.Carrier)
		if err != nil {
			return nil, err
		}
		ways = []routing.Route{{Carrier: c}}
	}
	if len(ways) == 0 {
		return nil, problem.New(http.StatusUnprocessableEntity, "number %s: no route matches now; add one, or name a carrier", number)
	}
	to := trunk.Call{To: number}
	if in.Body.From != "" {
		if to.From, err = h.country.Typed(in.Body.From); err != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "from: %s", err)
		}
	}
	r, err := h.testCalls.Call(ctx, ways, to)
	if err != nil {
		return nil, err
	}
	v := v1.TestCall{CallID: string(r.Call), Outcome: string(r.Outcome()), Attempts: []v1.Attempt{}, Codec: r.Codec, Received: r.Received,
		Sent: r.Sent, HungUp: r.HungUp}
	for _, t := range r.Tries {
		v.Attempts = append(v.Attempts, v1.Attempt{Carrier: t.Carrier, Outcome: string(t.Outcome), SIPStatus: t.Status, Reason: t.Reason,
			BeganAt: t.Began, RangAt: t.Rang, EndedAt: t.Ended})
	}
	return &reply[v1.TestCall]{v}, nil
}

func (h carrierResource) listCarrierUsage(ctx context.Context, in *struct{ Window }) (*reply[v1.Page[v1.CarrierUsage]], error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	rows, err := h.store.CarrierUsage(ctx, in.From, in.To)
	if err != nil {
		return nil, err
	}
	return whole(rows, func(u store.CarrierUsage) v1.CarrierUsage {
		v := v1.CarrierUsage{Carrier: u.Carrier, Calls: u.Calls, DurationSeconds: int64(u.Duration / time.Second), Charged: u.Charged,
			Currency: u.Currency, CostCurrency: u.CostCurrency}
		if u.CostCurrency != "" {
			v.Cost = &u.Cost
		}
		if u.CostCurrency == u.Currency {
			v.Margin = new(u.Charged - u.Cost)
		}
		return v
	}), nil
}
