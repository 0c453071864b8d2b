package registrar

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// restarted returns the file of a node that starts at a time.
func restarted(t *testing.T, path string, at time.Time) *File {
	t.Helper()
	f := &File{Path: path, Table: new(Table), Clock: clockwork.NewFakeClockAt(at), Logger: hclog.NewNullLogger()}
	if err := f.Load(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.close)
	return f
}

func (f *File) change(t *testing.T, at time.Time, contacts ...signaling.Registered) {
	t.Helper()
	if err := register(f.Table, bob, at, contacts...); err != nil {
		t.Fatal(err)
	}
	if err := f.save(); err != nil {
		t.Fatal(err)
	}
}

func (f *File) want(t *testing.T, want ...string) {
	t.Helper()
	got := uris(Phones(bob, f.Table.Of("bob", f.Clock.Now())))
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the phones are %v, want %v", got, want)
	}
}

func TestBindingsOutliveARestart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "registrations.jsonl")
	first := restarted(t, path, noon)
	first.change(t, noon, signaling.Registered{URI: "desk", Lasts: time.Hour}, signaling.Registered{URI: "home", Lasts: time.Hour},
		signaling.Registered{URI: "train", Lasts: time.Minute})
	first.change(t, noon.Add(time.Second), signaling.Registered{URI: "home"})
	restarted(t, path, noon.Add(2*time.Second)).want(t, "desk", "train")

	if _, err := first.log.WriteString(`{"User":"bob","UR`); err != nil { // a power cut
		t.Fatal(err)
	}
	later := noon.Add(10 * time.Minute)
	second := restarted(t, path, later)
	second.want(t, "desk")
	if err := register(second.Table, bob, later, signaling.Registered{URI: "hotel", Lasts: time.Hour}); err != nil {
		t.Fatal(err)
	}
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if err := second.Run(stopped); err != nil {
		t.Fatal(err)
	}
	restarted(t, path, later).want(t, "desk", "hotel")
}

func TestRefreshesDoNotGrowTheFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "registrations.jsonl")
	f, now := restarted(t, path, noon), noon
	for range 3 * spareLines {
		now = now.Add(time.Second)
		f.change(t, now, signaling.Registered{URI: "desk", Lasts: time.Hour})
	}
	text, err := os.ReadFile(path)
	if lines := strings.Count(string(text), "\n"); err != nil || lines > spareLines+10 {
		t.Errorf("one binding takes %d lines (%v)", lines, err)
	}
	restarted(t, path, now).want(t, "desk")
}

func TestScrubRemovesOldBindingsOfAnIdleNode(t *testing.T) {
	path := filepath.Join(t.TempDir(), "registrations.jsonl")
	f := restarted(t, path, noon.Add(70*time.Minute))
	f.change(t, noon, signaling.Registered{URI: "desk", Lasts: time.Hour})
	f.change(t, noon.Add(time.Hour), signaling.Registered{URI: "home", Lasts: time.Hour})
	f.Scrub()
	if err := f.save(); err != nil {
		t.Fatal(err)
	}
	restarted(t, path, noon).want(t, "home")
}
