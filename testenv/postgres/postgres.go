package postgres

import (
	"os"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/testenv/postgres/server"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// shared starts the process's server. It is global because the server outlives each test
// that uses it; it ends with the process.
var shared = sync.OnceValues(func() (*server.Server, error) { return server.Local(nil) })

// Start returns the DSN of an empty database, which is dropped when the test ends.
// Where PostgreSQL is not installed the test is skipped, and fails if CI is set.
func Start(t testing.TB) (dsn string) {
	t.Helper()
	return fresh(t, running(t).DSN())
}

// require skips the test where PostgreSQL is not installed, and fails it if CI is set.
func require(t testing.TB) {
	t.Helper()
	if err := server.Check(); err != nil {
		tools.Missing(t, "%v", err)
	}
}

// running is the process's server.
func running(t testing.TB) *server.Server {
	t.Helper()
	require(t)
	s, err := shared()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Template is a database that is made once and copied for each test, which is quicker than to make
// it each time. Prepare makes it from an empty one, and must have left it when it returns.
type Template struct {
	Prepare func(dsn string) error

	once sync.Once
	dsn  string
	err  error
}

// Copy returns the DSN of a copy, which is dropped when the test ends. The rest is as for Start.
func (m *Template) Copy(t testing.TB) (dsn string) {
	t.Helper()
	s := running(t)
	m.once.Do(func() {
		if m.dsn, m.err = server.Fresh(s.DSN(), "conclave_template_"); m.err == nil {
			m.err = m.Prepare(m.dsn)
		}
	})
	if m.err != nil {
		t.Fatal(m.err)
	}
	dsn, err := server.Copy(s.DSN(), m.dsn, "conclave_test_")
	return dropped(t, s.DSN(), dsn, err)
}

// External returns the DSN of an empty database on the server that CONCLAVE_TEST_DSN
// names (PostgreSQL or CockroachDB), which is dropped when the test ends. The user
// must be allowed to create databases. Without the variable the test is skipped.
func External(t testing.TB) (dsn string) {
	t.Helper()
	dsn = os.Getenv("CONCLAVE_TEST_DSN")
	if dsn == "" {
		t.Skip("CONCLAVE_TEST_DSN is not set; it may name a server to test on, such as postgresql://root@host:26257/defaultdb")
	}
	return fresh(t, dsn)
}

// At returns the DSN of an empty database at a server, which is dropped when the test
// ends. The user must be allowed to create databases.
func At(t testing.TB, server string) (dsn string) {
	t.Helper()
	return fresh(t, server)
}

// fresh makes a database at a server and drops it when the test ends.
func fresh(t testing.TB, at string) string {
	t.Helper()
	dsn, err := server.Fresh(at, "conclave_test_")
	return dropped(t, at, dsn, err)
}

// dropped drops a database that was made when the test ends.
func dropped(t testing.TB, at, dsn string, err error) string {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Drop(at, dsn); err != nil {
			t.Error(err)
		}
	})
	return dsn
}
