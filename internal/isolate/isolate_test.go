package isolate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sys/unix"
)

var hoard [][]byte

// faulty is a parser with each kind of bug.
var faulty = Task[string, string]{Name: "faulty", Time: time.Minute, Do: func(bug string, file []byte) (string, error) {
	switch bug {
	case "refuses":
		return "half", errors.New("line 3 has no name")
	case "panics":
		return string(file[len(file)]), nil
	case "one large allocation":
		hoard = append(hoard, make([]byte, 8<<30))
	case "leaks":
		for {
			hoard = append(hoard, make([]byte, 4<<20))
		}
	case "loops":
		for {
			hoard = nil
		}
	case "tells its surroundings":
		priority, err := unix.Getpriority(unix.PRIO_PROCESS, 0)
		score, _ := os.ReadFile("/proc/self/oom_score_adj")
		return fmt.Sprintf("nice %d, score %s, secret %q", 20-priority, bytes.TrimSpace(score), os.Getenv("CONCLAVE_SECRET")), err
	}
	return strings.ToUpper(string(file)), nil
}}

// waiting holds a connection to an address until the other end closes it.
var waiting = Task[string, bool]{Name: "waiting", Time: time.Minute, Do: func(address string, _ []byte) (bool, error) {
	conn, err := net.Dial("tcp", address)
	if err == nil {
		_, err = io.ReadAll(conn)
	}
	return true, err
}}

func init() {
	faulty.ServeIfChild()
	waiting.ServeIfChild()
}

func TestResultComesBack(t *testing.T) {
	w, file := NewWorkers(hclog.NewNullLogger()), bytes.Repeat([]byte("abc"), SmallFile)
	if got, err := faulty.Run(t.Context(), w, "acme", "", file); err != nil || got != strings.ToUpper(string(file)) {
		t.Errorf("%d bytes, %v", len(got), err)
	}
}

func TestBugCostsOneRequest(t *testing.T) {
	var log bytes.Buffer
	w := NewWorkers(hclog.New(&hclog.LoggerOptions{Output: &log}))
	for bug, want := range map[string]string{
		"refuses":              "line 3 has no name",
		"panics":               "has crashed",
		"one large allocation": "limit of 320 MiB",
		"leaks":                "limit of 320 MiB",
		"loops":                "limit of 1s",
	} {
		task := faulty
		if bug == "loops" {
			task.Time = time.Second
		}
		got, err := task.Run(t.Context(), w, "acme", bug, []byte("abc"))
		if refusal := (*Refusal)(nil); got != "" || !errors.As(err, &refusal) || !strings.Contains(refusal.Reason, want) {
			t.Errorf("a parser that %s: %q, %v; want %q; the log:\n%s", bug, got, err, want, &log)
		}
	}
	if !strings.Contains(log.String(), "index out of range") {
		t.Errorf("the log does not have the panic: %s", &log)
	}
}

func TestChildYieldsToTheNodeAndHasNoneOfItsSecrets(t *testing.T) {
	t.Setenv("CONCLAVE_SECRET", "wonderland")
	got, err := faulty.Run(t.Context(), NewWorkers(hclog.NewNullLogger()), "acme", "tells its surroundings", nil)
	if want := `nice 10, score 1000, secret ""`; got != want || err != nil {
		t.Errorf("%s, %v; want %s", got, err, want)
	}
}

func TestChildEndsWithItsRequestAndOthersDoNotWaitForIt(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	w := NewWorkers(hclog.NewNullLogger())
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { _, err := waiting.Run(ctx, w, "acme", listener.Addr().String(), nil); ended <- err }()
	child, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer child.Close()
	if got, err := faulty.Run(t.Context(), w, "other", "", []byte("abc")); got != "ABC" {
		t.Errorf("another customer gets %q, %v", got, err)
	}
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("the request ends with %v", err)
	}
	if _, err := child.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("the child's connection ends with %v", err)
	}
}
