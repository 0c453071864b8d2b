package program

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/store"
)

// Do carries out a command. What takes long, such as words or a call to somebody else, has begun when it returns.
func (s *Session) Do(ctx context.Context, k control.Command) (o control.Outcome, err error) {
	switch k.Verb {
	case control.Redirect, control.Stream, control.Open, control.Enter, control.Leave, control.Record, control.Coach:
		if err := s.line.Steerable(); err != nil {
			return o, err
		}
	}
	switch k.Verb {
	case control.Answer:
		return o, s.line.Answer()
	case control.End:
		s.line.End(store.CauseProgram, 0)
	case control.Redirect:
		return o, s.redirected(k)
	case control.Whisper:
		return o, s.whisperTo(k.Verbs)
	case control.Mute:
		return o, s.line.Mute(k.On)
	case control.Hold:
		return o, s.hold(k.On)
	case control.Record:
		return o, s.line.Record(k.On)
	case control.Keys:
		if err := verb.Keys(k.Text); err != nil {
			return o, invalid(err)
		}
		s.beside(func() { s.slipped(s.press(s.ctx, k.Text)) })
	case control.Tag:
		if _, err := verb.Of("tag", object{"data": k.Data}); err != nil {
			return o, invalid(err)
		}
		s.change(func(st *State) { st.Tag = k.Data })
	case control.Member:
		s.line.Tag(fmt.Sprintf("%.100s", k.Text))
	case control.Coach:
		return o, s.coach(ctx, k.Text)
	case control.Leave:
		s.line.Leave()
		s.change(func(*State) { s.startFlow() }) // a call without verbs ends
	case control.Stream:
		return o, s.streamBy(k.Verbs)
	case control.Pause:
		return o, s.pauseStream(k.On)
	case control.Open:
		return s.open()
	case control.Enter:
		s.replace(func(ctx context.Context) ([]verb.Verb, error) {
			return nil, s.visit(ctx, Entry{Room: *k.Room, Role: k.Role})
		}, nil)
		o.Room = k.Room
	case control.Claim:
		return o, s.claim(k)
	case control.Ask:
		return s.askFor(ctx, k)
	default:
		return o, fmt.Errorf("%w command %.40q: this node's program does not know it", store.ErrInvalid, k.Verb)
	}
	return o, nil
}

func invalid(err error) error { return fmt.Errorf("%w command: %w", store.ErrInvalid, err) }

func (s *Session) redirected(k control.Command) error {
	if isWhole(k.Hook.URL) {
		if _, err := s.resolve(k.Hook.URL, nil); err != nil {
			return err
		}
	} else if k.Hook.URL != "" && s.currentPeer() == nil {
		return invalid(fmt.Errorf("the call has no program that has the hook %.64q; write a whole URL", k.Hook.URL))
	}
	if k.On {
		return s.extend(k.Verbs)
	}
	s.replace(func(ctx context.Context) ([]verb.Verb, error) {
		if s.line.Leave(); k.Hook.URL == "" {
			return nil, nil
		}
		return s.redirect(ctx, k.Hook, verb.Hook{})
	}, append([]verb.Verb{}, k.Verbs...))
	return nil
}

// whisperTo has the caller alone hear something, in the place of what it is being played.
func (s *Session) whisperTo(verbs []verb.Verb) error {
	if err := verb.Only(verbs, "in a whisper", "say", "play", "pause"); err != nil {
		return invalid(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.whisper != nil {
		s.whisper()
	}
	ctx, cancel := context.WithCancel(s.ctx)
	s.whisper = cancel
	s.spawn(func() {
		defer cancel()
		s.line.Hush()
		for _, v := range verbs {
			if _, err := s.perform(ctx, v); ctx.Err() == nil {
				s.slipped(err)
			}
		}
	})
	return nil
}

func (s *Session) hold(on bool) error {
	if err := s.line.Hold(on); err != nil {
		return err
	}
	s.Held(on)
	return nil
}

// Held has the caller hear music, or no more. It does not wait.
func (s *Session) Held(on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case on && s.music == nil:
		var ctx context.Context
		ctx, s.music = context.WithCancel(s.ctx)
		s.spawn(func() { s.loop(ctx, s.line.Music()) })
	case !on && s.music != nil:
		s.music()
		s.music = nil
	}
}

// coach has the first member with a tag alone hear the caller; empty: all.
func (s *Session) coach(ctx context.Context, tag string) error {
	if tag == "" {
		return s.line.Aside("")
	}
	me := s.line.Call()
	members := s.members(ctx, me)
	found := slices.IndexFunc(members, func(c control.Call) bool { return c.Tag == tag && c.ID != me.ID })
	if found < 0 {
		return notNow("nobody in its conference has the tag %.100q", tag)
	}
	return s.line.Aside(members[found].Participant)
}

// members are the calls in the conference of one.
func (s *Session) members(ctx context.Context, of control.Call) []control.Call {
	if of.Room == "" {
		return nil
	}
	calls, _ := s.config.Board.Live(ctx, control.Filter{Account: of.Account, Room: of.Room})
	return calls
}

// open gives a conference that the call is in, or is about to be.
func (s *Session) open() (control.Outcome, error) {
	room, in, err := s.line.Open()
	if err == nil && !in {
		s.replace(func(ctx context.Context) ([]verb.Verb, error) {
			return nil, s.visit(ctx, Entry{Room: room, Role: store.RoleModerator})
		}, nil)
	}
	return control.Outcome{Room: &room}, err
}

// askFor asks the program for a call that this one has made.
func (s *Session) askFor(ctx context.Context, k control.Command) (o control.Outcome, err error) {
	var data object
	if json.Unmarshal(k.Data, &data) != nil || data["parent_call_sid"] != string(s.line.Call().Known) {
		return o, notNow("it has not made the call that asks")
	}
	answer, err := s.send(ctx, message{k.Text, k.Hook, data})
	if err != nil {
		return o, err
	}
	verbs, err := verb.Parse(answer)
	if s.slipped(err); len(verbs) > 0 {
		o.Data = encode(verbs)
	}
	return o, err
}
