package gossip

import (
	"net"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestSurveyLeavesNoTrace(t *testing.T) {
	network, log := newCuts(), &testLog{}
	c := config("a", 1, network)
	c.Logger = log.logger()
	a1 := start(t, c)
	c = config("b", 2, network)
	c.Wide.Seeds, c.SeedFile = []string{wideSeed(a1)}, filepath.Join(t.TempDir(), "seeds")
	b2 := start(t, c)
	awaitAlive(t, a1, "b/b2")
	awaitAlive(t, b2, "a/a1")

	survey := Survey{Cluster: "test", Keys: [][]byte{firstKey}, Dialer: &net.Dialer{}}
	ask := func(address string) (ids []string) {
		for _, m := range survey.AskAll(t.Context(), []string{address}, time.Minute) {
			if m.Alive && m.Level == Level {
				ids = append(ids, m.ID())
			}
		}
		return slices.Sorted(slices.Values(ids))
	}
	for range 2 { // the second answer would have a member that the first survey has left
		if got := ask(wideSeed(a1)); !slices.Equal(got, []string{"a/a1", "b/b2"}) {
			t.Errorf("the members are %v", got)
		}
	}
	if len(a1.Members()) != 2 || log.has("rejected") {
		t.Errorf("the survey was noticed: %+v", a1.Members())
	}

	if err := b2.Close(); err != nil {
		t.Fatal(err)
	}
	if got := ask(wideSeed(b2)); got != nil {
		t.Errorf("a stopped node reports %v", got)
	}
	if got := KnownAddresses(nil, c.SeedFile); !slices.Equal(got, []string{wideSeed(a1)}) {
		t.Errorf("the stopped node knows %v, want %s", got, wideSeed(a1))
	}
	survey.Cluster = "another"
	if got := ask(wideSeed(a1)); got != nil {
		t.Errorf("another cluster gets %v", got)
	}
}
