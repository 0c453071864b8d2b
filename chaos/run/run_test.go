package run

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const short = `shows: Two sites lose each other for a moment.
sites: {a: 1, b: 1}
wan: delay 5ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 2 speakers at b
  blue:
    home: b
    callers: 1 moderator at b, 1 listener at b
    stay: 2s to 4s
lasts: 12s
faults:
  - at 2s for 6s: cut a b
`

// A full run, from starting two sites until they are idle again, yields a complete history that passes all checks apart from timing.
func TestShortRun(t *testing.T) {
	seen := runLeniently(t, short)
	if len(seen.Sites) != 2 || len(seen.Faults) != 1 || !seen.Faults[0].To.After(seen.Faults[0].From) ||
		len(seen.Calls) < 5 || len(seen.Stays) < 5 || len(seen.Tenures) < 2 {
		t.Errorf("%d sites, %d faults, %d calls, %d stays, %d tenures",
			len(seen.Sites), len(seen.Faults), len(seen.Calls), len(seen.Stays), len(seen.Tenures))
	}
}

const mixed = `shows: Callers of every kind talk, and the public location loses one site.
sites: {a: 3, b: 1}
wan: delay 5ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at a via nat, 1 speaker at a via tcp, 1 speaker at b via proxy
  blue:
    home: b
    callers: 1 speaker at a via tls from public, 1 speaker at b via trunk from public, 1 speaker at b via nat from public
load: {rate: 3, rooms: 4, stay: 2s, via: [udp, nat, tcp, tls from public, trunk, proxy from public]}
lasts: 16s
faults:
  - at 4s for 6s: cut a public
`

func TestEveryKindOfEndpoint(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.Nftables)
	seen := runLeniently(t, mixed)
	answered := map[string]int{}
	for _, c := range seen.Load.Calls {
		if c.Failure == "" {
			answered[c.Endpoint]++
		}
	}
	if len(answered) != len(endpoint.Kinds()) {
		t.Errorf("load calls that succeeded, by kind: %v", answered)
	}
	for _, c := range seen.Calls {
		silent := slices.ContainsFunc(c.Silent, func(s history.Span) bool { return s.To.Sub(s.From) > 5*time.Second })
		if cut := c.Site == scenario.Public && c.Node != "b-1"; silent != cut {
			t.Errorf("the call from %s to %s via %q was silent at %v", c.Site, c.Node, c.Endpoint, c.Silent)
		}
	}
}

const usersDay = `shows: A call is parked and transferred, and another is held in a room.
sites: {a: 1, b: 1}
wan: delay 5ms
users:
  endpoints:
    ann: acme at a-1, late offer
    bob: acme at b-1, pcma
    cid: brio at b-1, events 96
    out1: outside at a-1, session timer
    out2: outside at a-1
  episodes:
    - at 0s: out1 dials ann, ann answers, ann parks, bob retrieves, bob transfers to ann, ann answers, out1 hangs up
    - at 0s: cid joins the room of cid, out2 joins the room of cid, out2 holds, out2 resumes, out2 hangs up, cid hangs up
lasts: 14s
`

func TestUsers(t *testing.T) {
	seen := runLeniently(t, usersDay)
	if u := seen.Users; len(u.Episodes) != 2 || len(u.Charges) == 0 || len(u.Lamps) == 0 || len(u.Episodes[0].Steps) < 2 {
		t.Errorf("%d episodes, %d charges, %d lamps", len(u.Episodes), len(u.Charges), len(u.Lamps))
	}
}

// runLeniently runs a scenario, and fails the test unless the checks pass with lenient budgets.
func runLeniently(t *testing.T, text string) history.Run {
	tools.NeedNamespaces(t)
	s, err := scenario.Parse("test.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	program := node.Several(t)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	seen, err := Run(ctx, s, Options{Say: t.Logf, Log: hclog.NewNullLogger(), Start: func(ctx context.Context) (system.System, error) {
		return system.StartLab(ctx, system.LabOptions{Scenario: s, Dir: t.ArtifactDir(), Program: program, Log: hclog.NewNullLogger()})
	}})
	if err != nil {
		t.Fatal(err)
	}
	if m := seen.Machine; m.CPUs == 0 || len(m.Samples) == 0 || m.Harness <= 0 || m.Children <= 0 {
		t.Errorf("the machine was not measured: %+v", m)
	}
	for _, v := range check.All(seen, lenientBudgets()) {
		t.Logf("%s: %d %s", v.Name, v.Checked, v.Of)
		for _, b := range v.Broken {
			t.Error(v.Describe(b))
		}
	}
	return seen
}

// lenientBudgets returns budgets that the slowest machine meets.
func lenientBudgets() check.Budgets {
	const long = time.Minute
	return check.Budgets{Calm: long, After: map[string]time.Duration{"cut": 2 * long}, Enter: long, Return: long, Trust: long, MostTrust: 4 * long,
		Record: long, Heartbeat: long, Unnoticed: long, Lamp: long, Stale: long}
}

// Nodes named by their role in a room are resolved when the fault begins.
func TestNeighbour(t *testing.T) {
	sites := []system.Site{{Name: "a", Nodes: []system.Node{{Name: "a-1"}, {Name: "a-2"}, {Name: "a-3"}}}, {Name: "b", Nodes: []system.Node{{Name: "b-1"}}}}
	out := func(node string) bool { return node == "a-2" }
	if n, err := neighbour(sites, "a-1", out); n != "a-3" || err != nil {
		t.Errorf("%s, %v", n, err)
	}
	if n, err := neighbour(sites, "a-3", func(string) bool { return true }); n != "a-1" || err != nil {
		t.Errorf("%s, %v", n, err)
	}
	if n, err := neighbour(sites, "b-1", out); !errors.Is(err, errNoNeighbour) {
		t.Errorf("the only node of a site has the neighbour %s: %v", n, err)
	}
}

// Each admission counts as one lookup, which began when the call was answered.
func TestLocates(t *testing.T) {
	at := func(s int) time.Time { return time.Unix(int64(s), 0) }
	seen := history.Run{
		Calls:   []history.Call{{ID: 1, SIPCallID: "x", Site: "b", Answered: at(1)}, {ID: 2, SIPCallID: "y", Site: "a", Answered: at(2)}},
		Tenures: []history.Tenure{{ID: "c", Node: "a-1", Epoch: 7}},
	}
	seen.Stays = []history.Stay{{SIPCallID: "x", Room: "red", Seats: []history.Seat{{Conference: "c", From: at(3)}}}, {SIPCallID: "y"}, {SIPCallID: "z"}}
	want := history.Locate{Client: 1, Site: "b", Room: "red", Asked: at(1), Told: at(3), Node: "a-1", Epoch: 7}
	if all := locates(seen); len(all) != 1 || all[0] != want {
		t.Errorf("%+v", all)
	}
}
