package sqlstore

import (
	"context"
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/testenv/postgres"
)

// once runs a pipeline without trying again after errGuard.
func once(ctx context.Context, s *Store, p *pipeline) (failed error) {
	spent := errors.New("rolled back")
	_ = s.pipelined(ctx, "test", func(r runner) error {
		if failed = r.run(ctx, p); failed != nil {
			return spent
		}
		return nil
	})
	return failed
}

// Text stays text, although PostgreSQL gets it within the statement.
func TestPipelineQuotesText(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		s := open(t, dsn)
		const text = `it's \'; DROP TABLE once; -- $1 ? "ü"`
		var got string
		p := s.newPipeline()
		p.each("name, run, done_at", [][]any{{"a", text + "\x00", -5}}, "INSERT INTO once (name, run, done_at) SELECT * FROM v")
		p.query(func(r scanner) error { return r.Scan(&got) }, "SELECT run FROM once WHERE done_at = 0 -$1", 5)
		if err := once(t.Context(), s, p); err != nil || got != text+"\uFFFD" {
			t.Errorf("read back %q, %v", got, err)
		}
	})
}

func TestPipelineHasNoEffectIfAGuardFails(t *testing.T) {
	guards := map[string]func(*pipeline){
		"require": func(p *pipeline) { p.require("(SELECT COUNT(*) FROM once) = $1", 2) },
		"expect": func(p *pipeline) {
			p.expect("name", [][]any{{"a"}, {"b"}}, "UPDATE once SET done_at = 2 FROM v WHERE once.name = v.name")
		},
	}
	onEach(t, func(t *testing.T, dsn string) {
		s := open(t, dsn)
		for name, guard := range guards {
			p := s.newPipeline()
			p.insert("once", "name, run, done_at", "", [][]any{{"a", "", 1}})
			guard(p)
			if err := once(t.Context(), s, p); !errors.Is(err, errGuard) {
				t.Errorf("%s: %v", name, err)
			}
			if n, err := count(t.Context(), s.read, "SELECT COUNT(*) FROM once"); n != 0 || err != nil {
				t.Errorf("%s: %d rows are left, %v", name, n, err)
			}
		}
	})
}

// The pool grows by the spare connections while no new one can be made, and drops those that the server has closed.
func TestSpareConnections(t *testing.T) {
	proxy := postgres.NewProxy(t, onPostgreSQL.Copy(t))
	s := open(t, proxy.DSN())
	if err := s.PrepareConnections(t.Context()); err != nil {
		t.Fatal(err)
	}
	connector := s.spares.Connector
	s.spares.Connector = nil
	for range 1 + spareConnections {
		c, err := s.write.Conn(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
	}
	s.spares.Connector = connector
	if err := s.PrepareConnections(t.Context()); err != nil {
		t.Fatal(err)
	}
	proxy.Cut()
	proxy.Heal()
	if err := s.CheckSchema(t.Context()); err != nil {
		t.Errorf("after the server has closed the spare connections: %v", err)
	}
}
