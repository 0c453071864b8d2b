package carriers

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

type carrierResource struct {
	store interface {
		lookup.Store
		store.Carriers
		backend.Records
	}
	routes    *trunk.RouteTable
	health    *trunk.CarrierHealth
	inviter   backend.Inviter
	cluster   backend.Cluster
	testCalls backend.TestCalls
	country   telephone.Country
}

func registerCarriers(s *rest.Server) {
	h := carrierResource{
		store: s.Store, routes: s.Trunks, health: s.Carriers, inviter: s.Inviter, testCalls: s.TestCalls, country: s.Country,
		cluster: s.Cluster,
	}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/carriers", ID: "list-carriers", Tag: "Calls to the outside",
		Summary: "List carriers", Access: auth.Operator}, h.listCarriers)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/carriers/{carrier}", ID: "put-carrier", Tag: "Calls to the outside",
		Summary: "Create or replace a carrier", Doc: "The carrier is created if it does not exist.",
		Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, references.Warn(s, h.putCarrier))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/carriers/{carrier}", ID: "get-carrier", Tag: "Calls to the outside",
		Summary: "Show a carrier", Access: auth.Operator, Errors: []int{http.StatusNotFound}}, lookup.WithFound(h.carrier, h.getCarrier))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/carriers/{carrier}", ID: "edit-carrier", Tag: "Calls to the outside",
		Summary: "Rename a carrier, or switch it off or on", Doc: "Its other settings are unchanged. Past calls keep the old name.",
		Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.editCarrier)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/carriers/{carrier}", ID: "remove-carrier", Tag: "Calls to the outside",
		Summary: "Remove a carrier and its routes", Access: auth.Operator, Errors: []int{http.StatusNotFound}},
		lookup.WithFound(h.carrier, h.removeCarrier))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/routes", ID: "list-routes", Tag: "Calls to the outside",
		Summary: "List routes", Access: auth.Operator}, h.listRoutes)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/routes", ID: "add-route", Tag: "Calls to the outside",
		Summary: "Add a route", Doc: "Matching routes are ordered by longest prefix, then priority, then carrier cost, then weight.",
		Access: auth.Operator, Status: http.StatusCreated, Errors: []int{http.StatusConflict}}, h.addRoute)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/routes/{route}", ID: "remove-route", Tag: "Calls to the outside",
		Summary: "Remove a route", Access: auth.Operator, Errors: []int{http.StatusNotFound}}, h.removeRoute)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/ways/{number}", ID: "list-ways", Tag: "Calls to the outside",
		Summary: "List the carriers that a call to a number would use now",
		Doc:     "In the order in which they would be tried. There are none for an access number.",
		Access:  auth.Operator}, h.listWays)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/carrier-usage", ID: "list-carrier-usage", Tag: "Calls to the outside",
		Summary: "Show revenue and cost by carrier", Access: auth.Operator}, h.listCarrierUsage)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/test-calls", ID: "make-test-call", Tag: "Calls to the outside",
		Summary: "Place a test call through a carrier",
		Doc:     "The callee hears a test announcement. The response is sent when the call ends, after up to a minute.",
		Access:  auth.Operator, Streaming: true, Errors: []int{http.StatusNotFound}}, h.makeTestCall)
	registerFigures(s, h)
}

func View(c store.Carrier) v1.Carrier {
	return v1.Carrier{ID: string(c.ID), Name: c.Name, Address: c.Address, Transport: c.Transport, Username: c.Username, Before: c.Before,
		Codecs: append([]string{}, c.Codecs...), TariffID: string(c.TariffID), Off: c.Off, Register: c.Registers, AtOnce: c.AtOnce,
		PerSecond: c.PerSecond, SIP: carrierSIPView(c.SIP)}
}

// carrierNow is a carrier with how it is.
func (h carrierResource) carrierNow(c store.Carrier) v1.Carrier {
	v, is := View(c), h.health.Condition(c)
	v.State = v1.CarrierState{Calls: is.Calls, RestsSince: is.DownSince, Reached: is.Reached, Registered: is.Registered, Problem: is.Problem}
	return v
}

