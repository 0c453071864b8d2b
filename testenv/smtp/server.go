package smtp

import (
	"net"
	"net/mail"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Server takes mail for anybody.
type Server struct {
	Address string // HOST:PORT
	dir     string // a maildir
}

// startTime is generous: the machine may be busy with other tests.
const startTime = time.Minute

// New finds a place for a server, which does not run yet. Where the program is not installed the test is skipped, and
// fails if CI is set.
func New(t testing.TB) *Server {
	t.Helper()
	tools.Need(t, tools.Aiosmtpd)
	return &Server{Address: loopback.Address(loopback.Ports(t, 1)), dir: filepath.Join(t.TempDir(), "mail")}
}

// Start runs it until the test ends. Further arguments are those of aiosmtpd.
func (s *Server) Start(t testing.TB, args ...string) {
	t.Helper()
	p := process.Start(t, process.Command{Name: "aiosmtpd", Path: tools.Aiosmtpd.Program,
		Args: append([]string{"-n", "-l", s.Address, "-c", "aiosmtpd.handlers.Mailbox"}, append(args, s.dir)...)})
	s.eventually(t, "the mail server answers", func() bool {
		if !p.Running() {
			t.Fatal("the mail server has ended")
		}
		c, err := net.Dial("tcp", s.Address)
		if err == nil {
			c.Close()
		}
		return err == nil
	})
}

// Emails waits until so many have come, and reads them in their order.
func (s *Server) Emails(t testing.TB, n int) []*mail.Message {
	t.Helper()
	var names []string
	s.eventually(t, "the letters come", func() bool {
		names, _ = filepath.Glob(filepath.Join(s.dir, "new", "*")) // the pattern is right
		return len(names) >= n
	})
	age := func(name string) time.Time {
		info, err := os.Stat(name)
		if err != nil {
			t.Fatal(err)
		}
		return info.ModTime()
	}
	slices.SortFunc(names, func(a, b string) int { return age(a).Compare(age(b)) })
	var all []*mail.Message
	for _, name := range names {
		f, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		m, err := mail.ReadMessage(f)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, m)
	}
	return all
}

func (s *Server) eventually(t testing.TB, what string, is func() bool) {
	t.Helper()
	for end := time.Now().Add(startTime); !is(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("not within %v: %s", startTime, what)
		}
	}
}
