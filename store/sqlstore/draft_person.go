package sqlstore

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/store"
)

func (d *draft) WritePerson(write func(store.People) error) { d.writePerson = write }

// errStaleDraft stands for errGuard, after which Store.transact would repeat the same statements.
var errStaleDraft = errors.New("the draft is stale")

// saveWithPerson runs the draft's statements and its write of a person in one transaction. People are no table of the draft: only a
// serializable transaction keeps a concurrent sign-in from outlasting the end of a person's sessions.
func (d *draft) saveWithPerson(ctx context.Context, p *pipeline) error {
	err := d.store.transact(ctx, "write", func(q tx) error {
		if done, err := q.mine(ctx, "SELECT COUNT(*) FROM change WHERE at = $1 AND id = $2", d.notes[0].at, d.notes[0].id); done || err != nil {
			return err
		}
		people := d.store.within(q)
		people.tx.capture = q.capture // the draft writes none of the rows that it watches
		if err := d.writePerson(people); err != nil {
			return err
		}
		d.addChanges(q.capture)
		q.later.trail = append(q.later.trail, p.trail...)
		if err := q.run(ctx, p); !errors.Is(err, errGuard) {
			return err
		}
		return errStaleDraft
	})
	if errors.Is(err, errStaleDraft) {
		return errGuard
	}
	return err
}
