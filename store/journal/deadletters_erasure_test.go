package journal

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

func TestErasureLeavesDeadLettersTheirCharges(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	j := &Journal{dead: newDeadLetters(filepath.Join(dir, "dead"))}
	j.config.Dir = dir
	files := []deadLetters{j.dead, newDeadLetters(filepath.Join(dir, discardedFile))}
	text, err := encode("room/r", now, &staySettled{store.XDR{CustomerID: "c", Caller: "alice", Called: "bob", Amount: 7}})
	for _, file := range files {
		err = errors.Join(err, file.add(now.Add(time.Hour), errors.New("refused alice"), text))
	}
	alice := personal.Tombstone{Subject: personal.Salt("s").User("c", "", "alice"), Until: now}
	later := now.AddDate(0, 0, 91)
	under := func(at time.Time, holds ...store.Hold) personal.Set {
		return personal.NewSet(alice).Under(new(personal.NewProtection(store.Expiry{Now: at, Holds: holds})))
	}
	for name, set := range map[string]personal.Set{"without the database": personal.NewSet(alice), "in the protection period": under(now),
		"on hold": under(later, store.Hold{ID: "h", CustomerID: "c"})} {
		_, failed := j.DeadLetterHolder()(set, false)
		if letters, err := j.DeadLetters(1); errors.Join(err, failed) != nil || !strings.Contains(string(letters[0].Record), "alice") {
			t.Errorf("erased %s: %v, %v", name, err, failed)
		}
	}
	_, failed := j.DeadLetterHolder()(under(later), false)
	letters, unread := j.DeadLetters(1)
	if err := errors.Join(err, failed, unread); err != nil {
		t.Fatal(err)
	}
	r, err := decode(letters[0].Record)
	if err != nil || r.body.(*staySettled).XDR.Amount != 7 || r.body.(*staySettled).XDR.Called != "bob" {
		t.Errorf("%s, %v", letters[0].Record, err)
	}
	for _, file := range files {
		content, err := os.ReadFile(file.path)
		if err != nil || strings.Contains(string(content), "alice") {
			t.Errorf("%s, %v", content, err)
		}
	}
}
