package load

import (
	"context"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
)

// Limits of a caller's live memory at the node, by Go's accounting, soon after joining, while its INVITE transactions still exist. Bursty
// packets need some more for jitter buffers, so the long run has this test in the part that needs an idle machine.
const (
	heapLimit  = 24_000 // octets
	stackLimit = 4_000  // fewer than one goroutine
)

// A caller in a conference uses little memory, and no goroutine waits for it.
func TestCallerIsSmall(t *testing.T) {
	testenv.Long(t)
	// Any crowd costs the node some 65 kB once. With fewer callers, their share of that decides the result.
	const few, many = 4, 120
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	local := netip.MustParseAddr("127.0.0.1")
	port := uint16(loopback.Ports(t, 4))
	rtp := loopback.Ports(t, 4*many)
	target, err := StartTarget(ctx, TargetOptions{Program: node.WithoutRace(t), CPU: -1, SIP: netip.AddrPortFrom(local, port), HTTP: netip.AddrPortFrom(local, port+2),
		RTP: fmt.Sprintf("%d-%d", rtp, rtp+4*many-1)})
	if err != nil {
		t.Fatal(err)
	}
	defer target.Stop()
	rooms, err := target.AddRooms(ctx, many/4)
	if err != nil {
		t.Fatal(err)
	}
	with := func(callers int) (l Live) {
		r, err := Run(ctx, Options{SIP: target.SIP, Local: local, Number: "18665552637", Codes: Codes(rooms), Callers: callers, RoomSize: 4, Rate: 20,
			Joined: func(ctx context.Context) (int, error) { f, err := target.Figures(ctx); return f.Participants, err },
			Done:   func() { l = least(t, ctx, target) }})
		if err != nil || r.Calls.Answered != callers || r.Calls.Failed != 0 {
			t.Fatalf("%v: %d answered, %d failed: %q", err, r.Calls.Answered, r.Calls.Failed, r.Calls.Problems)
		}
		return l
	}
	with(few) // the first hangup fills caches, which are no caller's
	before := with(few)
	after := with(many)
	heap, stacks := (after.Heap-before.Heap)/(many-few), (after.Stacks-before.Stacks)/(many-few)
	t.Logf("a caller has %d octets of heap and %d of stacks", heap, stacks)
	if heap > heapLimit || stacks > stackLimit {
		t.Errorf("a caller has %d octets of heap and %d of stacks; at most %d and %d are expected", heap, stacks, heapLimit, stackLimit)
	}
}

// eventSize is the documented memory of a retained event. The event log has a fixed bound and outlives calls, so it does not count.
const eventSize = 500

// looks is how many times the node is polled, 100 ms apart.
const looks = 20

// least returns the node's minimum memory use over several samples, which excludes transient use, as for packet bursts.
func least(t *testing.T, ctx context.Context, target *Target) (l Live) {
	for i := range looks {
		now, err := target.Live(ctx)
		if err != nil {
			t.Error(err)
			return l
		}
		if i == 0 {
			l = now
		}
		l.Heap, l.Stacks = min(l.Heap, now.Heap), min(l.Stacks, now.Stacks)
		<-time.After(100 * time.Millisecond)
	}
	f, err := target.Figures(ctx)
	if err != nil {
		t.Error(err)
	}
	l.Heap -= f.Events * eventSize
	return l
}
