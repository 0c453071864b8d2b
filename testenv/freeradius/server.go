package freeradius

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template"
	"time"

	_ "embed"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

//go:embed radiusd.conf
var configuration string

// Config configures a server.
type Config struct {
	Secret string // of clients on this machine
	Users  string // its users file (man 5 users): whom it accepts, with which reply
	// Unsigned answers without a Message-Authenticator, as versions before 3.2.5 do unless
	// told otherwise.
	Unsigned bool
	// In is a namespace of a lab, and At the server's address there. The server then has the standard ports, and accepts any client.
	In *netns.Namespace
	At netip.Addr
}

// Server is a server that can be stopped and started again.
type Server struct {
	// Authentication and Accounting are its addresses.
	Authentication, Accounting string

	dir     string
	in      *netns.Namespace
	process *process.Process
	starts  int
}

// standardPort is that of authentication. Accounting has the next one.
const standardPort = 1812

// startTime is generous: the machine may be busy with other tests.
const startTime = time.Minute

// Start starts a server, which ends with the test. Where FreeRADIUS is not installed the test
// is skipped, and fails if CI is set.
func Start(t testing.TB, c Config) *Server {
	t.Helper()
	tools.Need(t, tools.FreeRADIUS)
	port := standardPort
	if c.In == nil {
		c.At, port = netip.MustParseAddr("127.0.0.1"), loopback.Ports(t, 2)
	}
	s := &Server{Authentication: fmt.Sprintf("%s:%d", c.At, port), Accounting: fmt.Sprintf("%s:%d", c.At, port+1), dir: t.TempDir(), in: c.In}
	values := struct {
		Config
		Dir                string
		AuthPort, AcctPort int
	}{c, s.dir, port, port + 1}
	var text strings.Builder
	if err := template.Must(template.New("").Parse(configuration)).Execute(&text, values); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{"radiusd.conf": text.String(), "users": c.Users} {
		if err := os.WriteFile(filepath.Join(s.dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s.Start(t)
	return s
}

// Start starts it again after Kill, with the same addresses and records.
func (s *Server) Start(t testing.TB) {
	t.Helper()
	s.starts++
	s.process = process.Start(t, process.Command{Name: fmt.Sprintf("freeradius-%s-%d", filepath.Base(s.dir), s.starts),
		Path: tools.FreeRADIUS.Program, Args: []string{"-f", "-l", "stdout", "-n", "radiusd", "-d", s.dir}, In: s.in})
	ctx, cancel := context.WithTimeout(t.Context(), startTime)
	defer cancel()
	err := s.process.Poll(ctx, func() error {
		if log, err := os.ReadFile(s.process.Log()); err != nil || !strings.Contains(string(log), "Ready to process requests") {
			return errors.Join(errors.New("FreeRADIUS is not ready"), err)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// Kill ends it at once, whatever it is doing.
func (s *Server) Kill() { s.process.Kill() }

// Record is one Accounting-Request that the server has taken: the values by attribute, as
// FreeRADIUS writes them, without quotes.
type Record map[string][]string

// Get is the first value of an attribute, or empty.
func (r Record) Get(name string) string {
	if values := r[name]; len(values) > 0 {
		return values[0]
	}
	return ""
}

// Records returns the records received since the server's first start, in order.
func (s *Server) Records(t testing.TB) []Record {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(s.dir, "detail"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	var list []Record
	for block := range strings.SplitSeq(string(content), "\n\n") {
		r := Record{}
		for line := range strings.Lines(block) {
			if name, value, found := strings.Cut(strings.TrimSpace(line), " = "); found {
				r[name] = append(r[name], strings.Trim(value, `"`))
			}
		}
		// The end of a block that is being written, and of one that a kill has cut off.
		if len(r) > 0 && r.Get("Timestamp") != "" {
			list = append(list, r)
		}
	}
	return list
}
