package standby

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

var t0 = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func at(seconds float64) time.Time { return t0.Add(time.Duration(seconds * float64(time.Second))) }

func checkpointOf(t *testing.T, id store.CallID, bridge store.RoomID, pin store.CallID) *call.Checkpoint {
	t.Helper()
	s := call.Snapshot{Call: store.Call{ID: id}, Migration: call.Migration{Standby: "b"}}
	s.Dialog.CallID, s.Dialog.Network = string(id), "UDP"
	if pin != "" {
		s.Dialog.Network = signaling.Internal
	}
	in := member.Saved{Found: &member.SavedRoom{Room: conference.Spec{TwoParty: bridge != "", Room: store.Room{ID: cmp.Or(bridge, "room")}}}}
	text, err := call.EncodeCheckpoint(s, in, hairpin.Saved{Hairpin: pin})
	cp, unread := call.ReadCheckpoint(text)
	if err = errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	return cp
}

func packetOf(t *testing.T, e *encoder, b batch, ids ...store.CallID) copyRequest {
	t.Helper()
	b.Calls = map[store.CallID]json.RawMessage{}
	for _, id := range ids {
		b.Calls[id] = checkpointOf(t, id, "", "").JSON()
	}
	p, err := e.encode(b)
	if err != nil {
		t.Fatal(err)
	}
	return copyRequest{packet: p}
}

func TestReplicaFollowsItsStreams(t *testing.T) {
	first, second := newEncoder(), newEncoder()
	opening, ending := packetOf(t, first, batch{}, "x", "y"), packetOf(t, first, batch{Ended: []store.CallID{"x"}}, "z")
	ending.Repeated = true
	var r replica
	for i, step := range []struct {
		name     string
		request  copyRequest
		err      error
		calls    string
		complete float64
	}{
		{"a stream begins", opening, nil, "xy", 0},
		{"its answer was lost", opening, errRepeated, "xy", 0},
		{"a batch that has waited is no proof of a fresh copy", ending, nil, "yz", 0},
		{"a new leader has sent a part", packetOf(t, second, batch{Partial: true}, "w"), nil, "wyz", 0},
		{"the old leader goes on", packetOf(t, first, batch{}, "v"), errGap, "wyz", 0},
		{"the new one has sent all", packetOf(t, second, batch{}, "z"), nil, "wz", 5},
	} {
		_, err := r.apply(step.request, at(float64(i)))
		var ids []string
		for _, cp := range r.checkpoints() {
			ids = append(ids, string(cp.Call.ID))
		}
		slices.Sort(ids)
		if !errors.Is(err, step.err) || strings.Join(ids, "") != step.calls || !r.complete.Equal(at(step.complete)) {
			t.Errorf("%s: %v, complete at %v, %v", step.name, ids, r.complete.Sub(t0), err)
		}
	}
}

func TestFencedCallKeepsItsCopyForAWhile(t *testing.T) {
	e, r, outdated := newEncoder(), new(replica), outdatedCopies{"x": at(30)}
	if _, err := r.apply(packetOf(t, e, batch{}, "x"), t0); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		now, complete float64
		kept          bool
	}{{30, 0, true}, {34, 0, true}, {35, 35, false}} {
		var b batch
		outdated.complete(&b, at(step.now))
		if _, err := r.apply(packetOf(t, e, b), at(step.now)); err != nil || r.has("x") != step.kept || !r.complete.Equal(at(step.complete)) {
			t.Errorf("kept %v, complete at %v, error %v; want %+v", r.has("x"), r.complete.Sub(t0), err, step)
		}
	}
}

func TestLaterCheckpointsCostLittle(t *testing.T) {
	e, r := newEncoder(), new(replica)
	for i := range 100 { // several windows
		id := store.NewCallID()
		request := packetOf(t, e, batch{}, id)
		if _, err := r.apply(request, t0); err != nil || i > 0 && len(request.Data) > len(r.calls[id])/10 {
			t.Fatalf("batch %d has %d bytes for %d: %v", i, len(request.Data), len(r.calls[id]), err)
		}
	}
}

func TestCallsThatBelongTogetherGoToOneNode(t *testing.T) {
	address := netip.MustParseAddr("192.0.2.21")
	calls := []*call.Checkpoint{
		checkpointOf(t, "caller", "one", ""), checkpointOf(t, "out", "one", "in"),
		checkpointOf(t, "in", "two", "out"), checkpointOf(t, "callee", "two", ""),
		checkpointOf(t, "from a room", "", "to a room"), checkpointOf(t, "to a room", "", "from a room"),
	}
	for i := range maxDeciders + 1 {
		calls = append(calls, checkpointOf(t, store.CallID(fmt.Sprint("guest ", i)), "", ""))
	}
	calls[3].ServiceAddress = address
	addresses := map[string][]serviceaddress.Address{"a-1": {{Addr: address.Next()}}, "a-2": {{Addr: address}}}
	var got []string
	for node, share := range divide(calls, addresses, []string{"b-1", "b-2"}, call.Migration{From: "a", LastAlive: t0}, hclog.NewNullLogger()) {
		for _, g := range share.Groups {
			got = append(got, fmt.Sprint(node, " ", len(g.Endpoints), "+", len(g.Hairpins)))
			for _, e := range g.Endpoints {
				want := call.Migration{From: "a", Term: 1, LastAlive: t0, WithAddress: e.Call == "callee"}
				if cp, err := call.ReadCheckpoint(e.State); err != nil || !reflect.DeepEqual(cp.Migration, want) {
					t.Errorf("%s: %+v, %v", e.Call, cp.Migration, err)
				}
			}
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, []string{"b-1 1+0", "b-2 2+2", "b-2 8+2"}) {
		t.Errorf("endpoints and hairpins of the groups: %q", got)
	}
}

func TestBatchFormat(t *testing.T) {
	wiretest.Check(t, "testdata/batch.golden", map[string]reflect.Type{"batch": reflect.TypeFor[batch]()})
}
