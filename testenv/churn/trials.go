package churn

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// childFile is the variable that makes a test the child of [Killed].
	childFile = "CONCLAVE_CHURN_FILE"
	// roundBegins is a line of the child. The others are counts of committed changes.
	roundBegins = "round"
	rounds      = 20
	kills       = 20
)

// Open opens or creates a file, or fails the test.
type Open func(t *testing.T, path string) File

// Beside scrubs a file beside writers and a reader.
func Beside(t *testing.T, open Open) {
	f := open(t, filepath.Join(t.TempDir(), "file.db"))
	must(t, work(t.Context(), f, func(any) {}))
	must(t, errors.Join(f.Check(), compare(f, rounds*keys), f.Close()))
}

// Killed does the same in child processes, and kills them at different points of a round. If the file can be shared, this process
// reads and writes it beside every second child. The other children leave it to be recovered.
func Killed(t *testing.T, open Open, shared bool) {
	if path := os.Getenv(childFile); path != "" {
		for f := open(t, path); ; { // a broken pipe ends an orphan
			must(t, work(t.Context(), f, func(line any) { fmt.Println(line) }))
		}
	}
	path := filepath.Join(t.TempDir(), "file.db")
	for i := range kills {
		var f File
		meanwhile := func() {}
		if shared && i%2 == 1 {
			f = open(t, path)
			meanwhile = func() {
				count, err := f.Write(10)
				must(t, errors.Join(err, compare(f, count)))
			}
		}
		committed := killChild(t, path, i, meanwhile)
		if f == nil {
			f = open(t, path)
		}
		must(t, errors.Join(f.Check(), compare(f, committed), f.Close()))
	}
}

// killChild lets a child print some lines after its first round has begun. It returns the highest count that the child has reported.
func killChild(t *testing.T, path string, after int, meanwhile func()) (committed int) {
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env, child.Stderr = append(os.Environ(), childFile+"="+path), os.Stderr
	out, err := child.StdoutPipe()
	must(t, err)
	must(t, child.Start())
	defer func() { _, _ = child.Process.Kill(), child.Wait() }()
	begun := false
	for lines := bufio.NewScanner(out); lines.Scan(); {
		count, err := strconv.Atoi(lines.Text())
		if err != nil && lines.Text() != roundBegins {
			t.Error("the child:", lines.Text())
		}
		committed, begun = max(committed, count), begun || err != nil
		switch {
		case !begun:
			continue
		case after > 0:
			meanwhile()
		case after == 0:
			must(t, child.Process.Kill())
		}
		after--
	}
	if after >= 0 {
		t.Fatal("the child has ended by itself")
	}
	return committed
}

// work runs the rounds. All rows change before each, so that it has pages to write.
func work(ctx context.Context, f File, report func(any)) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var users errgroup.Group
	write := func() error {
		count, err := f.Write(10)
		if err == nil {
			report(count)
		}
		return err
	}
	for _, use := range []func() error{write, write, func() error { return compare(f, 0) }} {
		users.Go(func() error {
			defer stop()
			return repeat(ctx, use)
		})
	}
	var err error
	for round := 0; round < rounds && err == nil; round++ {
		_, err = f.Write(keys)
		report(roundBegins)
		err = errors.Join(err, f.Scrub(ctx))
	}
	stop()
	return errors.Join(err, users.Wait())
}

// repeat pauses in between, because another process can only poll for SQLite's lock.
func repeat(ctx context.Context, use func() error) (err error) {
	for err == nil && ctx.Err() == nil {
		began := time.Now()
		err = use()
		time.Sleep(3 * time.Since(began))
	}
	return err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