// carrier finds one by id or name.
func (h carrierResource) carrier(ctx context.Context, idOrName string) (store.Carrier, error) {
	c, err := h.store.CarrierNamed(ctx, idOrName)
	if errors.Is(err, store.ErrNotFound) {
		err = lookup.Missing(ctx, h.store, http.StatusNotFound, store.NamedCarrier, idOrName)
	}
	return c, err
}

// InCarrier is a carrier in a path.
type InCarrier struct {
	Carrier string `path:"carrier" minLength:"1" maxLength:"255" doc:"Id or name" example:"Example Telecom"`
}

func (in InCarrier) IDOrName() string { return in.Carrier }

func (h carrierResource) listCarriers(ctx context.Context, in *struct{ rest.SearchPaging }) (*rest.Reply[v1.Page[v1.Carrier]], error) {
	rows, err := h.store.ListCarriers(ctx, in.Page())
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(c store.Carrier) string { return string(c.ID) }, h.carrierNow)
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, carrierLabels)
}

func carrierLabels(c *v1.Carrier) []lookup.Label {
	return []lookup.Label{{ID: c.TariffID, Name: &c.TariffName}}
}

func (h carrierResource) getCarrier(ctx context.Context, c store.Carrier, _ *InCarrier) (*rest.Reply[v1.Carrier], error) {
	return lookup.Labelled(ctx, h.store, h.carrierNow(c), carrierLabels)
}

func (h carrierResource) editCarrier(ctx context.Context, in *struct {
	InCarrier
	Body v1.CarrierEdit
}) (*rest.Reply[v1.Carrier], error) {
	c, err := h.carrier(ctx, in.Carrier)
	if err == nil && in.Body.Name != nil {
		c.Name, err = store.CleanName(*in.Body.Name)
	}
	if err == nil {
		fields.Apply(&c.Off, in.Body.Off)
		err = h.store.PutCarrier(ctx, c)
	}
	if err != nil {
		return nil, err
	}
	h.routes.Fresh()
	return lookup.Labelled(ctx, h.store, h.carrierNow(c), carrierLabels)
}

