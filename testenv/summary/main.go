package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/testenv"
)

const module = "github.com/conclave-voice/conclave/"

// event is a line of go test -json.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// name is that of the test with its package, or that of the package alone.
func (e event) name() string {
	return strings.TrimSpace(strings.TrimPrefix(e.Package, module) + " " + e.Test)
}

type summary struct {
	passed  []event
	failed  []string
	skipped map[string][]string // the tests, by reason
	logs    map[string][]string // the last lines that each running or failed test has logged; the very last is the reason for a skip
}

// keptLines is how many lines of a failed test are repeated. The log of a CI service may keep only the end of a run.
const keptLines = 10

func main() {
	s, err := read(os.Stdin)
	if err != nil {
		fmt.Fprintln(os.Stderr, "read the output of go test -json:", err)
		os.Exit(1)
	}
	s.write(os.Stdout)
}

func read(r io.Reader) (*summary, error) {
	s := &summary{skipped: map[string][]string{}, logs: map[string][]string{}}
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, 1<<24)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) == nil {
			s.add(e)
		}
	}
	return s, lines.Err()
}

var logged = regexp.MustCompile(`^ +\S+\.go:\d+: (.*)`)

func (s *summary) add(e event) {
	name := e.name()
	switch {
	case e.Action == "fail":
		s.fail(name)
	case e.Test == "":
	case e.Action == "output":
		if match := logged.FindStringSubmatch(e.Output); match != nil {
			lines := append(s.logs[name], match[1])
			s.logs[name] = lines[max(0, len(lines)-keptLines):]
		}
	case e.Action == "skip":
		reason := "no reason given"
		if lines := s.logs[name]; len(lines) > 0 {
			reason = lines[len(lines)-1]
		}
		s.skipped[reason] = append(s.skipped[reason], name)
		delete(s.logs, name)
	case e.Action == "pass":
		s.passed = append(s.passed, e)
		delete(s.logs, name)
	}
}

// fail notes a failure, unless it only follows from that of a test or subtest within.
func (s *summary) fail(name string) {
	within := name + " "
	if strings.Contains(name, " ") {
		within = name + "/"
	}
	if !slices.ContainsFunc(s.failed, func(other string) bool { return strings.HasPrefix(other, within) }) {
		s.failed = append(s.failed, name)
	}
}

func (s *summary) write(w io.Writer) {
	fmt.Fprint(w, "\n== the slowest tests\n")
	slices.SortFunc(s.passed, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	for _, e := range s.passed[:min(10, len(s.passed))] {
		fmt.Fprintf(w, "%5.0f s  %s\n", e.Elapsed, e.name())
	}
	skipped := 0
	if len(s.skipped) > 0 {
		fmt.Fprint(w, "\n== not run\n")
	}
	for _, reason := range slices.Sorted(maps.Keys(s.skipped)) {
		tests := s.skipped[reason]
		skipped += len(tests)
		fmt.Fprintf(w, "%s (%d)\n", reason, len(tests))
		if reason != testenv.LeftToLongRun {
			fmt.Fprintf(w, "    %s\n", strings.Join(slices.Sorted(slices.Values(tests)), "\n    "))
		}
	}
	if len(s.failed) > 0 {
		fmt.Fprint(w, "\n== failed tests\n")
	}
	for _, name := range s.failed {
		fmt.Fprintln(w, name)
		for _, line := range s.logs[name] {
			fmt.Fprintf(w, "    %.300s\n", line)
		}
	}
	fmt.Fprintf(w, "\n%d passed, %d failed, %d skipped\n", len(s.passed), len(s.failed), skipped)
}
