package disk

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/testenv/tools"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// writer is a shell that runs commands on a disk.
type writer struct {
	*testing.T
	cmd   *exec.Cmd
	stdin io.Writer
	heard *bufio.Scanner
	ended chan struct{}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}

func newDisk(t *testing.T) *Disk {
	t.Helper()
	tools.NeedRoot(t, "a disk with faults")
	if err := Check(); err != nil {
		t.Skip(err)
	}
	dir := filepath.Join(t.TempDir(), "data")
	d, err := New(dir+".img", dir, 32<<20)
	must(t, err, os.Mkdir(dir, 0o700))
	return d
}

func startWriter(t *testing.T, d *Disk) *writer {
	t.Helper()
	w := &writer{T: t, cmd: exec.Command("sh", "-c", `cd "$0"; while read -r line; do (eval "$line") 2>&1; echo "= $?"; done`, d.dir), ended: make(chan struct{})}
	in, err := w.cmd.StdinPipe()
	must(t, err)
	out, err := w.cmd.StdoutPipe()
	must(t, err, d.Start(w.cmd, (*exec.Cmd).Start, w.ended))
	w.stdin, w.heard = in, bufio.NewScanner(out)
	t.Cleanup(w.kill)
	w.does("true")
	return w
}

func (w *writer) kill() {
	if w.cmd.ProcessState == nil {
		_ = w.cmd.Process.Kill()
		_ = w.cmd.Wait() // which says that it was killed
		close(w.ended)
	}
}

// run has the shell run a line, and returns what that wrote.
func (w *writer) run(line string) (said string, worked bool) {
	w.Helper()
	_, err := fmt.Fprintln(w.stdin, line)
	must(w.T, err)
	for w.heard.Scan() {
		if status, over := strings.CutPrefix(w.heard.Text(), "= "); over {
			return said, status == "0"
		}
		said += w.heard.Text() + "\n"
	}
	w.Fatalf("%s: the shell has ended: %s", line, said)
	return "", false
}

func (w *writer) does(line string) {
	w.Helper()
	if said, worked := w.run(line); !worked {
		w.Errorf("%s: %s", line, said)
	}
}

func (w *writer) fails(line, with string) {
	w.Helper()
	if said, worked := w.run(line); worked || !strings.Contains(said, with) {
		w.Errorf("%s: worked=%v, said %q; want %q", line, worked, said, with)
	}
}

const writes = "dd if=/dev/zero of=%s bs=64k count=4 conv=fsync status=none"

// A disk is full and has room again, turns read-only, fails, and keeps what was on
// it; nobody else sees it.
func TestADiskGoesWrong(t *testing.T) {
	d := newDisk(t)
	w := startWriter(t, d)
	w.does(fmt.Sprintf(writes, "first"))
	if seen, err := os.ReadDir(d.dir); err != nil || len(seen) > 0 {
		t.Errorf("the rest of the machine sees %v in the directory: %v", seen, err)
	}
	must(t, d.Fill())
	w.fails(fmt.Sprintf(writes, "second"), "No space left")
	must(t, d.Free(), d.Free())
	w.does(fmt.Sprintf(writes, "second"))

	must(t, d.TurnReadOnly())
	w.fails(fmt.Sprintf(writes, "third"), "Read-only")
	w.does("cat first second >/dev/null")
	w.kill()
	if d.Fill() == nil {
		t.Error("a disk that nobody has mounted is filled")
	}

	w = startWriter(t, d)
	w.does("cat first second >/dev/null")
	w.does(fmt.Sprintf(writes, "third"))
	must(t, d.Fail())
	w.fails(fmt.Sprintf(writes, "third"), "Input/output error")
	w.kill()
	startWriter(t, d).does("cat first second third >/dev/null")
}

// A power cut loses unsynced data, and nothing else.
func TestPowerIsCut(t *testing.T) {
	d := newDisk(t)
	w := startWriter(t, d)
	w.does(fmt.Sprintf(writes, "kept"))
	w.does("echo lost >lost")
	must(t, d.Lose())
	w.kill()
	w = startWriter(t, d)
	w.does("test -s kept")
	w.does("! test -s lost")
}

// Fsync takes its time, and fails, for this process alone.
func TestSlowAndFailingSyncs(t *testing.T) {
	d := newDisk(t)
	w := startWriter(t, d)
	d.Slow(200 * time.Millisecond)
	began := time.Now()
	w.does(fmt.Sprintf(writes, "slow"))
	if took := time.Since(began); took < 200*time.Millisecond {
		t.Errorf("a slow fsync takes %v", took)
	}
	d.Slow(0)
	d.FailSyncs(true)
	w.fails(fmt.Sprintf(writes, "failing"), "Input/output error")
	d.FailSyncs(false)
	w.does(fmt.Sprintf(writes, "whole"))
	d.Slow(time.Hour) // which a kill does not wait for
	_, err := fmt.Fprintf(w.stdin, writes+"\n", "hanging")
	must(t, err)
}
