package journal

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/wal"
)

// Operators' commands for dead letters.

// DeadLetter is a record that the store has refused for good.
type DeadLetter struct {
	ID     string    // unique within this node
	Dead   time.Time // when it became a dead letter
	Reason string    // the store's error
	Made   time.Time // the record's time and description; zero if unreadable
	Kind   string
	Key    string
	Record json.RawMessage // whole; nil if it is no JSON
}

// id returns a prefix of the dead letter's hash.
func (l deadLetter) id() string {
	hash := sha256.New()
	fmt.Fprintln(hash, l.Dead.UnixNano(), l.Reason)
	hash.Write(l.Record)
	hash.Write(l.Bytes)
	return hex.EncodeToString(hash.Sum(nil)[:8])
}

// saveDeadLetter makes a dead letter of a record, unless the replay after an earlier restore has done so.
func (j *Journal) saveDeadLetter(reason error, text []byte) error {
	j.deadLettersMu.Lock()
	defer j.deadLettersMu.Unlock()
	if j.dead.has(text) {
		return nil
	}
	if err := j.dead.add(j.clock.Now(), reason, text); err != nil {
		return err
	}
	j.deadNow.Add(1)
	return nil
}

// DeadLetters returns up to most of this node's dead letters, oldest first.
func (j *Journal) DeadLetters(most int) ([]DeadLetter, error) {
	j.deadLettersMu.Lock()
	defer j.deadLettersMu.Unlock()
	list := []DeadLetter{}
	err := read(j.dead.path, func(l deadLetter) error {
		if len(list) == most {
			return nil
		}
		d := DeadLetter{ID: l.id(), Dead: l.Dead, Reason: l.Reason, Record: l.Record}
		if r, err := decode(l.Record); err == nil {
			d.Made, d.Kind, d.Key = r.At, r.Kind, r.Key
		}
		list = append(list, d)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the dead letters: %w", err)
	}
	return list, nil
}

// Requeue appends dead letters to the journal, and returns how many. Empty ids select all readable ones. A record that still fails becomes
// a dead letter again. by names the requester.
func (j *Journal) Requeue(ids []string, by string) (int, error) {
	return j.settle(ids, func(l deadLetter) error {
		r, err := decode(l.Record)
		if err != nil {
			if len(ids) == 0 {
				return errKeepDeadLetter
			}
			return fmt.Errorf("%w: dead letter %s: %w; discard it, or requeue it with the Conclave version that wrote it",
				store.ErrInvalid, l.id(), err)
		}
		if err := j.put(context.Background(), true, []record{r}, wal.Entry{Body: l.Record}); err != nil {
			return err
		}
		j.logger.Info("dead letter requeued", "id", l.id(), "kind", r.Kind, "key", r.Key, "by", by)
		return nil
	})
}

// discardedFile archives discarded dead letters.
const discardedFile = "discarded-letters.jsonl"

// Discard moves undeliverable dead letters to discarded-letters.jsonl, with the requester and the reason, and returns how many.
func (j *Journal) Discard(ids []string, why, by string) (int, error) {
	if len(ids) == 0 || why == "" {
		return 0, fmt.Errorf("%w: name the dead letters to discard, and give a reason", store.ErrInvalid)
	}
	return j.settle(ids, func(l deadLetter) error {
		id := l.id()
		l.Why, l.By = why, by
		if err := appendLine(filepath.Join(j.config.Dir, discardedFile), l); err != nil {
			return err
		}
		j.logger.Warn("dead letter discarded", "id", id, "refused", l.Reason, "why", why, "by", by)
		return nil
	})
}

// errKeepDeadLetter leaves a dead letter in place.
var errKeepDeadLetter = errors.New("the dead letter is kept")

// settle calls do for the dead letters with the ids, or for all, and removes those handled before the first failure. A crash may repeat
// do, which is harmless because records are idempotent.
func (j *Journal) settle(ids []string, do func(deadLetter) error) (n int, err error) {
	j.deadLettersMu.Lock()
	defer j.deadLettersMu.Unlock()
	var keep []deadLetter
	missing := slices.Clone(ids)
	var failed error
	err = read(j.dead.path, func(l deadLetter) error {
		id := l.id()
		missing = slices.DeleteFunc(missing, func(m string) bool { return m == id })
		if failed == nil && (len(ids) == 0 || slices.Contains(ids, id)) {
			err := do(l)
			if err == nil {
				n++
				return nil
			}
			if !errors.Is(err, errKeepDeadLetter) {
				failed = err
			}
		}
		keep = append(keep, l)
		return nil
	})
	if err == nil && n > 0 {
		err = j.dead.replace(keep)
		j.deadNow.Store(int64(len(keep)))
	}
	if len(missing) > 0 {
		failed = errors.Join(failed, fmt.Errorf("%q: %w", missing, store.ErrNotFound))
	}
	if err = errors.Join(err, failed); err != nil {
		return n, fmt.Errorf("dead letters: %w", err)
	}
	return n, nil
}
