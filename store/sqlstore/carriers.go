package sqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

// carriers is the entity of a carrier with its routes.
const carriers entity = "carrier"

const carrierColumns = "id, name, address, transport, username, password, before_number, codecs, tariff_id, off, registers, at_once, " +
	"per_second, transport_override, from_domain, from_user, identity_header, privacy, proxy, login_name, headers, redirects, " +
	"redirect_hosts, srtp, tls_name, tls_wildcard, tls_ca, forwarded_caller_id"

func scanCarrier(r scanner) (c store.Carrier, err error) {
	var tariff sql.NullString
	var override string
	s := &c.SIP
	err = r.Scan(&c.ID, &c.Name, &c.Address, &c.Transport, &c.Username, &c.Password, &c.Before, words{&c.Codecs}, &tariff, &c.Off,
		&c.Registers, &c.AtOnce, &c.PerSecond, &override, &s.FromDomain, &s.FromUser, &s.Identity, &s.Privacy, &s.Proxy, &s.Login,
		asJSON{&s.Headers}, &s.Redirects, words{&s.RedirectHosts}, &s.SRTP, &s.TLSName, &s.TLSWildcard, &s.TLSCA, &s.Forwarded)
	c.TariffID, c.Transport = store.TariffID(tariff.String), cmp.Or(override, c.Transport)
	return c, err
}

// carrierValues are those of carrierColumns.
func carrierValues(c store.Carrier) ([]any, error) {
	transport, override := c.Transport, ""
	switch c.Transport { // a constraint limits the column transport to what the previous release knows
	case store.TransportTLS:
		transport, override = store.TransportTCP, c.Transport
	case store.TransportDNS:
		transport, override = store.TransportUDP, c.Transport
	}
	s := c.SIP
	headers, err := jsonOf(s.Headers, len(s.Headers) == 0)
	return []any{c.ID, c.Name, c.Address, transport, c.Username, c.Password, c.Before, strings.Join(c.Codecs, ","), optional(c.TariffID),
		flag(c.Off), flag(c.Registers), c.AtOnce, c.PerSecond, override, s.FromDomain, s.FromUser, string(s.Identity), string(s.Privacy),
		s.Proxy, s.Login, headers, string(s.Redirects), strings.Join(s.RedirectHosts, ","), string(s.SRTP), s.TLSName,
		flag(s.TLSWildcard), s.TLSCA, string(s.Forwarded)}, err
}

func (s *Store) PutCarrier(ctx context.Context, c store.Carrier) error {
	if err := c.Validate(); err != nil {
		return fmt.Errorf("put carrier: %w", err)
	}
	return s.transact(ctx, fmt.Sprintf("put carrier %q", c.Name), func(q tx) error {
		q.watch(ctx, carriers, "id", c.ID)
		old, err := was(ctx, q, scanCarrier, "SELECT "+carrierColumns+" FROM carrier WHERE id = $1", c.ID)
		if err != nil {
			return err
		}
		if err := auditChange(ctx, q, old, c); err != nil {
			return err
		}
		values, err := carrierValues(c)
		if err != nil {
			return err
		}
		if _, err = insert(ctx, q, "carrier", carrierColumns, replaceByID(carrierColumns), values...); err != nil {
			return s.taken(err, "the name")
		}
		changed(q, carriers, c.ID)
		return nil
	})
}

func (s *Store) ListCarriers(ctx context.Context, p store.Page) ([]store.Carrier, error) {
	var w where
	w.search(p.Search, store.Scope{}, "carrier", searched{texts: []string{"name", "address"}})
	return list(ctx, s, "list carriers", scanCarrier, carrierColumns, "carrier", w, p)
}

func (s *Store) CarrierNamed(ctx context.Context, idOrName string) (store.Carrier, error) {
	return findNamed(ctx, s, scanCarrier, carrierColumns, "carrier", idOrName, func(c store.Carrier) string { return string(c.ID) })
}

func (s *Store) DeleteCarrier(ctx context.Context, id store.CarrierID) error {
	return s.transact(ctx, "delete carrier "+string(id), func(q tx) error {
		q.watch(ctx, carriers, "id", id)
		q.watch(ctx, "route", "carrier_id", id)
		if _, err := q.ExecContext(ctx, "DELETE FROM route WHERE carrier_id = $1", id); err != nil {
			return err
		}
		old, err := scanCarrier(q.QueryRowContext(ctx, "DELETE FROM carrier WHERE id = $1 RETURNING "+carrierColumns, id))
		if err != nil {
			return q.gone(err)
		}
		changed(q, carriers, id)
		return auditChange(ctx, q, old, nil)
	})
}

