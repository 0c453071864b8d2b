package chaoscommands

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenarios"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// node runs `conclave chaos` with arguments and returns what it printed.
func node(args ...string) (string, error) {
	cmd := Command()
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	var out bytes.Buffer
	cmd.SetOut(&out)
	cmd.SetErr(&out)
	cmd.SetArgs(args)
	err := cmd.Execute()
	return out.String(), err
}

func TestLists(t *testing.T) {
	for want, args := range map[string][]string{"focus-killed": {"list"}, "kill focus of red": {"list", "--faults"}, "conclave chaos random --seed 7": {"random", "--help"}} {
		if out, err := node(args...); err != nil || !strings.Contains(out, want) {
			t.Errorf("%v: %v\n%s", args, err, out)
		}
	}
}

func TestUsageErrors(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "mine.yaml")
	if err := os.WriteFile(file, []byte("lasts: 3m\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		"name the scenarios to run":      {"run"},
		`there is no scenario "storm"`:   {"run", "storm"},
		"mine.yaml, line 1: it does not": {"run", file},
		"mine.yml: no such file":         {"run", "mine.yml"},
		"--minutes 0":                    {"random", "--minutes", "0"},
		"--endpoints 3: write 8":         {"random", "--endpoints", "3"},
		"--endpoints many: write 8":      {"random", "--endpoints", "many"},
		"--nodes: write 1 to 8":          {"random", "--nodes", "3"},
		"scenario.yaml: no such file":    {"judge", dir},
	} {
		if out, err := node(args...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: error %v, want %s\n%s", args, err, want, out)
		}
	}
}

func TestAnInterruptedRunFails(t *testing.T) {
	tools.NeedNamespaces(t)
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	cmd := Command()
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	cmd.SetArgs([]string{"run", "calm", "--report", t.TempDir()})
	if err := cmd.ExecuteContext(ctx); !errors.Is(err, errInterrupted) || errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

// A report takes the place of an earlier one, and of nothing else.
func TestDirectoryOfAReport(t *testing.T) {
	s, err := scenarios.Find("calm")
	if err != nil {
		t.Fatal(err)
	}
	f := runFlags{report: t.TempDir()}
	dir, err := f.directory(s)
	if err != nil {
		t.Fatal(err)
	}
	rest := filepath.Join(dir, "a-1.log")
	if err := os.WriteFile(rest, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := f.directory(s); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(rest); err == nil {
		t.Error("the earlier report is still there")
	}
	if err := os.Rename(filepath.Join(dir, scenarioFile), rest); err != nil {
		t.Fatal(err)
	}
	if _, err := f.directory(s); err == nil || !strings.Contains(err.Error(), "would be removed") {
		t.Errorf("files of others are removed: %v", err)
	}
}

// A run is judged again from its report. A run without calls does not pass.
func TestJudgeAgain(t *testing.T) {
	s, err := scenarios.Find("calm")
	if err != nil {
		t.Fatal(err)
	}
	f := runFlags{report: t.TempDir()}
	dir, err := f.directory(s)
	if err != nil {
		t.Fatal(err)
	}
	at := time.Now()
	seen := history.Run{Scenario: "calm", Began: at, Ended: at.Add(time.Minute)}
	if err := write(dir, seen, nil, check.Defaults()); err != nil {
		t.Fatal(err)
	}
	if out, err := node("judge", dir); err == nil || !strings.Contains(out, "Nobody called. So the run does not show it.") {
		t.Errorf("%v\n%s", err, out)
	}
	seen.OnlyHeard = true
	seen.Calls = []history.Call{{ID: 1, From: "1", Dialed: at, Answered: at, Joined: at, Ended: seen.Ended, End: "hung up"}}
	if err := write(dir, seen, nil, check.Defaults()); err != nil {
		t.Fatal(err)
	}
	if out, err := node("judge", dir); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	seen.Left = []history.Remnant{{Where: "a-1", Rule: "it holds nothing", What: "calls: 1"}}
	if err := write(dir, seen, nil, check.Defaults()); err != nil {
		t.Fatal(err)
	}
	if out, err := node("judge", dir); err == nil || !strings.Contains(out, "calls: 1") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestInconclusiveRuns(t *testing.T) {
	s, err := scenarios.Find("calm")
	if err != nil {
		t.Fatal(err)
	}
	withSilence := func(idle float64) string {
		dir, err := (&runFlags{report: t.TempDir()}).directory(s)
		if err != nil {
			t.Fatal(err)
		}
		from := time.Now()
		to := from.Add(time.Minute)
		seen := history.Run{Scenario: "calm", Began: from, Ended: to, OnlyHeard: true,
			Machine: history.Machine{CPUs: 2, Harness: time.Second, Children: 4 * time.Second,
				Samples: []history.MachineSample{{From: from, To: to, Idle: idle, Queue: 6}}},
			Calls: []history.Call{{ID: 1, From: "1", Dialed: from, Answered: from, Joined: from, Ended: to, End: "hung up",
				Silent: []history.Span{{From: from.Add(10 * time.Second), To: from.Add(12 * time.Second)}}}}}
		if err := write(dir, seen, nil, check.Defaults()); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	saturated, idle := withSilence(0), withSilence(0.5)
	out, err := node("judge", saturated)
	if e, is := errors.AsType[inconclusiveError](err); !is || e.ExitStatus() != 3 || strings.Contains(out, "BROKEN") {
		t.Errorf("%v\n%s", err, out)
	}
	for _, name := range []string{"report.html", "report.json"} {
		text, err := os.ReadFile(filepath.Join(saturated, name))
		if err != nil {
			t.Fatal(err)
		}
		out += string(text)
	}
	for _, want := range []string{"silence (inconclusive): ", "saturated for 60 of 60 s", "5 s of CPU time", "<title>Inconclusive",
		"run queue, up to 6", `"kept": false`, `"inconclusive": true`} {
		if !strings.Contains(out, want) {
			t.Errorf("the reports lack %q", want)
		}
	}
	_, err = node("judge", saturated, idle)
	if _, is := errors.AsType[inconclusiveError](err); is || err == nil || !strings.Contains(err.Error(), "broken in 1 of 2") {
		t.Errorf("beside a broken run: %v", err)
	}
}

// The missing program ends each run after its plan is printed.
func TestThePrintedCommandRepeatsARun(t *testing.T) {
	dir := t.TempDir()
	first, _ := node("random", "--nodes", "2,2,1", "--standby-sites", "--service-addresses=false", "--program", filepath.Join(dir, "none"),
		"--report", dir)
	line, _, _ := strings.Cut(first, "\n")
	_, command, _ := strings.Cut(line, "conclave chaos ")
	if !strings.Contains(command, "--endpoints 24") || !strings.Contains(command, "--program") {
		t.Fatal(first)
	}
	if again, _ := node(append(strings.Fields(command), "--report", dir)...); again != first {
		t.Errorf("first:\n%s\nagain:\n%s", first, again)
	}
}
