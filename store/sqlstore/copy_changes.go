package sqlstore

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"
)

// Changes copies the changes since the time that Times returns for them, and returns their number. After ErrTooMany, call All.
func (c *Copier) Changes(ctx context.Context, since, now time.Time) (changes int, err error) {
	c.followed, c.grants = nil, nil
	from := since.Add(-c.overlap)
	edits, counted := c.from.Edits(), c.census
	if c.from.nearby.Load() && edits == c.edits && !counted.due(now) {
		if quiet, err := c.quiet(ctx, from); err == nil && quiet {
			return 0, c.to.withoutReferences(ctx, func(to querier) error { return stamp(ctx, to, now.Add(-followerLag), stateChanges) })
		}
	}
	var found []note
	err = c.transfer(ctx, "replicate changes", false, func(ctx context.Context, source, to querier) error {
		var err error
		if found, err = c.unapplied(ctx, source, since); err != nil {
			return err
		}
		if len(found) > maxChanges {
			return ErrTooMany
		}
		if counted, err = c.census.with(ctx, source, found, now); err != nil {
			return err
		}
		compareGrants, err := c.watchGrants(ctx, to, found)
		if err != nil {
			return err
		}
		if err := follow(ctx, source, to, found); err != nil {
			return err
		}
		if err := compareGrants(); err != nil {
			return err
		}
		if slices.ContainsFunc(found, func(n note) bool { return n.entity == prompts }) {
			if err := copySounds(ctx, source, to); err != nil {
				return err
			}
		}
		if slices.ContainsFunc(found, func(n note) bool { return n.entity == brands }) {
			if err := copyLogos(ctx, source, to); err != nil {
				return err
			}
		}
		return stamp(ctx, to, now, stateChanges)
	})
	if err != nil {
		return 0, err
	}
	c.edits, c.census, c.followed = edits, counted, found
	for _, n := range found {
		c.applied[n.id] = n.at
	}
	for id, at := range c.applied {
		if at < micros(now.Add(-c.overlap)) {
			delete(c.applied, id)
		}
	}
	return len(found), nil
}

// unapplied returns the notes that the replica lacks; more than maxChanges may not be all. After an import the overlap has thousands of
// known notes. They are not reread if a tally shows that only the latest notes are new.
func (c *Copier) unapplied(ctx context.Context, source querier, since time.Time) ([]note, error) {
	read := func(from time.Time) ([]note, error) {
		list, err := notes(ctx, source, from, maxChanges+1+len(c.applied))
		return slices.DeleteFunc(list, func(n note) bool { _, known := c.applied[n.id]; return known }), err
	}
	const worthCounting = 200
	from := since.Add(-c.overlap)
	if len(c.applied) < worthCounting {
		return read(from)
	}
	lacking := tally{from: micros(from)}
	if err := lacking.read(ctx, source); err != nil {
		return nil, err
	}
	for _, at := range c.applied {
		lacking.remove(at)
	}
	if lacking.isEmpty() {
		return nil, nil
	}
	latest, err := read(since.Add(-min(time.Second, c.overlap)))
	for _, n := range latest {
		lacking.remove(n.at)
	}
	if err != nil || lacking.isEmpty() {
		return latest, err
	}
	return read(from)
}

// tally is the checksum of the notes since a time. Their number alone would not do: a promoted server may have lost a known note, and
// the next new one would take its place.
type tally struct{ from, notes, times int64 }

func (t *tally) read(ctx context.Context, source querier) error {
	const query = "SELECT COUNT(*), CAST(COALESCE(SUM(at - $1), 0) AS BIGINT) FROM change WHERE at >= $1"
	return source.QueryRowContext(ctx, query, t.from).Scan(&t.notes, &t.times)
}

func (t *tally) remove(at int64) {
	if at >= t.from {
		t.notes--
		t.times -= at - t.from
	}
}

func (t *tally) isEmpty() bool { return t.notes == 0 && t.times == 0 }

// note is an entry of the change log.
type note struct {
	id, name string
	entity   entity
	detail   string // values of the part's further key columns, with a blank in between; empty: all rows of that name
	at       int64
}

// notes returns up to most notes since a time, oldest first; all if most is negative.
func notes(ctx context.Context, q querier, since time.Time, most int) ([]note, error) {
	return notesOf(ctx, q, "change", since, most)
}

// nearby is the change log as a CockroachDB follower read, and followerLag its maximum staleness while replication is healthy.
const (
	nearby      = "change AS OF SYSTEM TIME follower_read_timestamp()"
	followerLag = 10 * time.Second
)

