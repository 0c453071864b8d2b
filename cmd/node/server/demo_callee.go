package server

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/cmd/node/telephone"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// demoTelephone is the carrier of `conclave dev` that calls to the outside go to.
const demoTelephone = "Test telephone"

// openTelephone gives the node a telephone that can be called. Its port is another one each time.
func (n *Node) openTelephone(ctx context.Context, prompts *prompt.Library, legs leg.Config) (err error) {
	n.telephone, err = signaling.Listen(signaling.Config{Listen: []signaling.ListenAddr{{Network: "udp", Addr: "127.0.0.1:0"}},
		Clock: n.clock, Logger: legs.Logger},
		&telephone.Telephone{Legs: legs, Prompts: prompts})
	if err != nil {
		return fmt.Errorf("open the test phone: %w", err)
	}
	if n.breaker.Open() {
		return nil
	}
	if err := seedTelephone(ctx, n.store, n.telephone.Addrs()[0].Addr.String()); err != nil {
		return fmt.Errorf("create the test phone's carrier: %w", err)
	}
	return nil
}

func seedTelephone(ctx context.Context, s *sqlstore.Store, address string) error {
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
	if err := tx.CreateRoute(ctx, store.Route{ID: store.NewRouteID(), Prefix: demoNumber, CarrierID: machine.ID, Weight: 1}); err != nil {
		return err
	}
	telephone, err := tx.CarrierNamed(ctx, demoTelephone)
	if err != nil {
		return err
	}
	return tx.CreateRoute(ctx, store.Route{ID: store.NewRouteID(), CarrierID: telephone.ID, Weight: 1})
}
