package journal

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// DeadLetterHolder erases personal data from a journal's dead and discarded letters. They can still be requeued, so no charge is
// lost. It counts nothing, because the count could reveal a withheld number. Protected letters are left to a later sweep.
func (j *Journal) DeadLetterHolder() personal.Holder {
	return func(set personal.Set, dryRun bool) (personal.Counts, error) {
		if dryRun {
			return nil, nil
		}
		j.deadLettersMu.Lock()
		defer j.deadLettersMu.Unlock()
		for _, file := range []deadLetters{j.dead, newDeadLetters(filepath.Join(j.config.Dir, discardedFile))} {
			if err := file.erase(set); err != nil {
				return nil, fmt.Errorf("erase personal data from %s: %w", file.path, err)
			}
		}
		return nil, nil
	}
}

var customerField = regexp.MustCompile(`"CustomerID":"([^"]+)"`)

func (d deadLetters) erase(set personal.Set) error {
	var letters []deadLetter
	changed := false
	err := read(d.path, func(l deadLetter) error {
		made := record{At: l.Dead}
		_ = json.Unmarshal(l.Record, &made) // an unreadable one is at least that old
		var customer store.CustomerID
		if found := customerField.FindSubmatch(l.Record); found != nil {
			customer = store.CustomerID(found[1])
		}
		scrub := func(text string) string {
			scrubbed := set.ScrubEvidence(customer, made.At, string(l.Record), text)
			changed = changed || scrubbed != text
			return scrubbed
		}
		l.Reason, l.Why, l.Bytes = scrub(l.Reason), scrub(l.Why), []byte(scrub(string(l.Bytes)))
		body := scrub(string(made.Body))
		var err error
		if body != string(made.Body) {
			made.Body = json.RawMessage(body)
			l.Record, err = json.Marshal(made) // decode expects the body last
		}
		letters = append(letters, l)
		return err
	})
	if err != nil || !changed {
		return err
	}
	return d.replace(letters)
}