// quiet reports whether a follower read shows no unapplied change. That is usual, and saves a cross-region query every second. Changes are
// then read from the authoritative source.
func (c *Copier) quiet(ctx context.Context, since time.Time) (bool, error) {
	list, err := notesOf(ctx, c.from.read, nearby, since, maxChanges+1+len(c.applied))
	for _, n := range list {
		if _, known := c.applied[n.id]; !known {
			return false, err
		}
	}
	return true, err
}

func notesOf(ctx context.Context, q querier, table string, since time.Time, most int) ([]note, error) {
	query, args := "SELECT id, entity, name, detail, at FROM "+table+" WHERE at >= $1 ORDER BY at, id", []any{micros(since)}
	if most >= 0 {
		query, args = query+" LIMIT $2", append(args, most)
	}
	return rows(ctx, q, func(r scanner) (n note, err error) {
		err = r.Scan(&n.id, &n.entity, &n.name, &n.detail, &n.at)
		return n, err
	}, query, args...)
}

// follow replaces the changed rows, many per statement, because the source may be distant. All deletions come first, because a code may
// have moved between rooms.
func follow(ctx context.Context, from, to querier, changes []note) error {
	for _, p := range parts {
		for _, w := range p.about(changes) {
			if _, err := to.ExecContext(ctx, "DELETE FROM "+p.table+w.text(), w.args...); err != nil {
				return err
			}
		}
	}
	for _, p := range parts {
		for _, w := range p.about(changes) {
			if err := p.insert(ctx, from, to, w.text(), w.args); err != nil {
				return err
			}
		}
	}
	return nil
}

// about returns disjoint conditions for the part's changed rows, split to bound the parameters per statement.
func (p part) about(changes []note) (all []where) {
	var whole []string
	var single [][]string
	seen := map[string]bool{}
	if p.entity == rates {
		for tariff, r := range changedRanges(changes) {
			seen[tariff] = true
			all = append(all, where{[]string{"tariff_id = $1 AND prefix >= $2 AND prefix <= $3"}, []any{tariff, r.first, r.last}})
		}
	}
	for _, n := range changes {
		if n.entity == p.entity && !seen[n.name] && len(p.keyOf(n)) == 1 {
			seen[n.name] = true
			whole = append(whole, n.name)
		}
	}
	for _, n := range changes {
		key := p.keyOf(n)
		if text := strings.Join(key, " "); n.entity == p.entity && !seen[n.name] && !seen[text] {
			seen[text] = true
			single = append(single, key)
		}
	}
	for names := range slices.Chunk(whole, copiedAtOnce) {
		condition, args := among(p.key[0], names)
		all = append(all, where{[]string{condition}, args})
	}
	for keys := range slices.Chunk(single, copiedAtOnce/len(p.key)) {
		var args []any
		either := make([]string, len(keys))
		for i, key := range keys {
			w := where{args: args}
			for column, value := range key {
				w.and(p.key[column]+" = ?", value)
			}
			args, either[i] = w.args, strings.Join(w.conditions, " AND ")
		}
		all = append(all, where{[]string{strings.Join(either, " OR ")}, args})
	}
	return all
}

// keyOf returns the key, or key prefix, that a note refers to. With incomplete details, as from another release, that is only the name.
func (p part) keyOf(n note) []string {
	key := append([]string{n.name}, strings.Split(n.detail, " ")...)
	if n.detail == "" || len(key) != len(p.key) {
		return key[:1]
	}
	return key
}

// prefixRange is the part of a tariff that a list of rates has changed. Prefixes are digits, which all collations sort alike.
type prefixRange struct{ first, last string }

// detail is that of a note. It has no blank, so older nodes take it for the whole tariff.
func (r prefixRange) detail() string { return r.first + ".." + r.last }

// changedRanges returns one range for each tariff that has a note with a range, and none about all its rates.
func changedRanges(changes []note) map[string]prefixRange {
	hulls, ranged, whole := map[string]prefixRange{}, map[string]bool{}, map[string]bool{}
	for _, n := range changes {
		if n.entity != rates {
			continue
		}
		first, last, isRange := strings.Cut(n.detail, "..")
		if _, prefix, single := strings.Cut(n.detail, " "); single {
			first, last = prefix, prefix
		} else if !isRange {
			whole[n.name] = true
		}
		if hull, has := hulls[n.name]; has {
			first, last = min(first, hull.first), max(last, hull.last)
		}
		hulls[n.name], ranged[n.name] = prefixRange{first, last}, ranged[n.name] || isRange
	}
	maps.DeleteFunc(hulls, func(tariff string, _ prefixRange) bool { return whole[tariff] || !ranged[tariff] })
	return hulls
}
