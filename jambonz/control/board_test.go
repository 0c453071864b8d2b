package control

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/store"
)

// node has calls that wait in queues. One that is silent answers nothing.
type node struct {
	places []queueing.Place
	calls  []callinfo.Call
	silent bool
	made   map[Key]store.CallID
}

func (n *node) reached(ctx context.Context) error {
	if n.silent {
		<-ctx.Done()
		return callinfo.ErrUnsure
	}
	return nil
}

func (n *node) Live(ctx context.Context, f callinfo.Filter) ([]callinfo.Call, error) {
	return slices.DeleteFunc(slices.Clone(n.calls), func(c callinfo.Call) bool { return !f.Covers(&c) }), n.reached(ctx)
}

func (n *node) Places(ctx context.Context, _ store.AccountID, _ string) ([]queueing.Place, error) {
	return slices.Clone(n.places), n.reached(ctx)
}

func (n *node) Control(ctx context.Context, k Command) (Outcome, error) {
	if err := n.reached(ctx); err != nil {
		return Outcome{}, err
	}
	if !slices.ContainsFunc(n.places, func(p queueing.Place) bool { return p.Call == k.Call }) {
		return Outcome{}, callinfo.ErrNoCall
	}
	return Outcome{Call: k.Call}, nil
}

func (n *node) Made(ctx context.Context, key Key) (Outcome, error) {
	if err := n.reached(ctx); err != nil || n.made[key] != "" {
		return Outcome{Call: n.made[key]}, err
	}
	return Outcome{}, callinfo.ErrNoCall
}

func (n *node) Make(_ context.Context, _ CallRequest, vacant func() (Outcome, error)) (Outcome, error) {
	if o, err := vacant(); err != nil || o.Call != "" {
		return o, err
	}
	return Outcome{Call: "new"}, nil
}

type others []Node

func (o others) Others() []Node                    { return o }
func (others) IsReplicated(call store.CallID) bool { return call == "moving" }

func (others) First(context.Context, Key, store.CallID) (store.CallID, bool) { return "", false }

func board(here *node, nodes ...Node) *Board {
	return NewBoard(here, others(nodes), clockwork.NewRealClock())
}

// A call is reported as ended only if that is certain.
func TestCommandFindsItsCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		there, silent := &node{places: []queueing.Place{{Call: "ann"}}}, &node{silent: true}
		for _, c := range []struct {
			board *Board
			call  store.CallID
			want  error
			takes time.Duration
		}{
			{board(&node{}, silent, there), "ann", nil, 0},
			{board(&node{}, there), "bob", callinfo.ErrNoCall, 0},
			{board(&node{}, there), "moving", callinfo.ErrUnsure, 0},
			{board(&node{}, there, silent), "bob", callinfo.ErrUnsure, commandTimeout},
		} {
			began := time.Now()
			if _, err := c.board.Do(t.Context(), Command{Call: c.call}); !errors.Is(err, c.want) || time.Since(began) != c.takes {
				t.Errorf("%s after %v: %v, want %v", c.call, time.Since(began), err, c.want)
			}
		}
	})
}

func TestAnotherAccountsCallIsNotFound(t *testing.T) {
	b := board(&node{}, &node{calls: []callinfo.Call{{ID: "moving", Account: "ann"}}})
	if _, err := b.Find(t.Context(), callinfo.Filter{Call: "moving", Account: "bob"}); !errors.Is(err, callinfo.ErrNoCall) {
		t.Errorf("bob looks for it: %v", err)
	}
	// For ann, the call arrives at its node just after the command.
	for account, want := range map[store.AccountID]error{"bob": callinfo.ErrNoCall, "ann": callinfo.ErrUnsure} {
		if _, err := b.Do(t.Context(), Command{Call: "moving", Account: account}); !errors.Is(err, want) {
			t.Errorf("a command of %s: %v, want %v", account, err, want)
		}
	}
}

func TestCallIsMadeByOneNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		there := &node{made: map[Key]store.CallID{"known": "old"}}
		for key, want := range map[Key]store.CallID{"known": "old", "unknown": "new"} {
			if o, err := board(&node{}, there).Make(t.Context(), CallRequest{Key: key}); o.Call != want || err != nil {
				t.Errorf("%s: %+v, %v", key, o, err)
			}
		}
		if o, err := board(&node{}, there, &node{silent: true}).Make(t.Context(), CallRequest{Key: "unknown"}); !errors.Is(err,
			callinfo.ErrUnsure) {
			t.Errorf("while a node is silent: %+v, %v", o, err)
		}
	})
}

func TestQueueIsInOrderAcrossNodes(t *testing.T) {
	at := func(call store.CallID, part queueing.Part, priority int, second int64) queueing.Place {
		return queueing.Place{Queue: "help", Call: call, Part: part, Priority: priority, Since: time.Unix(second, 0)}
	}
	moving := at("second", queueing.Absent, 5, 1)
	b := board(&node{places: []queueing.Place{at("third", queueing.Waits, 5, 2), moving, at("agent", queueing.Agent, 0, 1)}}, &node{places: []queueing.Place{at("first", queueing.Waits, 1, 9), moving, at("talks", queueing.Attended, 5, 0)}})
	list, whole := b.queryQueues(t.Context(), "", "")
	var order []store.CallID
	for _, p := range list[0].Callers {
		order = append(order, p.Call)
	}
	if !whole || len(list) != 1 || fmt.Sprint(order) != "[first second third]" || len(list[0].Agents) != 1 || list[0].Talking != 1 {
		t.Errorf("%+v", list)
	}
	for p, want := range map[queueing.Place]string{moving: "1 3", at("new", queueing.Waits, 2, 10): "1 4"} {
		if got := fmt.Sprint(list[0].Position(p)); got != want {
			t.Errorf("before %s, and in all: %s, want %s", p.Call, got, want)
		}
	}
	if o, err := b.Next(t.Context(), Command{Text: "help"}); o.Call != "first" || err != nil {
		t.Errorf("the next one is %+v: %v", o, err)
	}
}

// counted is a node that counts its commands.
type counted struct {
	*node
	commands *atomic.Int32
}

func (c counted) Control(ctx context.Context, k Command) (Outcome, error) {
	c.commands.Add(1)
	return c.node.Control(ctx, k)
}

func TestCommandGoesToTheLastOwnerFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var commands atomic.Int32
		ann := []queueing.Place{{Call: "ann"}}
		first, second, third := &node{places: ann}, &node{}, &node{}
		b := board(&node{}, counted{first, &commands}, counted{second, &commands}, counted{third, &commands})
		expect := func(when string, most int32, takes time.Duration) {
			t.Helper()
			began := time.Now()
			_, err := b.Do(t.Context(), Command{Call: "ann"})
			if asked := commands.Swap(0); err != nil || asked > most || time.Since(began) != takes {
				t.Errorf("%s: %d nodes were asked in %v: %v", when, asked, time.Since(began), err)
			}
		}
		expect("the first command", 3, 0)
		expect("the second", 1, 0)
		first.places, second.places = nil, ann
		expect("the call has moved", 3, 0)
		second.silent, third.places = true, ann
		expect("its node is frozen", 3, headStart)
		expect("after the failover", 1, 0)
	})
}
