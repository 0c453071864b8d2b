package sqlstore

import (
	"context"
	"slices"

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

// withoutNumberQuery finds Inventory.WithoutNumber. A number as short as an extension cannot be called from outside.
const withoutNumberQuery = `SELECT COALESCE(MIN(c.name), '') FROM customer AS c WHERE c.removed_at = 0
	AND EXISTS (SELECT 1 FROM sip_user JOIN account ON account.id = sip_user.account_id WHERE account.customer_id = c.id)
	AND NOT EXISTS (SELECT 1 FROM access_number AS n WHERE n.customer_id = c.id AND LENGTH(n.number) > $1)`

// anonymousQuery finds Inventory.Anonymous.
const anonymousQuery = `SELECT COALESCE(MIN(u.username), '') FROM sip_user AS u JOIN account AS a ON a.id = u.account_id
	WHERE u.calls_out = 1 AND u.pbx = 0 AND u.number = '' AND a.calls_from = ''`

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
	periods, err := s.Retention().Periods(ctx, "")
	if err != nil {
		return i, err
	}
	i.Unprotected = periods.Protection == store.NoProtection
	if i.Route && i.SIPUser {
		if i.Anonymous, err = find(ctx, s, "look for users without a caller ID", scanValue[string], anonymousQuery); err != nil {
			return i, err
		}
	}
	if i.EmergencyRoute {
		i.Unlocated.Customer, i.Unlocated.User, err = findUnlocated(ctx, s)
		if err != nil {
			return i, err
		}
		i.WithoutNumber, err = find(ctx, s, "look for offices without a number", scanValue[string], withoutNumberQuery, store.MaxExtension)
		if err != nil {
			return i, err
		}
	}
	i.Skipped, err = all(ctx, s, "list the skipped setup steps", scanValue[string], "SELECT step FROM skipped_setup_step ORDER BY step")
	return i, err
}

// findUnlocated returns the names for Inventory.Unlocated. It reads the users only of offices that locate them by name, or not at all.
func findUnlocated(ctx context.Context, s *Store) (customer, user string, err error) {
	const what = "look for phones without a location"
	const usersOf = "SELECT username FROM sip_user JOIN account ON account.id = sip_user.account_id WHERE account.customer_id = "
	withUsers, err := all(ctx, s, what, scanOffice, `SELECT c.id, COALESCE(o.settings, '{}') FROM customer AS c
		LEFT JOIN office AS o ON o.customer_id = c.id WHERE c.removed_at = 0 AND EXISTS (`+usersOf+"c.id) ORDER BY c.id")
	if err != nil {
		return "", "", err
	}
	for _, o := range withUsers {
		if o.Emergency.MayLocate("") {
			continue
		}
		users, err := all(ctx, s, what, scanValue[string], usersOf+"$1 ORDER BY username", o.CustomerID)
		if err != nil {
			return "", "", err
		}
		users = slices.DeleteFunc(users, o.Emergency.MayLocate)
		if len(users) > 0 {
			customer, err = find(ctx, s, what, scanValue[string], "SELECT name FROM customer WHERE id = $1", o.CustomerID)
			return customer, users[0], err
		}
	}
	return "", "", nil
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
