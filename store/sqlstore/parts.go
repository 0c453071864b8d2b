package sqlstore

import (
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

func (s *Store) CreditParts(ctx context.Context, site string) (parts map[string]int, err error) {
	err = s.query(ctx, "parts of the offline credit of site "+site, func(q querier) error {
		parts, err = creditParts(ctx, q, site)
		return err
	})
	return parts, err
}

func creditParts(ctx context.Context, q querier, site string) (map[string]int, error) {
	type row struct {
		node  string
		parts int
	}
	list, err := rows(ctx, q, func(r scanner) (v row, err error) {
		err = r.Scan(&v.node, &v.parts)
		return v, err
	}, "SELECT node, parts FROM credit_part WHERE site = $1", site)
	parts := map[string]int{}
	for _, v := range list {
		parts[v.node] = v.parts
	}
	return parts, err
}

func (s *Store) TakeCreditPart(ctx context.Context, at store.Place, parts int) (given bool, err error) {
	what := "part of the offline credit for node " + at.Node
	if at.Site == "" || at.Node == "" || parts < 0 {
		return false, fmt.Errorf("%s: %w: one of %d parts at site %q", what, store.ErrInvalid, parts, at.Site)
	}
	err = s.transact(ctx, what, func(q tx) error {
		all, err := creditParts(ctx, q, at.Site)
		if err != nil {
			return err
		}
		if given = leaves(all, at.Node, parts); !given {
			return nil
		}
		_, err = insert(ctx, q, "credit_part", "site, node, parts", "ON CONFLICT (site, node) DO UPDATE SET parts = excluded.parts", at.Site, at.Node, parts)
		return err
	})
	return given && err == nil, err
}

// leaves reports whether node can take 1/parts without the site's parts exceeding the whole.
func leaves(all map[string]int, node string, parts int) bool {
	if parts == 0 || all[node] != 0 && all[node] <= parts {
		return true
	}
	nodes := 1
	for other, has := range all {
		if other == node {
			continue
		}
		nodes++
		if has != 0 && has < parts {
			return false
		}
	}
	return nodes <= parts
}

func (s *Store) DropCreditPart(ctx context.Context, node string) error {
	return execute(ctx, s, "part of the offline credit of node "+node, "DELETE FROM credit_part WHERE node = $1", node)
}
