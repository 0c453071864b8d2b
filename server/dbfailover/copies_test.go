package dbfailover

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/journal/mirror"
)

type absentPeer struct{ mirror.Transport }

func (absentPeer) Peers() []mirror.Peer { return []mirror.Peer{{Place: store.Place{Node: "a2"}}} }

func TestAStandaloneNodeKeepsNoBacklog(t *testing.T) {
	for clustered, want := range map[bool]int{true: 1, false: 0} {
		c := Config{DataDir: t.TempDir(), Retention: &journal.Retention{Keep: time.Hour}, Clustered: clustered, Logger: hclog.NewNullLogger()}
		start := func() {
			if _, err := Open(c); err != nil {
				t.Fatal(err)
			}
		}
		start()
		backlog := &mirror.Backlog{Dir: filepath.Join(c.DataDir, backlogDir), Sealer: c.Retention.Sealer, Keep: time.Hour}
		mirror.OpenBroadcast(absentPeer{}, backlog, c.Logger).Share(t.Context(), []byte("change\n"))
		start()
		if left, err := os.ReadDir(backlog.Dir); len(left) != want || err != nil {
			t.Errorf("clustered: %t: the disk has %v, %v", clustered, left, err)
		}
	}
}
