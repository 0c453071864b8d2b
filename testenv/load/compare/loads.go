package compare

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/load/fleet"
)

var loads = []struct {
	name    string
	figures []figure
	run     loadFunc
}{
	{"start", []figure{startTime, idleMemory}, idle},
	{"calls", []figure{callCPU, audioCPU}, calls},
	{"registrations", []figure{registerCPU}, registrations},
}

const (
	accessNumber = "18665552637"
	roomSize     = 4
	// callRate is low enough for every release, so that the figure is that of a call, and not that of an overload.
	callRate     = 50
	registerRate = 1000
	// writeBehind is the time in which a node has stored the records and traces of its ended calls.
	writeBehind = 1500 * time.Millisecond
	// greeting is the time after which a caller who has got in hears no more prompts.
	greeting = 3 * time.Second
)

func idle(ctx context.Context, o Options, node *load.Target) ([]float64, error) {
	if err := load.Sleep(ctx, o.Idle); err != nil {
		return nil, err
	}
	f, err := node.Figures(ctx)
	return []float64{node.Start.Seconds() * 1000, float64(f.Memory) / 1e6}, err
}

// calls measures callers who enter a room and hang up as soon as all are in, and then callers who stay and talk.
func calls(ctx context.Context, o Options, node *load.Target) ([]float64, error) {
	crowd, err := openCrowd(ctx, node, o.Callers, callRate)
	if err != nil {
		return nil, err
	}
	defer crowd.Close()
	short, err := cpuDuring(ctx, node, func() error {
		if err := enter(ctx, crowd); err != nil {
			return err
		}
		if err := crowd.Leave(ctx); err != nil {
			return err
		}
		return load.Sleep(ctx, writeBehind)
	})
	if err != nil {
		return nil, err
	}
	if err := enter(ctx, crowd); err != nil {
		return nil, err
	}
	if err := load.Sleep(ctx, greeting); err != nil {
		return nil, err
	}
	crowd.Cut()
	talking, err := cpuDuring(ctx, node, func() error { return load.Sleep(ctx, o.Hold) })
	if err != nil {
		return nil, err
	}
	if w := crowd.Cut(); w.Received < w.Expected/2 || w.Received == 0 {
		return nil, fmt.Errorf("the callers got %d of %d audio packets", w.Received, w.Expected)
	}
	callers := float64(o.Callers)
	return []float64{short.Seconds() * 1000 / callers, talking.Seconds() * 1e6 / callers / o.Hold.Seconds()}, failure(crowd)
}

func registrations(ctx context.Context, o Options, node *load.Target) ([]float64, error) {
	if err := node.AddFleet(ctx, o.Phones); err != nil {
		return nil, err
	}
	phones, err := fleet.Open(ctx, fleet.Options{Phones: o.Phones, Registrars: []netip.AddrPort{node.SIP}})
	if err != nil {
		return nil, err
	}
	defer phones.Close()
	if err := load.Sleep(ctx, o.Idle); err != nil { // the node is still copying the users to its replica
		return nil, err
	}
	cpu, err := cpuDuring(ctx, node, func() error {
		_, err := phones.Register(ctx, time.Second/registerRate)
		return err
	})
	return []float64{cpu.Seconds() * 1e6 / float64(o.Phones)}, err
}

// openCrowd prepares callers of one account, in rooms of four. All of them speak G.711.
func openCrowd(ctx context.Context, node *load.Target, callers int, rate float64) (crowd *load.Crowd, err error) {
	rooms, err := node.AddRooms(ctx, (callers+roomSize-1)/roomSize)
	if err != nil {
		return nil, err
	}
	admitted := func(ctx context.Context) (int, error) {
		if err := failure(crowd); err != nil {
			return 0, err
		}
		f, err := node.Figures(ctx)
		return f.Admitted, err
	}
	crowd, err = load.Open(ctx, load.Options{SIP: node.SIP, Local: node.SIP.Addr(), Number: accessNumber, Codes: load.Codes(rooms),
		Callers: callers, RoomSize: roomSize, Rate: rate, Joined: admitted})
	return crowd, err
}

// enter returns an error unless every caller gets into its room.
func enter(ctx context.Context, crowd *load.Crowd) error {
	if err := crowd.Enter(ctx); err != nil {
		return err
	}
	return failure(crowd)
}

func failure(crowd *load.Crowd) error {
	if c := crowd.Calls(); c.Failed > 0 {
		return fmt.Errorf("%d calls failed, such as: %s", c.Failed, strings.Join(c.Problems[:min(1, len(c.Problems))], ""))
	}
	return nil
}

func cpuDuring(ctx context.Context, node *load.Target, work func() error) (time.Duration, error) {
	before, err := node.Figures(ctx)
	if err != nil {
		return 0, err
	}
	if err := work(); err != nil {
		return 0, err
	}
	after, err := node.Figures(ctx)
	return after.CPU - before.CPU, err
}
