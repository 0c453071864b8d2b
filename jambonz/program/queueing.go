package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/media/prompt"
)

// queues implements the verbs enqueue and dequeue.
//
// An agent reads the queue and claims a caller at that caller's node: the agent who has waited longest claims the first caller,
// the next agent the second. Only one claim of a caller succeeds. Then both enter a two-party bridge.
type queues struct {
	*core
	client      *client
	flow        *flow
	ivr         *ivr
	conferences *conferences
	redirected  func(control.Command) error // runs a claim that has verbs or a hook
	waiter      *waiter                     // guarded by core.mu; nil unless the caller waits in a queue
}

// waiter is a caller who can be claimed.
type waiter struct {
	queue   string
	wake    func()
	claimed *control.Command
}

// claim accepts an agent's claim for a waiting caller.
func (qs *queues) claim(k control.Command) error {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	w := qs.waiter
	if w == nil || w.queue != k.Text || w.claimed != nil {
		return notNow("the call is not waiting in the queue %.100q", k.Text)
	}
	w.claimed = &k
	w.wake()
	return nil
}

// setPlace sets and replicates the call's place in a queue. result says why the caller has stopped waiting.
func (qs *queues) setPlace(p *queueing.Place, result string) error {
	err := qs.line.SetQueuePlace(p, result)
	qs.change(func(st *State) { st.Place = p })
	return err
}

func (qs *queues) enqueue(ctx context.Context, v *verb.Enqueue) ([]verb.Verb, error) {
	if err := qs.line.Answer(); err != nil {
		return nil, err
	}
	me := qs.line.Call()
	place := queueing.Place{Queue: v.Name, Call: me.Known, Part: queueing.Waits, Priority: *v.Priority, Since: qs.now().UTC()}
	if had := qs.current().Place; had != nil && had.Queue == v.Name { // at the node before
		place.Since = had.Since
	}
	outcome := func(result string) object {
		return object{"queue_sid": fmt.Sprintf("queue:%s:%s", me.Account, v.Name), "queue_time": int(qs.now().Sub(place.Since).Seconds()),
			"queue_result": result}
	}
	for {
		if err := qs.setPlace(&place, ""); errors.Is(err, callinfo.ErrNotNow) {
			qs.client.reportIfFailed(fmt.Errorf("enqueue: %w", err))
			qs.setPlace(nil, "")
			return qs.client.actionHook(ctx, v.ActionHook, outcome("error"))
		}
		claim, result := qs.queue(ctx, v, place, outcome)
		switch {
		case claim == nil:
			qs.setPlace(nil, map[string]string{"hangup": "abandoned", "leave": "left", "timeout": "timeout", "callback": "callback"}[result])
			return qs.client.actionHook(ctx, v.ActionHook, outcome(result))
		case claim.Room == nil:
			qs.setPlace(nil, "answered")
			return nil, qs.redirected(*claim)
		}
		if seat, met := qs.conferences.bridge(ctx, *claim.Room, bridgeTimeout); met {
			bridged, talks := outcome("bridged"), place
			talks.Part = queueing.Attended
			qs.flow.consume(v.ActionHook, bridged)
			qs.setPlace(&talks, "answered")
			qs.conferences.remain(ctx, seat, time.Time{})
			qs.setPlace(nil, "")
			return qs.client.actionHook(ctx, v.ActionHook, bridged)
		}
	}
}

// queue waits until the caller is claimed, or stops waiting for another reason.
func (qs *queues) queue(
	ctx context.Context, v *verb.Enqueue, place queueing.Place, outcome func(string) object,
) (claim *control.Command, result string) {
	var until time.Time
	if v.Timeout > 0 {
		until = place.Since.Add(v.Timeout.Duration())
	}
	waiting, wake := qs.withDeadline(ctx, until)
	defer wake()
	w := &waiter{queue: v.Name, wake: wake}
	qs.mu.Lock()
	qs.waiter = w
	qs.mu.Unlock()
	for result == "" {
		switch qs.ivr.whileWaiting(waiting, v.WaitHook, func() object { return qs.withPosition(place, outcome("")) }).(type) {
		case *verb.Leave:
			result = "leave"
		case *verb.Callback:
			if qs.mayCallBack(w) {
				return nil, "callback"
			}
			if qs.ctx.Err() != nil {
				<-waiting.Done() // a child context ends a moment after its parent, and no hook may be sent in between
			}
		default:
			result = "timeout"
		}
	}
	qs.mu.Lock()
	defer qs.mu.Unlock()
	qs.waiter = nil
	switch {
	case errors.Is(context.Cause(ctx), errReplaced):
		return nil, "leave"
	case ctx.Err() != nil:
		return nil, "hangup"
	}
	return w.claimed, result
}

