package storage

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

type noMembers struct{ membership.Source }

func (noMembers) Members() []gossip.Member { return nil }

func TestAFeatureIsCheckedAgainstTheDatabaseRightAfterAStart(t *testing.T) {
	for want, c := range map[string]struct {
		level  uint64 // of a stopped node
		outage bool
	}{"<nil>": {gossip.Level, false}, "nodes remove a2": {0, false}, "when the database is available": {gossip.Level, true}} {
		s := &System{Store: sqltest.SQLite(t), config: Config{Logger: hclog.NewNullLogger()}}
		run := store.NodeRun{Place: store.Place{Site: "a", Node: "a2"}, Incarnation: 1, StartedAt: time.Now(), Level: c.level}
		err := s.Store.StartRun(t.Context(), run)
		if err == nil && c.outage {
			err = s.Store.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Supports(membership.New(certs.Identity{}, noMembers{}), membership.Protection); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
