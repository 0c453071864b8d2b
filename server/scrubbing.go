package server

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/internal/scrub"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// scrubbing lists the places in which deleted data would stay. Retained records, their copies, voice mail and recordings are pruned
// by their own components.
func (n *Node) scrubbing() scrub.Schedule {
	s := scrub.Schedule{Clock: n.clock, Logger: n.logger.Named("scrub")}
	add := func(name string, do func(context.Context) error) {
		s.Parts = append(s.Parts, scrub.Part{Name: name, Scrub: do})
	}
	expiry := func() time.Time { return n.clock.Now().UTC().Add(-n.config.Storage.JournalRetention) }
	add("registrations", func(context.Context) error { n.bindings.Scrub(); return nil })
	add("history of registrations", func(context.Context) error { n.calls.Registrar.History.Prune(); return nil })
	add("journal", func(context.Context) error { return n.storage.Journal.Scrub() })
	add("RADIUS", func(context.Context) error { return n.charging.Scrub() })
	add("replaced files", func(context.Context) error {
		dir := n.config.DataDir
		return errors.Join(scrub.SetAside(dir, "copy.db.unusable-*", expiry()), scrub.SetAside(dir, "office.db.old", expiry()))
	})
	add("office state", n.office.State.Scrub)
	if n.cluster != nil {
		add("Raft", clustering.Scrubber(n.cluster))
	}
	add("local replica", n.storage.Replica.Scrub)
	add("database", func(ctx context.Context) error { return sqlstore.Scrub(ctx, n.storage.Store) })
	return s
}