const routeColumns = "id, carrier_id, prefix, priority, weight, part, zone, kind, country, pidf_lo, location_ids"

// shortMark begins the stored prefix of a route that has a kind. The previous release would otherwise send it ordinary calls.
const shortMark = "#"

func scanRoute(r scanner) (t store.Route, err error) {
	var part string
	err = r.Scan(&t.ID, &t.CarrierID, &t.Prefix, &t.Priority, &t.Weight, &part, &t.Zone, &t.Kind, &t.Region, &t.PIDFLO, &t.LocationIDs)
	t.Prefix = strings.TrimPrefix(t.Prefix, shortMark)
	if err == nil && part != "" {
		t.When, err = week.Parse(part)
	}
	return t, err
}

func (s *Store) CreateRoute(ctx context.Context, r store.Route) error {
	if err := r.Validate(); err != nil {
		return fmt.Errorf("create route: %w", err)
	}
	part, prefix := "", r.Prefix
	if r.Kind != store.RouteOrdinary {
		prefix = shortMark + prefix
	}
	if r.When != (week.Span{}) {
		part = r.When.String()
	}
	return s.transact(ctx, "create route", func(q tx) error {
		q.watch(ctx, "route", "id", r.ID)
		n, err := insert(ctx, q, "route", routeColumns, "ON CONFLICT (id) DO NOTHING",
			r.ID, r.CarrierID, prefix, r.Priority, r.Weight, part, r.Zone, string(r.Kind), string(r.Region), flag(r.PIDFLO),
			flag(r.LocationIDs))
		if err != nil || n == 0 {
			return err
		}
		changed(q, carriers, r.CarrierID)
		return auditChange(ctx, q, nil, r)
	})
}

func (s *Store) ListRoutes(ctx context.Context) ([]store.Route, error) {
	return all(ctx, s, "list routes", scanRoute, "SELECT "+routeColumns+" FROM route ORDER BY prefix, priority, id")
}

func (s *Store) DeleteRoute(ctx context.Context, id store.RouteID) error {
	return s.transact(ctx, "delete route "+string(id), func(q tx) error {
		q.watch(ctx, "route", "id", id)
		old, err := scanRoute(q.QueryRowContext(ctx, "DELETE FROM route WHERE id = $1 RETURNING "+routeColumns, id))
		if err != nil {
			return q.gone(err)
		}
		changed(q, carriers, old.CarrierID)
		return auditChange(ctx, q, old, nil)
	})
}

// CarrierUsage counts the whole seconds from a call's start to its end, because its duration lacks the gaps, for which a carrier charges.
// The duration is the longer one if a correction began earlier than its record.
func (s *Store) CarrierUsage(ctx context.Context, from, to time.Time) ([]store.CarrierUsage, error) {
	var w where
	w.is("carrier <> ''")
	w.between("ended_at", from, to)
	return all(ctx, s, "usage of carriers", func(r scanner) (u store.CarrierUsage, err error) {
		err = r.Scan(&u.Carrier, &u.Currency, &u.CostCurrency, &u.Calls, span{&u.Duration, time.Microsecond}, &u.Charged, &u.Cost)
		return u, err
	}, `SELECT carrier, currency, cost_currency, COUNT(*),
		CAST(SUM(CASE WHEN elapsed > served THEN elapsed - elapsed % 1000000 ELSE served END) AS BIGINT),
		CAST(SUM(charged) AS BIGINT), CAST(SUM(cost) AS BIGINT)
		FROM (SELECT carrier, currency, cost_currency, cost,
			CASE WHEN corrected_at = 0 THEN ended_at ELSE corrected_ended_at END - started_at AS elapsed,
			CAST(CASE WHEN corrected_at = 0 THEN duration_s ELSE corrected_duration_s END AS BIGINT) * 1000000 AS served,
			CASE WHEN corrected_at = 0 THEN amount ELSE corrected_amount END AS charged
			FROM xdr`+w.text()+") AS carried GROUP BY carrier, currency, cost_currency ORDER BY carrier, currency, cost_currency", w.args...)
}
