package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// An agent looks at the queue, and claims a caller at that caller's node: the agent who has waited longest the first caller, the
// next one the second. Only one claim of a caller succeeds. Then the two meet in a room of their own.

// waiter is a caller who can be claimed.
type waiter struct {
	queue   string
	wake    func()
	claimed *control.Command
}

// claim takes a command for a caller who waits.
func (s *Session) claim(k control.Command) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.waiter
	if w == nil || w.queue != k.Text || w.claimed != nil {
		return notNow("it does not wait in the queue %.100q", k.Text)
	}
	w.claimed = &k
	w.wake()
	return nil
}

// stand gives the call its place, and keeps it. result is why the caller waits no more.
func (s *Session) stand(p *control.Place, result string) error {
	err := s.line.Stand(p, result)
	s.change(func(st *State) { st.Place = p })
	return err
}

func (s *Session) enqueue(ctx context.Context, v *verb.Enqueue) ([]verb.Verb, error) {
	if err := s.line.Answer(); err != nil {
		return nil, err
	}
	me := s.line.Call()
	place := control.Place{Queue: v.Name, Call: me.Known, Part: control.Waits, Priority: *v.Priority, Since: s.now().UTC()}
	if had := s.current().Place; had != nil && had.Queue == v.Name { // at the node before
		place.Since = had.Since
	}
	outcome := func(result string) object {
		return object{"queue_sid": fmt.Sprintf("queue:%s:%s", me.Account, v.Name), "queue_time": int(s.now().Sub(place.Since).Seconds()), "queue_result": result}
	}
	for {
		if err := s.stand(&place, ""); errors.Is(err, control.ErrNotNow) {
			s.slipped(fmt.Errorf("enqueue: %w", err))
			s.stand(nil, "")
			return s.conclude(ctx, v.ActionHook, outcome("error"))
		}
		claim, result := s.queue(ctx, v, place, outcome)
		switch {
		case claim == nil:
			s.stand(nil, map[string]string{"hangup": "abandoned", "leave": "left", "timeout": "timeout", "callback": "callback"}[result])
			return s.conclude(ctx, v.ActionHook, outcome(result))
		case claim.Room == nil:
			s.stand(nil, "answered")
			return nil, s.redirected(*claim)
		}
		if seat, met := s.meet(ctx, *claim.Room, meetTime); met {
			bridged, talks := outcome("bridged"), place
			talks.Part = control.Attended
			s.spend(v.ActionHook, bridged)
			s.stand(&talks, "answered")
			s.stay(ctx, seat, time.Time{})
			s.stand(nil, "")
			return s.conclude(ctx, v.ActionHook, bridged)
		}
	}
}

// queue has the caller wait until it is claimed, or for another result.
func (s *Session) queue(ctx context.Context, v *verb.Enqueue, place control.Place, outcome func(string) object) (claim *control.Command, result string) {
	var until time.Time
	if v.Timeout > 0 {
		until = place.Since.Add(v.Timeout.Duration())
	}
	waiting, wake := s.until(ctx, until)
	defer wake()
	w := &waiter{queue: v.Name, wake: wake}
	s.mu.Lock()
	s.waiter = w
	s.mu.Unlock()
	for result == "" {
		switch s.wait(waiting, v.WaitHook, func() object { return s.standing(place, outcome("")) }).(type) {
		case *verb.Leave:
			result = "leave"
		case *verb.Callback:
			if s.mayCallBack(w) {
				return nil, "callback"
			}
		default:
			result = "timeout"
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch s.waiter = nil; {
	case errors.Is(context.Cause(ctx), errReplaced):
		return nil, "leave"
	case ctx.Err() != nil:
		return nil, "hangup"
	}
	return w.claimed, result
}

// mayCallBack has the caller's place kept without it. If that cannot be, the caller is told, and waits on.
func (s *Session) mayCallBack(w *waiter) bool {
	s.mu.Lock()
	claimed := w.claimed != nil
	s.waiter = nil
	s.mu.Unlock()
	if claimed {
		return false
	}
	err := s.line.CallBack()
	if err == nil {
		return true
	}
	s.mu.Lock()
	s.waiter = w
	s.mu.Unlock()
	s.slipped(fmt.Errorf("callback: %w", err))
	_ = s.line.Play(s.ctx, s.line.Prompt(prompt.NotCallable)) // the wait finds out if the call has ended
	return false
}

// standing adds to data where the caller is in its queue.
func (s *Session) standing(place control.Place, data object) object {
	before, all := s.config.Board.Glance(s.line.Call().Account, place.Queue).Position(place)
	data["queue_size"], data["queue_position"], data["queue_place"] = all, before, before+1
	delete(data, "queue_result")
	return data
}

// callBackTime is how long an agent waits for a caller who is called back.
const callBackTime = 50 * time.Second

func (s *Session) dequeue(ctx context.Context, v *verb.Dequeue) ([]verb.Verb, error) {
	if err := s.line.Answer(); err != nil {
		return nil, err
	}
	me := s.line.Call()
	place := control.Place{Queue: v.Name, Call: me.Known, Part: control.Agent, Since: s.now().UTC()}
	if had := s.current().Place; had != nil && had.Queue == v.Name {
		place.Since = had.Since
	}
	waiting, cancel := s.until(ctx, place.Since.Add(v.Timeout.Duration()))
	defer cancel()
	for {
		if v.Call == "" {
			s.slipped(s.stand(&place, ""))
		}
		room, caller := s.claimNext(waiting, me, v)
		if s.stand(nil, ""); room == nil {
			break
		}
		patience := meetTime
		if caller.Part == control.Absent {
			patience = callBackTime
		}
		if seat, met := s.meet(ctx, *room, patience); met {
			s.spend(v.ActionHook, object{"dequeue_result": "complete"})
			if v.Beep {
				_ = s.line.Play(ctx, s.line.Prompt(prompt.ToneBeep)) // stay finds out if the call has ended
			}
			s.stay(ctx, seat, time.Time{})
			return s.conclude(ctx, v.ActionHook, object{"dequeue_result": "complete"})
		}
	}
	if ctx.Err() != nil {
		return s.conclude(ctx, v.ActionHook, object{"dequeue_result": "hangup"})
	}
	return s.conclude(ctx, v.ActionHook, object{"dequeue_result": "timeout"})
}

// claimNext waits until it is the agent's turn and a caller is there, and gives the room that this one comes to; nil: ctx is done.
func (s *Session) claimNext(ctx context.Context, me control.Call, v *verb.Dequeue) (*store.Room, control.Place) {
	for ; ctx.Err() == nil; s.sleep(ctx, control.GlanceTime/2) {
		q := s.config.Board.Glance(me.Account, v.Name)
		turn := slices.IndexFunc(q.Agents, func(p control.Place) bool { return p.Call == me.Known })
		if v.Call != "" {
			turn = slices.IndexFunc(q.Callers, func(p control.Place) bool { return string(p.Call) == v.Call })
		}
		if turn < 0 || turn >= len(q.Callers) {
			continue
		}
		room, caller := control.PairOf(me, "queue "+v.Name), q.Callers[turn]
		room.Music = caller.Part == control.Absent
		claim := control.Command{Verb: control.Claim, Call: caller.Call, From: me.Known, Account: me.Account, Text: v.Name, Room: &room}
		if _, err := s.config.Board.Do(context.WithoutCancel(ctx), claim); err == nil {
			return &room, caller
		}
	}
	return nil, control.Place{}
}
