//go:build faults

package fault

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

// The time of day is wrong, and nothing else: what a machine sees whose clock is set.
func TestAClockThatIsSet(t *testing.T) {
	path := filepath.Join(t.TempDir(), "clock")
	c := &wrongClock{Clock: clockwork.NewRealClock(), path: path}
	off := func() time.Duration { return c.Now().Round(0).Sub(time.Now().Round(0)).Round(time.Minute) }
	before := c.Now()
	if got := off(); got != 0 {
		t.Errorf("without a file the clock is wrong by %v", got)
	}
	set := func(text string, written time.Time) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, written, written); err != nil {
			t.Fatal(err)
		}
	}
	set("-3h 0", time.Now())
	if got := off(); got != -3*time.Hour {
		t.Errorf("set back by 3 h, the clock is wrong by %v", got)
	}
	if passed := c.Now().Sub(before); passed < 0 || passed > time.Hour {
		t.Errorf("%v have passed while the clock was set", passed)
	}
	if since := c.Since(time.Now().Round(0)).Round(time.Minute); since != -3*time.Hour {
		t.Errorf("a time that was written down is %v ago", since)
	}
	set("1h 0.5", time.Now().Add(-2*time.Hour))
	if got := off(); got != 2*time.Hour {
		t.Errorf("an hour ahead, and gaining half a second in each for two hours, the clock is wrong by %v", got)
	}
	if _, err := read(path); err != nil {
		t.Error(err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if got := off(); got != 0 {
		t.Errorf("set right, the clock is wrong by %v", got)
	}
	set("soon", time.Now())
	if _, err := read(path); err == nil {
		t.Error("a file that says nothing is taken")
	}
}
