package sites

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// The endpoint under test sends nearTone, and its other party farTone.
const nearTone, farTone = 700, 1100

// bench is a lab with a room and a colleague for each kind of endpoint.
type bench struct {
	*world
	program          string
	serviceAddresses bool
	standby          bool   // beta takes over the calls of alpha
	farNode          string // of the other parties
	remote           *caller.Phone
	colleagues       map[string]*caller.Line
	users            int
}

func newBench(t *testing.T, serviceAddresses bool) *bench {
	tools.Need(t, tools.Nftables)
	b := &bench{program: node.Several(t), serviceAddresses: serviceAddresses, farNode: "beta-1"}
	b.world = newWorldOf(t, b.program, lab.Spec{Public: true, TLS: true, ServiceAddresses: serviceAddresses}, 3, 1)
	b.provision(endpointKinds)
	return b
}

func (b *bench) provision(kinds []endpointKind) {
	b.colleagues = map[string]*caller.Line{}
	b.ListenFor(nearTone)
	b.ListenFor(farTone)
	var err error
	if b.remote == nil {
		b.remote, err = b.Endpoint(b.ctx, b.process(b.farNode).Site, endpoint.UDP)
		b.must(err)
	}
	b.do("alpha-1", "tariffs", "set-rate", "Lab", "0.60", "--service", "incoming", "--first", "1", "--next", "1")
	for _, e := range kinds {
		room, user := e.number(inRoom), b.addUser()
		b.must(b.operator.AddRoom(b.ctx, b.Lab, "alpha-1", "alpha", room[4:]))
		b.do("alpha-1", "numbers", "add", room, "--room", "Room "+room[4:])
		b.do("alpha-1", "numbers", "add", e.number(twoParty), "--forward", "sip:"+user+"@conclave", "--account", "lab")
		b.colleagues[e.name], err = b.remote.Register(b.ctx, caller.Account{Server: b.process(b.farNode).SIP(endpoint.UDP), User: user,
			Password: password, Tone: farTone})
		b.must(err)
	}
	for _, n := range b.nodesOf(b.process(b.farNode).Site, b.farNode) { // another site asks any of them, and they poll each other
		b.until(n+" has the registrations", func() bool {
			return b.metrics(n)["conclave_registrations"] >= b.metrics(b.farNode)["conclave_registrations"]
		})
	}
}

const password = "wonderland"

func (b *bench) addUser() string {
	b.Helper()
	b.users++
	name := fmt.Sprint("user", b.users)
	_, err := b.Lab.Run(b.ctx, "beta", lab.Command{Path: "sh",
		Args: []string{"-c", `echo "$2" | "$0" users set "$1" --account lab`, b.program, name, password},
		Env:  []string{"CONCLAVE_API=" + b.process("beta-1").URL(), "CONCLAVE_TOKEN=" + b.operator.Token()}})
	b.must(err)
	return name
}

func (b *bench) finish() {
	b.Helper()
	b.over()
	b.do("beta-1", "billing", "verify")
}

// trial is one outage, with its calls.
type trial struct {
	*bench
	began time.Time
	calls []*subject
	// disturbed is the time from the outage until all survivors had audio again. No more than that may be free.
	disturbed time.Duration
}

func (b *bench) try(t *testing.T, kinds []endpointKind, o outage) {
	w, own := *b.world, *b
	w.T, own.world = t, &w
	defer func() { b.stays, b.users = w.stays, own.users }()
	tr := &trial{bench: &own, began: time.Now()}
	tr.awaitRest()
	for _, e := range kinds {
		tr.place(e)
	}
	tr.awaitAudio(tr.calls)

	lostBefore, caused := tr.countedAsLost(), time.Now()
	o.cause(tr)
	var survivors, lost []*subject
	for _, s := range tr.calls {
		if o.survives == nil || o.survives(s.kind, b.serviceAddresses) {
			survivors = append(survivors, s)
		} else {
			s.ended = caused // the newest call may have been heard too briefly to be told from music
			lost = append(lost, s)
		}
	}
	tr.awaitAudio(survivors)
	tr.disturbed = time.Since(caused)
	tr.awaitEnd(lost, o.bye)
	if counted := tr.countedAsLost() - lostBefore; o.bye && counted != len(lost) {
		t.Errorf("the other nodes count %d lost calls, want %d", counted, len(lost))
	}
	tr.until("no failover is under way", func() bool { return tr.legs() == 2*len(survivors) })
	tr.awaitAudio(survivors)
	tr.hangUpAll(survivors)
	if o.repair != nil {
		o.repair(tr)
	}
	tr.checkBills()
}

// awaitRest waits until the sites can bear another fault.
func (t *trial) awaitRest() {
	t.Helper()
	t.awaitVoters()
	for _, n := range t.Nodes() {
		t.until(n.Name+" is in contact with its standby site", func() bool { return t.metrics(n.Name)["conclave_standby_lag_seconds"] < 1 })
		t.until(n.Name+" has its service address", func() bool {
			return !t.serviceAddresses || t.metrics(n.Name)["conclave_service_addresses"] == 1
		})
	}
}

// legs counts the calls of the nodes that run. One that is being taken over counts twice.
func (t *trial) legs() (n int) {
	for _, node := range t.Nodes() {
		if t.process(node.Name).Running() {
			n += int(t.metrics(node.Name)["conclave_calls"])
		}
	}
	return n
}

