package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

// Redo replays a revision, once, however many nodes try. Objects that later changes have taken stay as they are. That, and a
// violated constraint, is store.ErrConflict for the first node that finds it, and no error for the others.
func (v Revisions) Redo(ctx context.Context, rev revision.Revision) error {
	r := redo{Revisions: v, header: rev.Header}
	refusal := r.unpack(rev.Rows)
	if refusal == nil {
		if refusal = v.s.transactAt(ctx, readCommitted, "replay", func(q tx) error { return r.apply(ctx, q) }); !store.Answered(refusal) {
			return refusal
		}
	}
	if refusal != nil {
		if err := v.s.transactAt(ctx, readCommitted, "refuse a replay", func(q tx) error { return r.refuse(ctx, q, refusal) }); err != nil {
			return err
		}
	}
	if r.mark.reason != "" && r.mark.node == v.node {
		return conflictError(r.mark.reason)
	}
	return nil
}

// conflictError is store.ErrConflict with a text of its own.
type conflictError string

func (e conflictError) Error() string { return string(e) }
func (conflictError) Unwrap() error   { return store.ErrConflict }

// redo is the replay of one revision.
type redo struct {
	Revisions
	header             revision.Header
	tables             []*redoTable // in the order of revisedTables
	trail, transcripts revision.Table
	mark               struct{ state, node, reason string } // the revision's row
}

type redoTable struct {
	shape
	changes []revision.Change
	current map[string]revision.Row
	writes  []revision.Change // from the current rows to the merged ones
}

func (r *redo) unpack(packed []byte) error {
	if len(packed) == 0 {
		return errors.New("it was too large to be retained")
	}
	tables, err := revision.Unpack(packed)
	for _, t := range tables {
		known := revised(t.Name)
		if known == nil || slices.ContainsFunc(t.Columns, func(c string) bool { return !slices.Contains(columnNames(known.columns), c) }) {
			return fmt.Errorf("a later version has made it, with other columns of %q", t.Name)
		}
		switch t.Name {
		case trailTable:
			r.trail = t
		case transcriptTable:
			r.transcripts = t
		default:
			r.tables = append(r.tables, &redoTable{shape: known.shape(t.Columns), changes: t.Changes})
		}
	}
	return err
}

// claim locks the revision's row, which begins as refused, and reports whether the revision is still to be replayed.
func (r *redo) claim(ctx context.Context, q tx) (open bool, err error) {
	err = queryRow(ctx, q, "INSERT INTO revision ("+revisionColumns+`) VALUES ($1, $2, $3, $4, '', '', '')
		ON CONFLICT (id) DO UPDATE SET at = excluded.at RETURNING state, node, reason`,
		r.header.ID, r.header.Number, micros(r.header.At), stateRefused).Scan(&r.mark.state, &r.mark.node, &r.mark.reason)
	return err == nil && r.mark.state == stateRefused, err
}

// refuse records why a revision was not replayed, and applies only its revocations.
func (r *redo) refuse(ctx context.Context, q tx, cause error) error {
	open, err := r.claim(ctx, q)
	if !open {
		return err
	}
	r.tables = slices.DeleteFunc(r.tables, func(t *redoTable) bool { return !t.HasCredentials() })
	if _, err := r.read(ctx, q); err != nil {
		return err
	}
	for _, t := range r.tables {
		t.writes = nil
		for _, c := range t.changes {
			t.planRevocations(c)
		}
	}
	writeTables(q, r.tables, r.header.At)
	switch {
	case errors.Is(cause, store.ErrConflict):
		r.conclude(q.later, stateRefused, "", "something else has its name, number or code now")
	case errors.Is(cause, store.ErrNotFound):
		r.conclude(q.later, stateRefused, "", "it refers to something that is gone or was left out, or removes something that is in use")
	default:
		r.conclude(q.later, stateRefused, "", cause.Error())
	}
	return nil
}

