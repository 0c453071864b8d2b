package program

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// Do executes a command. Long-running work, such as speech or an outbound call, has only begun when it returns.
func (s *Session) Do(ctx context.Context, k control.Command) (o control.Outcome, err error) {
	if err := s.config.refuseSpeech(k.Verbs); err != nil {
		return o, invalid(err)
	}
	switch k.Verb {
	case control.Redirect, control.Deflect, control.Stream, control.Open, control.Enter, control.Leave, control.Record, control.Coach:
		if err := s.line.CheckRoutable(); err != nil {
			return o, err
		}
	}
	if k.By != "" && (k.Verb == control.Redirect || k.Verb == control.Stream) {
		s.change(func(st *State) { st.Token = k.Token })
	}
	switch k.Verb {
	case control.Answer:
		return o, s.line.Answer()
	case control.End:
		s.line.End(store.CauseProgram, 0)
	case control.Redirect, control.Deflect:
		return o, s.redirected(k)
	case control.Split:
		return o, s.split(k)
	case control.Whisper:
		return o, s.whisperTo(k.Verbs)
	case control.Mute:
		return o, s.line.Mute(k.On)
	case control.Hold:
		return o, s.hold(k.On, k.Hook)
	case control.Report:
		return o, s.reportTo(k.Hook)
	case control.Record:
		return o, s.line.Record(k.On)
	case control.Keys:
		if err := verb.Keys(k.Text); err != nil {
			return o, invalid(err)
		}
		s.background(func() { s.client.reportIfFailed(s.ivr.sendDTMF(s.ctx, k.Text)) })
	case control.Tag:
		if _, err := verb.Of("tag", object{"data": k.Data}); err != nil {
			return o, invalid(err)
		}
		s.change(func(st *State) { st.Tag = k.Data })
	case control.Member:
		s.line.Tag(fmt.Sprintf("%.100s", k.Text))
	case control.Coach:
		return o, s.conferences.coach(ctx, k.Text)
	case control.Leave:
		s.line.Leave()
		s.change(func(*State) { s.flow.start() }) // a call without verbs ends
	case control.Stream:
		return o, s.streams.command(k.Verbs)
	case control.Pause:
		return o, s.streams.pause(k.On)
	case control.Open:
		return s.open(k)
	case control.Enter:
		s.flow.replace(func(ctx context.Context) ([]verb.Verb, error) {
			return nil, s.conferences.visit(ctx, Entry{Room: *k.Room, Role: k.Role})
		}, nil, rights.Actor{})
		o.Room = k.Room
	case control.Claim:
		return o, s.queues.claim(k)
	case control.Ask:
		return s.askFor(ctx, k)
	case control.Dub:
		return o, s.dubs.command(k.Verbs)
	case control.Request:
		return o, s.commandedRequest(k.Verbs)
	case control.Referred, control.AskHold:
		return s.bridgeHooks.serveCallee(ctx, k)
	case control.Transcribed:
		return o, s.transcription.serveCallee(ctx, k)
	case control.Adopt:
		return o, s.bridgeHooks.adopt(k.Data)
	default:
		return o, fmt.Errorf("%w command %.40q: this node's release does not support it", store.ErrInvalid, k.Verb)
	}
	return o, nil
}

func invalid(err error) error { return fmt.Errorf("%w command: %w", store.ErrInvalid, err) }

// checkHook returns an error if the hook of a command, which may be empty, cannot be called.
func (s *Session) checkHook(hook verb.Hook) (err error) {
	if isAbsolute(hook.URL) {
		_, err = s.client.resolve(hook.URL, nil)
	} else if hook.URL != "" && s.client.currentPeer() == nil {
		err = invalid(fmt.Errorf("the hook %.64q is relative, but the call has no application; write an absolute URL", hook.URL))
	}
	return err
}

// reportTo changes the call's status hook.
func (s *Session) reportTo(hook verb.Hook) error {
	err := s.checkHook(hook)
	if err == nil {
		s.change(func(st *State) { st.StatusHook = hook })
	}
	return err
}

func (s *Session) redirected(k control.Command) error {
	if err := s.checkHook(k.Hook); err != nil {
		return err
	}
	if k.On {
		return s.flow.extend(k.Verbs)
	}
	s.flow.replace(func(ctx context.Context) ([]verb.Verb, error) {
		s.line.Leave()
		if k.Hook.URL == "" {
			return nil, nil
		}
		return s.redirect(ctx, k.Hook, verb.Hook{})
	}, append([]verb.Verb{}, k.Verbs...), k.Actor.OfVerbs())
	return nil
}

// whisperTo plays verbs to this caller only, in place of its current sound.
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
				s.client.reportIfFailed(err)
			}
		}
	})
	return nil
}

// hold has a held caller hear the verbs of a hook, or without one the node's music.
func (s *Session) hold(on bool, hook verb.Hook) error {
	if err := s.checkHook(hook); err != nil {
		return err
	}
	if err := s.line.Hold(on); err != nil {
		return err
	}
	if on && hook != s.current().WaitHook {
		s.Held(false)
		s.change(func(st *State) { st.WaitHook = hook })
	}
	s.Held(on)
	return nil
}

// Held starts or stops the music on hold. It does not block.
func (s *Session) Held(on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case on && s.music == nil:
		var ctx context.Context
		ctx, s.music = context.WithCancel(s.ctx)
		hook := s.state.WaitHook
		s.spawn(func() {
			if s.ivr.whileWaiting(ctx, hook, func() object { return nil }) != nil { // only a command ends a hold
				s.ivr.loop(ctx, s.line.Music())
			}
		})
	case !on && s.music != nil:
		s.music()
		s.music, s.state.WaitHook = nil, verb.Hook{}
	}
}

// open returns the call's conference, and sends the call into a new one if it has none.
func (s *Session) open(k control.Command) (control.Outcome, error) {
	room, in, err := s.line.Open(k)
	if err == nil && !in {
		s.flow.replace(func(ctx context.Context) ([]verb.Verb, error) {
			return nil, s.conferences.visit(ctx, Entry{Room: room, Role: store.RoleModerator})
		}, nil, rights.Actor{})
	}
	return control.Outcome{Room: &room}, err
}

// askFor relays a request of a dialled call to this call's application.
func (s *Session) askFor(ctx context.Context, k control.Command) (o control.Outcome, err error) {
	var data object
	if json.Unmarshal(k.Data, &data) != nil || data["parent_call_sid"] != string(s.line.Call().Known) {
		return o, notNow("the requesting call was not dialled by this call")
	}
	answer, err := s.client.send(ctx, message{k.Text, k.Hook, data})
	if err != nil {
		return o, err
	}
	verbs, err := s.client.parse(k.Text, answer)
	s.client.reportIfFailed(err)
	if len(verbs) > 0 {
		o.Data = encode(verbs)
	}
	return o, err
}
