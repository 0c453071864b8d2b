package menu

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

var update = flag.Bool("update", false, "write the effects into the transcripts")

// world is a mailbox that performs the effects of a menu, and logs them.
type world struct {
	menu *Menu
	now  time.Time
	log  []string

	fresh, heard, unavailable []string
	pin                       string
	full, silent              bool

	playing, recording, released bool
}

func newWorld() *world {
	w := &world{now: time.Date(2026, 1, 2, 15, 0, 0, 0, time.UTC)}
	w.menu = New(w)
	return w
}

func (w *world) HasPIN() bool { return w.pin != "" }
func (w *world) Full() bool   { return w.full }

func (w *world) Messages(heard bool) []string {
	if heard {
		return slices.Clone(w.heard)
	}
	return slices.Clone(w.fresh)
}

func (w *world) remove(id string) {
	is := func(other string) bool { return other == id }
	w.fresh, w.heard = slices.DeleteFunc(w.fresh, is), slices.DeleteFunc(w.heard, is)
}

func (w *world) do(effects []Effect) {
	for _, e := range effects {
		w.playing = e.Kind == Say || e.Kind == SayCounts || e.Kind == PlayGreeting || e.Kind == PlayMessage
		if e.Kind == Stop {
			continue
		}
		line := fmt.Sprint(e.Kind, " ", e.Message, e.PIN, e.Cause, " ", strings.TrimSuffix(fmt.Sprint(e.Prompts), "[]"))
		w.log = append(w.log, strings.Join(strings.Fields(line), " "))
		w.recording, w.released = e.Kind == RecordMessage || e.Kind == RecordGreeting, e.Kind == Release
		switch e.Kind {
		case PlayMessage:
			if slices.Contains(w.unavailable, e.Message) {
				w.do(w.menu.Answer(false))
			}
		case MarkHeard, Delete:
			w.remove(e.Message)
			if e.Kind == MarkHeard {
				w.heard = slices.Sorted(slices.Values(append(w.heard, e.Message)))
			}
			w.do(w.menu.Answer(true))
		case CheckPIN:
			w.do(w.menu.Answer(e.PIN == w.pin))
		case SaveRecording, SetPIN, RemoveGreeting:
			w.do(w.menu.Answer(!w.silent))
		}
	}
}

// input applies one line of a transcript.
func (w *world) input(line string) {
	word, arg, _ := strings.Cut(line, " ")
	switch word {
	case "new":
		w.fresh = strings.Fields(arg)
	case "heard":
		w.heard = strings.Fields(arg)
	case "unavailable":
		w.unavailable = strings.Fields(arg)
	case "deleted":
		w.remove(arg)
	case "pin":
		w.pin = arg
	case "full":
		w.full = true
	case "silent":
		w.silent = true
	case "leave":
		w.do(w.menu.Leave())
	case "listen":
		w.do(w.menu.Listen(w.HasPIN()))
	case "digits":
		for _, d := range []byte(arg) {
			w.do(w.menu.Digit(w.now, d))
		}
	case "played":
		w.playing = false
		w.do(w.menu.Played(w.now))
	case "over":
		w.do(w.menu.RecordingOver(w.now))
	case "wait":
		pause, _ := time.ParseDuration(arg)
		w.now = w.now.Add(pause)
		w.do(w.menu.Tick(w.now))
	default:
		panic("unknown input " + line)
	}
}

// In a transcript, a line "> input" is what happens, and the lines after it are the effects. A comment begins a new call.
func TestTranscripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no transcripts", err)
	}
	for _, file := range files {
		want, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		w := newWorld()
		for line := range strings.SplitSeq(string(want), "\n") {
			if input, is := strings.CutPrefix(line, "> "); is {
				w.log = append(w.log, line)
				w.input(input)
			} else if strings.HasPrefix(line, "#") {
				log := append(w.log, "", line)
				w = newWorld()
				w.log = log
			}
		}
		got := strings.Join(w.log[1:], "\n") + "\n"
		if *update {
			err = os.WriteFile(file, []byte(got), 0o644)
		} else if got != string(want) {
			t.Errorf("%s: got\n%s", file, got)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// next is what happens if the caller does nothing.
func (w *world) next() string {
	switch {
	case w.playing:
		return "played"
	case w.recording:
		return "over"
	}
	return "wait 1m"
}

// Whatever a caller has pressed, a call without further input ends, and only the PIN opens a mailbox that has one.
func TestAnyInput(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld()
		w.fresh, w.heard, w.unavailable, w.full = []string{"c", "d"}, []string{"a", "b"}, []string{"d"}, rapid.Bool().Draw(t, "full")
		w.pin = rapid.SampledFrom([]string{"", "8888"}).Draw(t, "pin")
		start := rapid.SampledFrom([]string{"leave", "listen"}).Draw(t, "start")
		w.input(start)
		for _, key := range rapid.SliceOfN(rapid.SampledFrom([]string{"", "", "0", "1", "2", "3", "7", "9", "*", "#"}), 0, 40).Draw(t, "keys") {
			if key == "" {
				w.input(w.next())
			} else {
				w.input("digits " + key)
			}
		}
		for range 40 {
			w.input(w.next())
		}
		log := strings.Join(w.log, "\n")
		if !w.released || strings.Count(log, "release") != 1 {
			t.Fatalf("the call does not end once:\n%s", log)
		}
		if opened := strings.Contains(log, string(SayCounts)); opened != (start == "listen" && w.pin == "") {
			t.Fatalf("opened %v:\n%s", opened, log)
		}
	})
}
