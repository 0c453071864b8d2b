package demo

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// demoCallee is the carrier of `conclave dev` that calls to the outside go to.
const demoCallee = "Test telephone"

// SeedTestCallee routes outbound calls to the simulated callee at an address.
func SeedTestCallee(ctx context.Context, s *sqlstore.Store, address string) error {
	if _, err := s.Once(ctx, "demo telephone", func(ctx context.Context, tx store.Store) error {
		if err := tx.PutCarrier(ctx, store.Carrier{ID: store.NewCarrierID(), Name: demoCallee, Address: address, Transport: "udp"}); err != nil {
			return err
		}
		return routeToCallee(ctx, tx)
	}); err != nil {
		return err
	}
	c, err := s.CarrierNamed(ctx, demoCallee)
	if errors.Is(err, store.ErrNotFound) {
		return nil // it was removed
	}
	if err != nil || c.Address == address {
		return err
	}
	c.Address = address
	return s.PutCarrier(ctx, c)
}

// routeToCallee has all calls go to the test phone, but for those to the demo number: they end in the
// demo rooms. Routes that somebody made are left alone.
func routeToCallee(ctx context.Context, tx store.Store) error {
	machine, err := tx.CarrierNamed(ctx, demoCarrier)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	routes, err := tx.ListRoutes(ctx)
	if err != nil || len(routes) != 1 || routes[0].Prefix != "" || routes[0].CarrierID != machine.ID {
		return err
	}
	if err := tx.DeleteRoute(ctx, routes[0].ID); err != nil {
		return err
	}
	if err := tx.CreateRoute(ctx, store.Route{ID: store.NewRouteID(), Prefix: Number, CarrierID: machine.ID, Weight: 1}); err != nil {
		return err
	}
	callee, err := tx.CarrierNamed(ctx, demoCallee)
	if err != nil {
		return err
	}
	return tx.CreateRoute(ctx, store.Route{ID: store.NewRouteID(), CarrierID: callee.ID, Weight: 1})
}
