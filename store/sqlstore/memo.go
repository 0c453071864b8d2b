package sqlstore

import (
	"context"
	"fmt"
)

// memo has the results of a draft's queries, by their text and arguments.
type memo struct {
	results map[string]any
	missed  []func(*pipeline)
}

// recall returns the rows of a query. If it has not been run yet, it returns none, and notes the query for fetch.
func recall[T any](m *memo, scan func(scanner) (T, error), query string, args ...any) []T {
	id := fmt.Sprintf("%s %q", query, clean(args))
	if found, known := m.results[id]; known {
		return append([]T(nil), *found.(*[]T)...)
	}
	found := new([]T)
	m.results[id] = found
	m.missed = append(m.missed, func(p *pipeline) {
		*found = nil
		p.query(collect(found, scan), query, args...)
	})
	return nil
}

// fetch adds the missed queries to a pipeline.
func (m *memo) fetch(p *pipeline) {
	for _, add := range m.missed {
		add(p)
	}
}

// collect appends the rows of a pipeline's query to a list.
func collect[T any](list *[]T, scan func(scanner) (T, error)) func(scanner) error {
	return func(r scanner) error {
		v, err := scan(r)
		*list = append(*list, v)
		return err
	}
}

// readAll runs the queries that build adds, in as few round trips as their size allows. They do not share a snapshot.
// After a broken connection build is called again, and must discard the rows that it has got.
func (s *Store) readAll(ctx context.Context, what string, build func(*pipeline)) error {
	return s.query(ctx, what, func(q querier) error {
		p := s.newPipeline()
		build(p)
		switch {
		case s.tx != nil:
			return s.tx.run(ctx, p)
		case !p.remote:
			return p.runOn(ctx, q)
		}
		return s.send(ctx, p)
	})
}
