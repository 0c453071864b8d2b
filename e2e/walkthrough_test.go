package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/process"
)

// walkthrough follows a page of the manual, one shell block after the other.
type walkthrough struct {
	t      *testing.T
	ctx    context.Context
	dir    string
	in     *netns.Namespace // where the commands run; nil: where the test does
	api    string
	env    []string
	page   string
	blocks []string // those that are left
}

// readPage begins at the page's first block. The replacements are pairs of the page's addresses and the test's.
func readPage(t *testing.T, file, api string, replacements ...string) *walkthrough {
	text, err := os.ReadFile(file)
	must(t, err)
	r := &walkthrough{t: t, ctx: within(t, 2*time.Minute), dir: t.TempDir(), api: api}
	r.page = strings.NewReplacer(replacements...).Replace(string(text))
	for _, match := range regexp.MustCompile("(?s)```(?:sh|console)\n(.*?)```").FindAllStringSubmatch(r.page, -1) {
		r.blocks = append(r.blocks, match[1])
	}
	must(t, os.Symlink(node.Program(t), filepath.Join(r.dir, "conclave")))
	r.env = []string{"PATH=" + r.dir + ":" + os.Getenv("PATH"), "CONCLAVE_API=" + api}
	return r
}

// finish fails the test if the page has further blocks.
func (r *walkthrough) finish() {
	r.t.Helper()
	if len(r.blocks) > 0 {
		r.t.Errorf("these blocks of the page were not run: %q", r.blocks)
	}
}

// block takes the next shell block, which must contain the text.
func (r *walkthrough) block(text string) string {
	r.t.Helper()
	if len(r.blocks) == 0 || !strings.Contains(r.blocks[0], text) {
		r.t.Fatalf("the page's next block should contain %q; these are left: %q", text, r.blocks)
	}
	next := r.blocks[0]
	r.blocks = r.blocks[1:]
	return next
}

// says fails the test if the page's prose lacks the text.
func (r *walkthrough) says(text string) {
	r.t.Helper()
	if !strings.Contains(r.page, text) {
		r.t.Fatalf("the page does not say %s", text)
	}
}

func (r *walkthrough) shell(script string) *exec.Cmd {
	args := []string{"bash", "-ec", script}
	if r.in != nil {
		args = append([]string{"ip", "netns", "exec", r.in.Name()}, args...)
	}
	cmd := exec.CommandContext(r.ctx, args[0], args[1:]...)
	cmd.Dir, cmd.Env = r.dir, append(os.Environ(), r.env...)
	return cmd
}

// run runs the next block, and returns its output.
func (r *walkthrough) run(text string) string {
	r.t.Helper()
	script := r.block(text)
	out, err := r.shell(script).CombinedOutput()
	if err != nil {
		r.t.Fatalf("%s%v\n%s", script, err, out)
	}
	return string(out)
}

// start runs the next block, a single command, in the background.
func (r *walkthrough) start(name, text string, stdin *os.File) *process.Process {
	r.t.Helper()
	return process.Start(r.t, process.Command{Name: name, Path: "bash", Args: []string{"-c", "exec " + r.block(text)},
		Dir: r.dir, Env: r.env, In: r.in, Stdin: stdin})
}

var (
	// prompted is a command after its prompt, with its continuation lines, and then its output.
	prompted = regexp.MustCompile(`(?m)^\$ ((?:.*\\\n)*.*)\n((?:(?:[^$\n].*)?\n)*)`)
	// readOnly commands are repeated until they print the right thing, because a change takes a moment to reach all nodes.
	readOnly = regexp.MustCompile(`^conclave (\w+ (list|show|ledger|verify)\b|cluster alarms$)`)
	// varying are the ids, times, versions and counts of packets, which differ from run to run.
	varying = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f-]{27}|\d{4}-\d\d-\d\d|\d\d:\d\d(:\d\d)?| 0\.\d+\.\d+\S*|` +
		`\b[\d.]+m?s\b|\d+ (packets|sent)`)
)

// session runs the commands of the next block, a console block, and compares their output with the page's. It returns the output.
func (r *walkthrough) session(text string) (all string) {
	r.t.Helper()
	steps := prompted.FindAllStringSubmatch(r.block(text), -1)
	if len(steps) == 0 {
		r.t.Fatalf("the block with %q should have commands that begin with $", text)
	}
	for _, step := range steps {
		script, want, last := step[1], step[2], ""
		all += await(r.t, r.ctx, script+" prints\n"+want, func() (string, bool) {
			out, err := r.shell(script).CombinedOutput()
			ok := err == nil && sameOutput(string(out), want)
			if !ok && !readOnly.MatchString(script) {
				r.t.Fatalf("%s: %v; it prints\n%s\nand the page shows\n%s", script, err, out, want)
			}
			if r.ctx.Err() == nil { // else the command was killed, and the failure should show the attempt before
				last = string(out)
			}
			return last, ok
		})
	}
	return all
}

// sameOutput ignores the width of columns and the varying values. On the page, … stands for one word, or as a line for any lines.
// …… stands for the rest of a line.
func sameOutput(got, shown string) bool {
	plain := func(text string) (lines string) {
		for line := range strings.Lines(varying.ReplaceAllString(text, " * ")) {
			lines += "\n" + strings.Join(strings.Fields(line), " ")
		}
		return lines
	}
	pattern := strings.NewReplacer("\n…", `(\n.*)+`, "……", `.+`, "…", `\S+`).Replace(regexp.QuoteMeta(plain(shown)))
	return regexp.MustCompile("^" + pattern + "$").MatchString(plain(got))
}

func TestOutputIsCompared(t *testing.T) {
	const shown = "…\n2027-03-01 12:00:00  0.10 EUR  cv_…\n"
	for got, want := range map[string]bool{
		"a\nb\n2030-12-24 08:15:59 0.10 EUR cv_abc":          true,
		"a\nb\n2030-12-24 08:15:59 0.20 EUR cv_abc":          false,
		"a\nb\n2030-12-24 08:15:59 0.10 EUR cv_abc\nwarning": false,
		"": false,
	} {
		if sameOutput(got, shown) != want {
			t.Errorf("%q against %q: want %v", got, shown, want)
		}
	}
}