// conclude writes the outcome, and the audit entries: the change was made, whatever has become of it.
func (r *redo) conclude(p *pipeline, state, fields, problem string) {
	r.mark.state, r.mark.node, r.mark.reason = state, cmp.Or(r.mark.node, r.node), ""
	if state == statePartial {
		r.mark.node = r.node
	}
	if problem != "" {
		r.mark.reason = r.header.String() + ": " + problem
	}
	var entries [][]any
	for _, c := range r.trail.Changes {
		entries = append(entries, c.After)
	}
	noteIfLate(p, r.header.At, r.header.At)
	p.insert(trailTable, strings.Join(r.trail.Columns, ", "), "ON CONFLICT (id) DO NOTHING", entries)
	p.exec("UPDATE revision SET state = $1, fields = $2, node = $3, reason = $4 WHERE id = $5", state, fields, r.mark.node, r.mark.reason, r.header.ID)
}

func (r *redo) apply(ctx context.Context, q tx) error {
	if open, err := r.claim(ctx, q); !open {
		return err
	}
	later, err := r.read(ctx, q)
	if err != nil {
		return err
	}
	fields, conflicts := r.merge(later)
	writeTables(q, r.tables, r.header.At)
	removeTranscriptsAgain(q.later, r.transcripts)
	switch {
	case len(conflicts) == 0:
		r.conclude(q.later, stateReplayed, fields.encode(), "")
	case slices.ContainsFunc(r.tables, func(t *redoTable) bool { return len(t.writes) > 0 }):
		r.conclude(q.later, statePartial, fields.encode(), "the rest is replayed, but "+laterWins(conflicts))
	default:
		r.conclude(q.later, stateRefused, "", laterWins(conflicts))
	}
	return nil
}

// namedConflicts is how many objects a dead letter names.
const namedConflicts = 20

