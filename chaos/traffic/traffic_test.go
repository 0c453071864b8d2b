package traffic

import (
	"reflect"
	"strconv"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

func day(endpoints int) scenario.Scenario {
	return scenario.Scenario{Shows: "A day.", Sites: []scenario.Site{{Name: "a", Nodes: 3}, {Name: "b", Nodes: 1}}, Pace: 5,
		Users: scenario.Users{Random: endpoints, Prices: 20 * time.Second}, Lasts: 3 * time.Minute, Expect: scenario.Expect{Rest: time.Minute}}
}

func TestASeedGivesOneValidDay(t *testing.T) {
	verbs, kinds := map[model.Verb]int{}, map[string]bool{}
	for seed, endpoints := range []int{scenario.FewestUsers, 30, 100, 60} {
		s := day(endpoints)
		p := Generate(s, uint64(seed))
		if !reflect.DeepEqual(p, Generate(s, uint64(seed))) || len(p.Endpoints) != endpoints || len(p.Changes) != 8 {
			t.Fatalf("seed %d: two plans, or one with %d endpoints and %d changes", seed, len(p.Endpoints), len(p.Changes))
		}
		s.Users = WriteOut(s, uint64(seed))
		read, err := scenario.Parse("day.yaml", []byte(s.String()))
		if err != nil || !reflect.DeepEqual(read.Users, s.Users) {
			t.Fatalf("seed %d is not read as it is written: %v\n%s", seed, err, s)
		}
		busy := map[string]time.Duration{}
		for _, e := range p.Episodes {
			for _, name := range e.Parties() {
				if busy[name] > e.At {
					t.Errorf("seed %d: %s is in two episodes at %v", seed, name, e.At)
				}
				busy[name], kinds[ByName(p.Endpoints)[name].Via] = e.At+StepTimes(e)[len(e.Steps)], true
			}
			for _, step := range e.Steps {
				verbs[step.Verb]++
			}
		}
	}
	for _, v := range model.Verbs {
		if verbs[v] == 0 {
			t.Errorf("nobody %s", v)
		}
	}
	t.Log(verbs)
	if len(kinds) != 6 {
		t.Errorf("the kinds of endpoints are %v", kinds)
	}
}

func TestTheOfficeDayIsAnEpisode(t *testing.T) {
	s := day(0)
	s.Office = []scenario.Day{{Name: "monday", Steps: map[scenario.Action]time.Duration{scenario.Retrieve: time.Minute}}}
	p := Generate(s, 1)
	states, err := model.Replay(ByName(p.Endpoints), p.Episodes[0].Steps)
	if last := states[len(states)-1]; err != nil || !last.Done() || len(last.Bills) != 1 || p.Episodes[0].Steps[4].At != time.Minute {
		t.Errorf("%s: %v, bills %+v", p.Episodes[0].Text(), err, last.Bills)
	}
}

func TestTheLoadIsEvenAndTakesTurns(t *testing.T) {
	s := day(0)
	s.Load = scenario.Traffic{Rate: 2, Rooms: 5, Stay: 3 * time.Second, Via: []scenario.Access{{}, {Via: "trunk"}}}
	p, calls := Load(s, 1, strconv.Itoa), map[string]int{}
	for i, e := range p.Episodes {
		gateway := ByName(p.Endpoints)[e.Steps[0].Actor]
		calls[scenario.SiteOf(gateway.Node)+gateway.Via]++
		if e.At != time.Duration(i)*250*time.Millisecond || gateway.Via == "trunk" && gateway.Node == "a-3" {
			t.Fatalf("call %d is at %v, by %s", i, e.At, gateway)
		}
	}
	if want := map[string]int{"a": 180, "b": 180, "atrunk": 180, "btrunk": 180}; !reflect.DeepEqual(calls, want) {
		t.Errorf("calls %v, want %v", calls, want)
	}
}
