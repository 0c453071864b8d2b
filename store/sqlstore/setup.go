package sqlstore

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// inventoryQuery stops at the first row of each table, so its time does not grow with them. An answered call
// proves nothing, because a caller can still be refused after the access code.
const inventoryQuery = `SELECT
	EXISTS (SELECT 1 FROM carrier),
	EXISTS (SELECT 1 FROM route WHERE kind = '' AND carrier_id IN (SELECT id FROM carrier WHERE off = 0)),
	EXISTS (SELECT 1 FROM route WHERE kind = 'emergency' AND carrier_id IN (SELECT id FROM carrier WHERE off = 0)),
	EXISTS (SELECT 1 FROM access_number),
	EXISTS (SELECT 1 FROM tariff WHERE removed_at = 0),
	EXISTS (SELECT 1 FROM tariff_rate WHERE per_minute <> $1 AND tariff_id IN (SELECT id FROM tariff WHERE removed_at = 0)),
	EXISTS (SELECT 1 FROM customer WHERE removed_at = 0),
	EXISTS (SELECT 1 FROM account WHERE removed_at = 0),
	EXISTS (SELECT 1 FROM room),
	EXISTS (SELECT 1 FROM tariff_rate WHERE service = 'conferencing' AND tariff_id IN (SELECT id FROM tariff WHERE removed_at = 0)),
	EXISTS (SELECT 1 FROM sip_user),
	EXISTS (SELECT 1 FROM xdr WHERE duration_s > 0) OR EXISTS (SELECT 1 FROM participant WHERE left_at = 0 AND conference_id > '')`

func scanInventory(r scanner) (i store.Inventory, err error) {
	err = r.Scan(&i.Carrier, &i.Route, &i.EmergencyRoute, &i.Number, &i.Tariff, &i.Rate, &i.Customer, &i.Account, &i.Room,
		&i.ConferencingRate, &i.SIPUser, &i.Call)
	return i, err
}

func (s *Store) Inventory(ctx context.Context) (store.Inventory, error) {
	i, err := find(ctx, s, "read the state of the setup", scanInventory, inventoryQuery, prohibitive)
	if err != nil {
		return i, err
	}
	if i.Rules, err = s.ListCallRules(ctx); err != nil {
		return i, err
	}
	i.Skipped, err = all(ctx, s, "list the skipped setup steps", scanValue[string], "SELECT step FROM skipped_setup_step ORDER BY step")
	return i, err
}

func (s *Store) SkipSetupStep(ctx context.Context, step string, skip bool) error {
	return s.transact(ctx, "change the setup step "+step, func(q tx) (err error) {
		q.watch(ctx, "skipped_setup_step", "step", step)
		if skip {
			_, err = insert(ctx, q, "skipped_setup_step", "step", "ON CONFLICT (step) DO NOTHING", step)
		} else {
			_, err = q.ExecContext(ctx, "DELETE FROM skipped_setup_step WHERE step = $1", step)
		}
		return err
	})
}
