package sqlstore

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/store/revision"
)

// Grants returns those that the last successful call of Changes or All has altered in the copy. All finds only recent ones.
func (c *Copier) Grants() []revision.Grant { return c.grants }

// watchGrants reads the noted rows of the copy that grant access. Call compare when they have been replaced.
func (c *Copier) watchGrants(ctx context.Context, to querier, changes []note) (compare func() error, err error) {
	before, after := c.to.newPipeline(), c.to.newPipeline()
	var watched []*images
	for _, p := range parts {
		if !slices.Contains(revision.GrantKinds, revision.GrantKind(p.table)) {
			continue
		}
		var keys [][]any
		for _, n := range changes {
			if _, applied := c.applied[n.id]; n.entity == p.entity && !applied {
				keys = append(keys, []any{n.name})
			}
		}
		if len(keys) > 0 {
			rows := newImages(revised(p.table))
			rows.read(before, p.key, keys, "", rows.before)
			rows.read(after, p.key, keys, "", rows.after)
			watched = append(watched, rows)
		}
	}
	return func() error {
		if err := after.runOn(ctx, to); err != nil {
			return err
		}
		var tables []revision.Table
		for _, rows := range watched {
			tables = append(tables, revision.Table{Name: rows.name, Columns: rows.Columns, Changes: rows.changes()})
		}
		c.grants = revision.Grants(tables)
		return nil
	}, before.runOn(ctx, to)
}