func (t *trial) countedAsLost() (n int) {
	for _, node := range t.nodesOf("alpha", victim) {
		n += int(t.metrics(node)["conclave_failover_calls_lost_total"])
	}
	return n
}

// reconnecting counts the calls that stay at a draining node and are known to outlive it: those of phones with an instance id.
func (t *trial) reconnecting() (n float64) {
	for _, s := range t.calls {
		if s.kind.instance {
			n++
		}
	}
	return n
}

// each runs a step for all calls at once, and reports every failure.
func (t *trial) each(calls []*subject, limit time.Duration, step func(context.Context, *subject) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.ctx, limit)
	defer cancel()
	var steps errgroup.Group
	for _, s := range calls {
		steps.Go(func() error {
			err := step(ctx, s)
			if err != nil {
				t.Errorf("%v: %.1500v", s, err)
			}
			return err
		})
	}
	if steps.Wait() != nil {
		t.FailNow()
	}
}

func (t *trial) awaitAudio(calls []*subject) {
	t.Helper()
	t.each(calls, waitTimeout, func(ctx context.Context, s *subject) error {
		if err := s.remote.AwaitTone(ctx, nearTone, steady); err != nil {
			return fmt.Errorf("its other party does not hear it: %w", err)
		}
		return s.near.hears(ctx)
	})
}

// awaitEnd waits for the end of calls that do not survive. Each has lasted as long as its other party heard it.
func (t *trial) awaitEnd(calls []*subject, bye bool) {
	t.Helper()
	t.each(calls, 2*waitTimeout, func(ctx context.Context, s *subject) error {
		if bye && !s.kind.registers { // a stop closes the connection of a registered phone
			if err := s.near.released(ctx); err != nil {
				return fmt.Errorf("it got no BYE: %w", err)
			}
		}
		err := s.endFar(ctx)
		for _, span := range s.heard() {
			s.ended = span.To
		}
		return err
	})
}

func (t *trial) hangUpAll(calls []*subject) {
	t.Helper()
	t.each(calls, waitTimeout, func(ctx context.Context, s *subject) error {
		s.ended = time.Now()
		if err := s.near.hangUp(ctx); err != nil {
			return err
		}
		return s.endFar(ctx)
	})
}

// reportAudioGaps logs how long the calls that fail over are silent.
func (t *trial) reportAudioGaps(fault time.Time) {
	t.Cleanup(func() {
		var gaps []time.Duration
		for _, s := range t.calls {
			for _, span := range s.heard() {
				if span.From.After(fault.Add(200 * time.Millisecond)) {
					t.took(fmt.Sprintf("killed: %v is heard again", s), span.From.Sub(fault))
					gaps = append(gaps, span.From.Sub(fault))
					break
				}
			}
		}
		if len(gaps) > 0 {
			t.took("killed: the last call is heard again", slices.Max(gaps))
		}
	})
}

// billTolerance covers rounding to seconds, the interval of a node's heartbeats, and a busy machine.
const billTolerance = 3 * time.Second

// checkBills compares the usage records with the callers' own clocks.
func (t *trial) checkBills() {
	t.Helper()
	type key struct{ number, service, site string }
	want, billed := map[key]time.Duration{}, map[key]time.Duration{}
	keyOf := func(number, service, site string) key {
		if t.standby { // a record names the site at which its call has ended
			site = ""
		}
		return key{number, service, site}
	}
	for _, s := range t.calls {
		near, remote := s.ended.Sub(s.answered), s.remote.Over().Sub(s.remote.Answered())
		want[keyOf(s.number, "incoming", "alpha")] += near
		t.stays++
		if s.shape == inRoom {
			want[keyOf(s.number, "conferencing", "alpha")] += near
			want[keyOf(s.number, "incoming", "beta")] += remote
			want[keyOf(s.number, "conferencing", "beta")] += remote
			t.stays++
		}
	}
	t.records(t.stays)
	var records []v1.XDR
	list := t.do("beta-1", "xdrs", "list", "--from", t.began.UTC().Format(time.RFC3339), "-o", "json")
	t.must(json.Unmarshal([]byte(list), &records))
	details := map[key]string{}
	for _, r := range records {
		if !r.Correction.At.IsZero() {
			r.DurationSeconds, r.EndedAt = r.Correction.DurationSeconds, r.Correction.EndedAt
		}
		lasted := time.Duration(r.DurationSeconds) * time.Second
		if free := r.EndedAt.Sub(r.StartedAt) - lasted; free >= ending.MinGap-time.Second && free <= t.disturbed+billTolerance {
			lasted += free
		}
		if r.StartedAt.After(t.began) {
			k := keyOf(r.Called, r.Service, r.Ingress.Site)
			billed[k] += lasted
			details[k] += fmt.Sprintf("\n%v to %v: %d s, %s", r.StartedAt, r.EndedAt, r.DurationSeconds, r.Cause)
		}
	}
	for k, d := range want {
		if (billed[k] - d).Abs() > billTolerance {
			t.Errorf("the call %v lasted %v, and is billed as %v%s", k, d, billed[k], details[k])
		}
	}
	for k, d := range billed {
		if _, made := want[k]; !made {
			t.Errorf("%v are billed for %v, which nobody called", d, k)
		}
	}
}