func laterWins(conflicts []string) string {
	text := "another change is in force for " + strings.Join(conflicts[:min(len(conflicts), namedConflicts)], ", ")
	if more := len(conflicts) - namedConflicts; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// read locks the revision's rows, and returns the fields that later revisions have changed, by the addresses of their rows.
func (r *redo) read(ctx context.Context, q tx) (map[string]revision.Later, error) {
	p := r.s.newPipeline()
	stopPruning(p, r.tables)
	for _, t := range r.tables {
		t.lock(p, t.changes)
	}
	later := map[string]revision.Later{}
	p.query(func(row scanner) error {
		var state string
		var changed rowFields
		err := row.Scan(&state, asJSON{&changed})
		for address, fields := range changed {
			l := later[address]
			if state == stateMade {
				l.Made = append(l.Made, fields...)
			} else {
				l.Replayed = append(l.Replayed, fields...)
			}
			later[address] = l
		}
		return err
	}, "SELECT state, fields FROM revision WHERE number > $1", r.header.Number)
	return later, q.run(ctx, p)
}

// merge plans the writes. It returns the fields that the revision now accounts for, and the objects that it leaves alone.
func (r *redo) merge(later map[string]revision.Later) (fields rowFields, conflicts []string) {
	taken := map[string]bool{}
	for _, t := range r.tables {
		for _, c := range t.changes {
			address, object := t.addressOf(c.Row()), t.objectOf(c.Row())
			if _, conflict := t.Merge(c, t.current[address], later[address]); conflict && !taken[object] {
				taken[object], conflicts = true, append(conflicts, t.describe(c.Row()))
			}
		}
	}
	fields = rowFields{}
	for _, t := range r.tables {
		t.writes = nil
		for _, c := range t.changes {
			if taken[t.objectOf(c.Row())] {
				t.planRevocations(c)
				continue
			}
			address := t.addressOf(c.Row())
			if next, _ := t.Merge(c, t.current[address], later[address]); !slices.Equal(next, t.current[address]) {
				t.writes = append(t.writes, revision.Change{Before: t.current[address], After: next})
			}
			if len(fields) <= maxFieldRows {
				fields[address] = t.Changed(c)
			}
		}
	}
	return fields, conflicts
}

func (t *redoTable) planRevocations(c revision.Change) {
	current := t.current[t.addressOf(c.Row())]
	if next := t.Revoke(c, current); !slices.Equal(next, current) {
		t.writes = append(t.writes, revision.Change{Before: current, After: next})
	}
}

// writeTables adds the planned writes to a transaction. It deletes early where it can, which frees unique values.
func writeTables(q tx, tables []*redoTable, at time.Time) {
	for _, t := range slices.Backward(tables) {
		if !t.referenced {
			t.remove(q.later)
		}
	}
	counts := countChanges{}
	for _, t := range tables {
		t.checkAccounts(q.later)
		t.update(q.later)
		t.insert(q.later)
		t.note(q)
		for _, w := range t.writes {
			counts.note(t.shape, w)
		}
	}
	counts.write(q.later, at)
	for _, t := range slices.Backward(tables) {
		if t.referenced {
			t.remove(q.later)
		}
	}
}

// stopPruning keeps a sweep from going on under the periods and the holds that it has read, if some tables change those.
func stopPruning(p *pipeline, tables []*redoTable) {
	if slices.ContainsFunc(tables, func(t *redoTable) bool { return t.name == "retention" || t.name == holdTable }) {
		p.exec(outdatePruning)
	}
}

// lock adds the queries that lock the rows of some changes, and read them into current.
func (t *redoTable) lock(p *pipeline, changes []revision.Change) {
	columns, suffix := t.keyColumns, ""
	if p.remote {
		suffix = " FOR NO KEY UPDATE"
	}
	if t.entity == rates && len(changes) > maxFieldRows { // price lists are read by tariff, as in watchRateList
		columns = columns[:1]
	}
	var keys [][]any
	for _, c := range changes {
		keys = append(keys, t.keyOf(c.Row())[:len(columns)])
	}
	t.current = map[string]revision.Row{}
	t.read(p, columns, slices.CompactFunc(keys, slices.Equal), suffix, t.current)
}

func (t *redoTable) checkAccounts(p *pipeline) {
	var rows [][]any
	for _, w := range t.writes {
		if w.After != nil {
			rows = append(rows, w.After)
		}
	}
	p.referToAccounts(t.name, t.Columns, rows)
}

func (t *redoTable) remove(p *pipeline) {
	var keys [][]any
	for _, w := range t.writes {
		if w.After == nil {
			keys = append(keys, t.keyOf(w.Before))
		}
	}
	for condition, args := range p.matchingTuples(t.keyColumns, keys) {
		p.exec("DELETE FROM "+t.name+" WHERE "+condition, args...)
	}
}

func (t *redoTable) insert(p *pipeline) {
	var rows [][]any
	for _, w := range t.writes {
		if w.Before == nil {
			rows = append(rows, w.After)
		}
	}
	p.insert(t.name, strings.Join(t.Columns, ", "), "", rows)
}

func (t *redoTable) update(p *pipeline) {
	updates := slices.DeleteFunc(slices.Clone(t.writes), func(w revision.Change) bool { return w.Before == nil || w.After == nil })
	set := func(row revision.Row, assignments where) {
		w := where{args: assignments.args}
		for i, value := range t.keyOf(row) {
			w.and(t.keyColumns[i]+" = ?", value)
		}
		p.exec("UPDATE "+t.name+" SET "+strings.Join(assignments.conditions, ", ")+w.text(), w.args...)
	}
	for _, w := range updates {
		if len(updates) > 1 && slices.Contains(t.Changed(w), t.unique) {
			set(w.Before, *new(where).is(t.unique + " = " + t.vacant))
		}
	}
	for _, w := range updates {
		var assignments where
		for i, column := range t.Columns {
			if w.Before[i] != w.After[i] {
				assignments.and(column+" = ?", w.After[i])
			}
		}
		set(w.Before, assignments)
	}
}

// note has the replicas follow.
func (t *redoTable) note(q tx) {
	var notes [][]any
	noted := map[string]bool{}
	for _, w := range t.writes {
		for _, row := range []revision.Row{w.Before, w.After} {
			if row == nil || t.entity == "" {
				continue
			}
			if name := t.text(row, t.owner); !noted[name] {
				noted[name], notes = true, append(notes, noteRow(t.entity, name))
				q.edits.note(t.entity, name)
			}
		}
	}
	q.later.insert("change", noteColumns, "", notes)
}
