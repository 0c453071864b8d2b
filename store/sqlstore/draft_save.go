package sqlstore

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

// save writes the changes of the last pass in one transaction. errGuard or a violated constraint means that others have
// changed what the draft has read.
func (d *draft) save(ctx context.Context) error {
	if len(d.notes) == 0 {
		if d.writePerson != nil {
			return d.writePerson(d.store)
		}
		return nil
	}
	s, at := d.store, micros(fault.Clock().Now())
	var edited edits
	for i := range d.notes {
		d.notes[i].at, d.notes[i].id = at, uuid.NewString()
		edited.note(d.notes[i].entity, d.notes[i].name)
	}
	p, err := d.plan()
	if err != nil {
		return err
	}
	if d.writePerson != nil {
		defer s.noteEdits(edited)
		return d.saveWithPerson(ctx, p)
	}
	if s.tx != nil {
		s.noteEdits(edited)
		return s.tx.run(ctx, p)
	}
	unsure, revised := false, s.newCapture()
	d.addChanges(revised)
	err = s.retry(ctx, "write", func() (class, error) {
		committing, err := s.attempt(ctx, readCommitted, false, func() *capture { return revised }, func(q tx) error {
			*q.later = *p
			q.later.statements = slices.Clip(p.statements) // each attempt appends its own
			return nil
		})
		c := s.dialect.classify(err)
		if c != connectionLost {
			return other, err
		}
		unsure = unsure || committing
		return c, err
	})
	s.noteEdits(edited) // also after an error: the commit may have succeeded
	if err != nil && unsure {
		err = d.findCommit(ctx, revised, err)
	}
	if err != nil {
		return err
	}
	return revised.publish(ctx)
}

// findCommit returns nil if an attempt whose answer was lost has committed. The next one has then failed at its first note.
func (d *draft) findCommit(ctx context.Context, revised *capture, failure error) error {
	found := false
	err := d.store.readAll(ctx, "look for an earlier commit", func(p *pipeline) {
		p.query(func(scanner) error { found = true; return nil }, "SELECT 1 FROM change WHERE at = $1 AND id = $2", d.notes[0].at, d.notes[0].id)
		if revised != nil {
			p.query(revised.scanNumber, "SELECT number FROM revision WHERE id = $1", revised.header.ID)
		}
	})
	switch {
	case err != nil:
		return fmt.Errorf("it is unknown whether the transaction was committed: %w", err)
	case found:
		return nil
	}
	return failure
}

// addChanges adds those of the last pass to a revision. c is nil if the store records none.
func (d *draft) addChanges(c *capture) {
	if c == nil {
		return
	}
	for _, t := range d.tables {
		t.capture(c)
	}
	for _, entry := range d.ledger {
		c.add("ledger_entry", revision.Change{After: clean(entry)})
	}
}

// plan makes the statements. The rows that calls read and update come last, so that they are locked for the shortest time.
func (d *draft) plan() (*pipeline, error) {
	p := d.store.newPipeline()
	var notes [][]any
	for _, n := range d.notes {
		notes = append(notes, []any{n.at, n.id, n.entity, n.name, n.detail})
	}
	p.insert("change", noteColumns, "", notes)
	var entries []store.TrailEntry
	for _, c := range d.audited {
		if e, changed := c.auditor(c.before, c.after); changed {
			entries = append(entries, e)
		}
	}
	if err := queueTrail(p, entries...); err != nil {
		return nil, err
	}
	// In the order of the foreign keys.
	d.customers.write(p)
	d.accounts.write(p)
	p.insert("ledger_entry", entryColumns, "", d.ledger)
	d.codes.rows.write(p)
	d.rooms.write(p)
	d.codes.rows.remove(p)
	d.owners.write(p)
	d.owners.remove(p)
	d.links.remove(p)
	d.numbers.write(p)
	d.numbers.remove(p)
	d.users.write(p)
	d.users.remove(p)
	counts := countChanges{}
	d.numbers.count(counts)
	d.users.count(counts)
	counts.write(p, fault.Clock().Now())
	d.references.groups.write(p)
	d.references.offices.write(p)
	d.references.links.write(p)
	d.references.links.remove(p)
	d.writePhoneBooks(p)
	d.guardDomains(p)
	d.pbxHosts.guard(p)
	// Last, because on CockroachDB this lock against a removal ([kind.remove]) also blocks an account's calls.
	requireUnremoved(p, d.referred)
	return p, nil
}
