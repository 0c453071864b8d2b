package walk

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/traffic"
)

// A seed determines one valid scenario, which round-trips through text.
func TestRandomIsRepeatable(t *testing.T) {
	kinds, hit, aimed := map[scenario.Kind]int{}, map[string]bool{}, 0
	for seed := range uint64(300) {
		size := Size{Lasts: 3 * time.Minute, Nodes: []int{3, 3}}
		if seed%10 == 0 {
			size.Endpoints, size.Nodes = 12, []int{3, 1, 1}
		}
		s := Random(seed, size)
		if err := s.Validate(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if !reflect.DeepEqual(s, Random(seed, size)) {
			t.Fatalf("seed %d gives two scenarios", seed)
		}
		read, err := scenario.Parse(s.Name+".yaml", []byte(s.String()))
		if err != nil || read.String() != s.String() || !reflect.DeepEqual(read.Faults, s.Faults) {
			t.Fatalf("seed %d is not read as it is written: %v\n%s", seed, err, s)
		}
		for _, f := range s.Faults {
			kinds[f.Kind]++
			if f.Aim.Verb != "" {
				aimed++
			}
			if f.Kind == scenario.Kill {
				hit[scenario.SiteOf(f.On[0])] = true
			}
		}
	}
	if !hit["a"] || !hit["b"] || !hit["c"] || aimed == 0 {
		t.Errorf("nodes are killed at %v, and %d faults are aimed", hit, aimed)
	}
	for _, e := range scenario.Menu() {
		if kinds[e.Kind] == 0 && e.Kind != scenario.Clock {
			t.Errorf("the walk never has the fault %s", e.Kind)
		}
	}
}

// Shrinking finds the two of many faults that fail together, and keeps their order and times.
func TestShrinkFindsWhatFails(t *testing.T) {
	s := Random(7, Size{Lasts: 10 * time.Minute, Nodes: []int{3, 3}})
	two := []int{3, len(s.Faults) - 2}
	for i, at := range two { // a random walk has no others like them
		s.Faults[at].Fault = scenario.Fault{Kind: scenario.Clock, On: []string{"a-1"}, Ahead: time.Duration(i+1) * time.Second}
		s.Faults[at].For = time.Second
	}
	first, second := s.Faults[two[0]], s.Faults[two[1]]
	has := func(s scenario.Scenario, f scenario.Step) bool {
		return slices.ContainsFunc(s.Faults, func(other scenario.Step) bool { return reflect.DeepEqual(other.Fault, f.Fault) && other.For == f.For })
	}
	runs := 0
	short, err := Shrink(s, 100, func(s scenario.Scenario) (bool, error) {
		runs++
		if err := s.Validate(); err != nil {
			t.Fatal(err)
		}
		return has(s, first) && has(s, second), nil
	})
	if err != nil || len(short.Faults) != 2 || !has(short, first) || !has(short, second) || short.Lasts > s.Lasts {
		t.Errorf("after %d runs: %v\n%s", runs, err, short)
	}
	if short.Faults[0].At != s.Faults[0].At || short.Faults[1].At-short.Faults[0].At != second.At-first.At {
		t.Errorf("the times of the faults are wrong:\n%s", short)
	}

	broken := errors.New("the machine is gone")
	if short, err := Shrink(s, 100, func(scenario.Scenario) (bool, error) { return false, broken }); !errors.Is(err, broken) || len(short.Faults) != len(s.Faults) {
		t.Errorf("%v, %d faults", err, len(short.Faults))
	}
	runs = 0
	if _, err := Shrink(s, 3, func(scenario.Scenario) (bool, error) { runs++; return true, nil }); err != nil || runs != 3 {
		t.Errorf("%v after %d runs", err, runs)
	}
}

func TestNarrowKeepsOneEpisodeAndTheFaultsOfItsTime(t *testing.T) {
	const day = `shows: A day.
sites: {a: 3, b: 1}
users:
  endpoints:
    ann: acme at a-1 via nat
    bob: acme at a-2
    out: outside at b-1
  episodes:
    - at 5s: out dials bob, bob answers, out hangs up
    - at 2m: out dials ann, ann answers, 20s, out hangs up
lasts: 5m
faults:
  - at 10s for 5s: cut a b
  - at 2m for 5s, 20ms after somebody answers: kill a-1
  - at 4m for 5s: kill a-2
`
	s, err := scenario.Parse("day.yaml", []byte(day))
	if err != nil {
		t.Fatal(err)
	}
	at := func(ms int64) time.Time { return time.UnixMilli(ms) }
	run := history.Run{Started: at(0), Users: &history.Users{Endpoints: traffic.ByName(s.Users.Endpoints), Episodes: []history.Episode{{},
		{Episode: s.Users.Episodes[1], Steps: []history.Step{{From: at(120_000)}}, Ended: at(142_000)}}},
		Faults: []history.Fault{{ID: 1, From: at(10_000), To: at(15_000)}, {ID: 2, From: at(121_520), To: at(126_520)},
			{ID: 3, From: at(240_000), To: at(245_000)}}}
	const want = `shows: A day.
sites: {a: 3, b: 1}
users:
  endpoints:
    out: outside at b-1
    ann: acme at a-1 via nat
  episodes:
    - at 5s: out dials ann, ann answers, 20s, out hangs up
lasts: 37s
faults:
  - at 6.52s for 5s: kill a-1
`
	if short := Narrow(s, run, check.Violation{Episode: 2}); short.String() != want || short.Validate() != nil {
		t.Errorf("%v:\n%s", short.Validate(), short)
	}
}

func TestServiceAddressesAreChosenByTheSeedOrTheUser(t *testing.T) {
	chosen := 0
	for seed := range uint64(100) {
		size := Size{Lasts: time.Minute, Nodes: []int{3, 1}}
		bySeed := Random(seed, size)
		if bySeed.ServiceAddresses {
			chosen++
		}
		size.ServiceAddresses = new(!bySeed.ServiceAddresses)
		if s := Random(seed, size); s.ServiceAddresses == bySeed.ServiceAddresses || !reflect.DeepEqual(s.Faults, bySeed.Faults) {
			t.Errorf("seed %d:\n%s\nand with the other choice:\n%s", seed, bySeed, s)
		}
	}
	if chosen < 30 || chosen > 70 {
		t.Errorf("%d of 100 seeds have service addresses", chosen)
	}
}
