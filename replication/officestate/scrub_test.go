package officestate

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

func TestScrubRemovesRecordsOfAMovedOwnerAndThoseThatExpiredWhileTheNodeWasOff(t *testing.T) {
	clock := clockwork.NewFakeClockAt(time.Now())
	c := Config{Clock: clock, File: filepath.Join(t.TempDir(), "office.db")}
	s := open(t, c)
	must(t, notes(s).Put(Key{"acme", "ann", "1"}, "stays", never))
	must(t, notes(s).Put(Key{"acme", "ann", "2"}, "secret", clock.Now().Add(time.Minute)))
	must(t, notes(s).Put(Key{"former", "bob", ""}, "secret", never))
	must(t, s.DeleteOwner("", "bob"))
	must(t, s.Close())
	clock.Advance(time.Hour)
	must(t, open(t, c).Scrub(t.Context()))
	file, err := os.ReadFile(c.File)
	must(t, err)
	if secrets, others := bytes.Count(file, []byte("secret")), bytes.Count(file, []byte("stays")); secrets != 0 || others != 1 {
		t.Errorf("the file has %d deleted values and %d others", secrets, others)
	}
}
