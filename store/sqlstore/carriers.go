package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
)

// carriers is the entity of a carrier with its routes.
const carriers entity = "carrier"

func carrierFields(c *store.Carrier, transportOverride *string) fields {
	return fields{
		{"id", &c.ID},
		{"name", &c.Name},
		{"address", &c.Address},
		{"transport", &c.Transport},
		{"username", &c.Username},
		{"password", &c.Password},
		{"before_number", &c.Before},
		{"codecs", words{&c.Codecs}},
		{"tariff_id", reference[store.TariffID]{&c.TariffID}},
		{"off", &c.Off},
		{"registers", &c.Registers},
		{"at_once", &c.AtOnce},
		{"per_second", &c.PerSecond},
		{"transport_override", transportOverride},
		{"from_domain", &c.SIP.FromDomain},
		{"from_user", &c.SIP.FromUser},
		{"identity_header", &c.SIP.Identity},
		{"privacy", &c.SIP.Privacy},
		{"proxy", &c.SIP.Proxy},
		{"login_name", &c.SIP.Login},
		{"headers", asJSON{&c.SIP.Headers}},
		{"redirects", &c.SIP.Redirects},
		{"redirect_hosts", words{&c.SIP.RedirectHosts}},
		{"srtp", &c.SIP.SRTP},
		{"tls_name", &c.SIP.TLSName},
		{"tls_wildcard", &c.SIP.TLSWildcard},
		{"tls_ca", &c.SIP.TLSCA},
		{"forwarded_caller_id", &c.SIP.Forwarded},
	}
}

var carrierColumns = carrierFields(new(store.Carrier), nil).columns()

func scanCarrier(r scanner) (c store.Carrier, err error) {
	var override string
	err = carrierFields(&c, &override).scan(r)
	c.Transport = cmp.Or(override, c.Transport)
	return c, err
}

func carrierRow(c store.Carrier) []any {
	var override string
	switch c.Transport { // a constraint limits the column transport to what the previous release knows
	case store.TransportTLS:
		c.Transport, override = store.TransportTCP, c.Transport
	case store.TransportDNS:
		c.Transport, override = store.TransportUDP, c.Transport
	}
	if len(c.SIP.Headers) == 0 { // an empty list is stored like none
		c.SIP.Headers = nil
	}
	return carrierFields(&c, &override).arguments()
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
		oldName, err := rows(ctx, q, scanValue[string], "SELECT name FROM carrier WHERE id = $1", c.ID)
		if err != nil {
			return err
		}
		if err := auditChange(ctx, q, old, c); err != nil {
			return err
		}
		if _, err = insert(ctx, q, "carrier", carrierColumns, replaceByID(carrierColumns), carrierRow(c)...); err != nil {
			return s.taken(err, "the name")
		}
		changed(q, carriers, c.ID)
		if len(oldName) == 0 || oldName[0] == c.Name {
			return nil
		}
		return followCarrier(ctx, q, oldName[0], c.Name)
	})
}

// followCarrier gives the applications that may choose a carrier its new name.
func followCarrier(ctx context.Context, q tx, oldName, name string) error {
	choosing, err := rows(ctx, q, scanApplication, "SELECT "+applicationColumns+" FROM application WHERE carriers <> '' ORDER BY id")
	if err != nil {
		return err
	}
	for _, old := range choosing {
		p := old
		p.Carriers = slices.Clone(old.Carriers)
		for i, carrier := range p.Carriers {
			if strings.EqualFold(carrier, oldName) {
				p.Carriers[i] = name
			}
		}
		if slices.Equal(p.Carriers, old.Carriers) {
			continue
		}
		if err := p.Validate(); err != nil {
			return fmt.Errorf("application %q: %w", p.Name, err)
		}
		q.watch(ctx, applications, "id", p.ID)
		if _, err := q.ExecContext(ctx, "UPDATE application SET carriers = $1 WHERE id = $2", strings.Join(p.Carriers, ","), p.ID); err != nil {
			return err
		}
		if err := auditAndNote(ctx, q, old, p, applications, p.ID); err != nil {
			return err
		}
	}
	return nil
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

func routeFields(t *store.Route, part *string) fields {
	return fields{
		{"id", &t.ID},
		{"carrier_id", &t.CarrierID},
		{"prefix", &t.Prefix},
		{"priority", &t.Priority},
		{"weight", &t.Weight},
		{"part", part},
		{"zone", &t.Zone},
		{"kind", &t.Kind},
		{"country", &t.Region},
		{"pidf_lo", &t.PIDFLO},
		{"location_ids", &t.LocationIDs},
	}
}

var routeColumns = routeFields(new(store.Route), nil).columns()

// shortMark begins the stored prefix of a route that has a kind. The previous release would otherwise send it ordinary calls.
const shortMark = "#"

func scanRoute(r scanner) (t store.Route, err error) {
	var part string
	err = routeFields(&t, &part).scan(r)
	t.Prefix = strings.TrimPrefix(t.Prefix, shortMark)
	if err == nil && part != "" {
		t.When, err = week.Parse(part)
	}
	return t, err
}

func routeRow(t store.Route) []any {
	var part string
	if t.Kind != store.RouteOrdinary {
		t.Prefix = shortMark + t.Prefix
	}
	if t.When != (week.Span{}) {
		part = t.When.String()
	}
	return routeFields(&t, &part).arguments()
}

func (s *Store) CreateRoute(ctx context.Context, r store.Route) error {
	if err := r.Validate(); err != nil {
		return fmt.Errorf("create route: %w", err)
	}
	return s.transact(ctx, "create route", func(q tx) error {
		q.watch(ctx, "route", "id", r.ID)
		n, err := insert(ctx, q, "route", routeColumns, "ON CONFLICT (id) DO NOTHING", routeRow(r)...)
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