func (h carrierResource) putCarrier(ctx context.Context, in *struct {
	InCarrier
	Body v1.PutCarrier
}) (*rest.Reply[v1.Carrier], error) {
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
	c.Address, c.Transport, c.Username = b.Address, cmp.Or(b.Transport, "udp"), b.Username
	c.Codecs, c.TariffID, c.Off, c.Before = b.Codecs, "", b.Off, "+"
	c.Registers, c.AtOnce, c.PerSecond = b.Register, b.AtOnce, b.PerSecond
	fields.Apply(&c.Before, b.Before)
	if b.Password != nil {
		c.Password = *b.Password
	} else if b.Username == "" {
		c.Password = ""
	}
	if b.Tariff != "" {
		t, err := lookup.Tariff(ctx, h.store, b.Tariff)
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
	return lookup.Labelled(ctx, h.store, h.carrierNow(c), carrierLabels)
}

func (h carrierResource) removeCarrier(ctx context.Context, c store.Carrier, _ *InCarrier) (*rest.Empty, error) {
	defer h.routes.Fresh()
	return &rest.Empty{}, h.store.DeleteCarrier(ctx, c.ID)
}

// RouteView shows a route with the name of its carrier, or its id.
func RouteView(r store.Route, carrier string) v1.Route {
	v := v1.Route{ID: string(r.ID), Carrier: cmp.Or(carrier, string(r.CarrierID)), Prefix: r.Prefix, Priority: r.Priority, Weight: r.Weight,
		Zone: r.Zone, Kind: string(r.Kind), Country: string(r.Region), PIDFLO: r.PIDFLO, LocationIDs: r.LocationIDs}
	if r.When != (week.Span{}) {
		v.When = r.When.String()
	}
	return v
}

func (h carrierResource) listRoutes(ctx context.Context, _ *rest.None) (*rest.Reply[v1.Page[v1.Route]], error) {
	routes, err := h.store.ListRoutes(ctx)
	if err != nil {
		return nil, err
	}
	names, err := h.names(ctx)
	if err != nil {
		return nil, err
	}
	return rest.Unpaged(routes, func(r store.Route) v1.Route { return RouteView(r, names[r.CarrierID]) }), nil
}

// names returns those of all carriers.
func (h carrierResource) names(ctx context.Context) (map[store.CarrierID]string, error) {
	names := map[store.CarrierID]string{}
	for page := (store.Page{Limit: rest.MaxPage}); ; {
		list, err := h.store.ListCarriers(ctx, page)
		for _, c := range list {
			names[c.ID] = c.Name
		}
		if err != nil || len(list) < rest.MaxPage {
			return names, err
		}
		page.After = string(list[len(list)-1].ID)
	}
}

func (h carrierResource) addRoute(ctx context.Context, in *struct{ Body v1.NewRoute }) (*rest.Reply[v1.Route], error) {
	b := in.Body
	c, err := h.carrier(ctx, b.Carrier)
	if err != nil {
		return nil, err
	}
	r := store.Route{ID: store.NewRouteID(), CarrierID: c.ID, Priority: b.Priority, Weight: cmp.Or(b.Weight, 1), Zone: b.Zone}
	r.Kind, r.Region, r.PIDFLO = store.RouteKind(b.Kind), telephone.Region(strings.ToUpper(b.Country)), b.PIDFLO
	r.LocationIDs = b.LocationIDs
	if r.LocationIDs {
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
	if r.ID, err = h.createOnce(ctx, r); err != nil {
		return nil, err
	}
	h.routes.Fresh()
	return &rest.Reply[v1.Route]{Body: RouteView(r, c.Name)}, nil
}

// createOnce returns the id of an equal route if there is one, so that a repeated request does not double a carrier's share.
func (h carrierResource) createOnce(ctx context.Context, r store.Route) (store.RouteID, error) {
	if backend.IsStaged(ctx) { // a file has been compared already, and may have thousands of routes
		return r.ID, h.store.CreateRoute(ctx, r)
	}
	routes, err := h.store.ListRoutes(ctx)
	if err != nil {
		return "", err
	}
	for _, existing := range routes {
		id := existing.ID
		existing.ID = r.ID
		if existing == r {
			return id, nil
		}
	}
	return r.ID, h.store.CreateRoute(ctx, r)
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
}) (*rest.Empty, error) {
	defer h.routes.Fresh()
	return &rest.Empty{}, h.store.DeleteRoute(ctx, store.RouteID(in.Route))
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
}) (*rest.Reply[v1.Page[v1.Way]], error) {
	_, ways, err := h.routesTo(ctx, in.Number)
	if err != nil {
		return nil, err
	}
	if target, _ := h.inviter.Explain(ctx, outbound.Query{Dialled: in.Number}); target.Kind == dialplan.OwnNumber {
		ways = nil
	}
	return rest.Unpaged(ways, func(w routing.Route) v1.Way {
		v := v1.Way{Carrier: w.Carrier.Name, RouteID: string(w.Route.ID), Prefix: w.Route.Prefix, Priority: w.Route.Priority}
		if w.Currency != "" {
			v.PerMinute = &w.Rate.PerMinute
		}
		return v
	}), nil
}

func (h carrierResource) makeTestCall(ctx context.Context, in *struct{ Body v1.NewTestCall }) (*rest.Reply[v1.TestCall], error) {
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
	return &rest.Reply[v1.TestCall]{Body: v}, nil
}

func (h carrierResource) listCarrierUsage(ctx context.Context, in *struct{ rest.Window }) (*rest.Reply[v1.Page[v1.CarrierUsage]], error) {
	if err := in.Check(); err != nil {
		return nil, err
	}
	rows, err := h.store.CarrierUsage(ctx, in.From, in.To)
	if err != nil {
		return nil, err
	}
	return rest.Unpaged(rows, func(u store.CarrierUsage) v1.CarrierUsage {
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