// mayCallBack reserves the caller's place for a callback. If that fails, the caller hears a prompt and keeps waiting.
func (qs *queues) mayCallBack(w *waiter) bool {
	qs.mu.Lock()
	claimed := w.claimed != nil
	qs.waiter = nil
	qs.mu.Unlock()
	if claimed {
		return false
	}
	err := qs.line.CallBack()
	if err == nil {
		return true
	}
	qs.mu.Lock()
	qs.waiter = w
	qs.mu.Unlock()
	qs.client.reportIfFailed(fmt.Errorf("callback: %w", err))
	_ = qs.line.Play(qs.ctx, qs.line.Prompt(prompt.NotCallable)) // the wait finds out if the call has ended
	return false
}

// withPosition adds the caller's position in the queue to data.
func (qs *queues) withPosition(place queueing.Place, data object) object {
	before, all := qs.config.Board.Glance(qs.line.Call().Account, place.Queue).Position(place)
	data["queue_size"], data["queue_position"], data["queue_place"] = all, before, before+1
	delete(data, "queue_result")
	return data
}

// callbackTimeout is how long an agent waits for a caller who is being called back.
const callbackTimeout = 50 * time.Second

func (qs *queues) dequeue(ctx context.Context, v *verb.Dequeue) ([]verb.Verb, error) {
	if err := qs.line.Answer(); err != nil {
		return nil, err
	}
	me := qs.line.Call()
	place := queueing.Place{Queue: v.Name, Call: me.Known, Part: queueing.Agent, Since: qs.now().UTC()}
	if had := qs.current().Place; had != nil && had.Queue == v.Name {
		place.Since = had.Since
	}
	waiting, cancel := qs.withDeadline(ctx, place.Since.Add(v.Timeout.Duration()))
	defer cancel()
	for {
		if v.Call == "" {
			qs.client.reportIfFailed(qs.setPlace(&place, ""))
		}
		room, caller := qs.claimNext(waiting, me, v)
		qs.setPlace(nil, "")
		if room == nil {
			break
		}
		timeout := bridgeTimeout
		if caller.Part == queueing.Absent {
			timeout = callbackTimeout
		}
		if seat, met := qs.conferences.bridge(ctx, *room, timeout); met {
			qs.flow.consume(v.ActionHook, object{"dequeue_result": "complete"})
			if v.Beep {
				_ = qs.line.Play(ctx, qs.line.Prompt(prompt.ToneBeep)) // remain finds out if the call has ended
			}
			qs.conferences.remain(ctx, seat, time.Time{})
			return qs.client.actionHook(ctx, v.ActionHook, object{"dequeue_result": "complete"})
		}
	}
	if ctx.Err() != nil {
		return qs.client.actionHook(ctx, v.ActionHook, object{"dequeue_result": "hangup"})
	}
	return qs.client.actionHook(ctx, v.ActionHook, object{"dequeue_result": "timeout"})
}

// claimNext waits for the agent's turn, claims a caller, and returns the room of their bridge. It returns nil when ctx is done.
func (qs *queues) claimNext(ctx context.Context, me callinfo.Call, v *verb.Dequeue) (*conference.Spec, queueing.Place) {
	for ; ctx.Err() == nil; qs.sleep(ctx, control.GlanceTime/2) {
		q := qs.config.Board.Glance(me.Account, v.Name)
		turn := slices.IndexFunc(q.Agents, func(p queueing.Place) bool { return p.Call == me.Known })
		if v.Call != "" {
			turn = slices.IndexFunc(q.Callers, func(p queueing.Place) bool { return string(p.Call) == v.Call })
		}
		if turn < 0 || turn >= len(q.Callers) {
			continue
		}
		room, caller := control.PairOf(me, "queue "+v.Name), q.Callers[turn]
		room.Music = caller.Part == queueing.Absent
		claim := control.Command{Verb: control.Claim, Call: caller.Call, From: me.Known, Account: me.Account, Text: v.Name, Room: &room}
		if _, err := qs.config.Board.Do(context.WithoutCancel(ctx), claim); err == nil {
			return &room, caller
		}
	}
	return nil, queueing.Place{}
}
