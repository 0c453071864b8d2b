package demo

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// demoTelephone is the carrier of `conclave dev` that calls to the outside go to.
const demoTelephone = "Test telephone"

// SeedTelephone routes outbound calls to the simulated callee at an address.
func SeedTelephone(ctx context.Context, s *sqlstore.Store, address string) error {
	if _, err := s.Once(ctx, "demo telephone", func(ctx context.Context, tx store.Store) error {
		if err := tx.PutCarrier(ctx, store.Carrier{ID: store.NewCarrierID(), Name: demoTelephone, Address: address, Transport: "udp"}); err != nil {
			return err
		}
		return routeToTelephone(ctx, tx)
	}); err != nil {
		return err
	}
	c, err := s.CarrierNamed(ctx, demoTelephone)
	if errors.Is(err, store.ErrNotFound) {
		return nil // it was removed
	}
	if err != nil || c.Address == address {
		return err
	}
	c.Address = address
	return s.PutCarrier(ctx, c)
}

// routeToTelephone has all calls go to the test phone, but for those to the demo number: they end in the
// demo rooms. Routes that somebody made are left alone.
func routeToTelephone(ctx context.Context, tx store.Store) error {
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
	telephone, err := tx.CarrierNamed(ctx, demoTelephone)
	if err != nil {
		return err
	}
	return tx.CreateRoute(ctx, store.Route{ID: store.NewRouteID(), CarrierID: telephone.ID, Weight: 1})
}
