package program

import (
	"cmp"
	"context"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

// Consumed is a running dial, conference or voicemail, which the next node continues.
type Consumed struct {
	Verb    verb.Verb      `json:"Verb,omitzero"`
	Callee  *callinfo.Call `json:"Callee,omitempty"`  // of a dial, once it has answered
	Adopted bool           `json:"Adopted,omitempty"` // the callee has verbs of its own, and reports its own end
	Opened  bool           `json:"Opened,omitempty"`  // the conference's recording and stream have been requested
	Coaches bool           `json:"Coaches,omitempty"` // speakOnlyTo has found its member
}

// consumed returns nil for a verb that needs only its action hook after a failover.
func consumed(v verb.Verb) *Consumed {
	switch v.Does.(type) {
	case *verb.Dial, *verb.Conference, *verb.VoiceMail:
		return &Consumed{Verb: v}
	}
	return nil
}

// progress updates a copy of State.Consumed, because checkpoints share the pointer.
func (st *State) progress(update func(*Consumed)) {
	if st.Consumed != nil {
		st.Consumed = new(*st.Consumed)
		update(st.Consumed)
	}
}

// consumedVerb returns the zero value if no such verb runs.
func (st State) consumedVerb() Consumed { return *cmp.Or(st.Consumed, &Consumed{}) }

// Background returns the part of the state that runs beside the verbs, or nil if nothing does. A call without verbs may have it too.
func (st State) Background() *State {
	if st.Stream == nil && len(st.Tracks) == 0 && st.ForParent == nil && st.Voice.Language == "" && st.Voice.Name == nil {
		return nil
	}
	return &State{
		Stream: st.Stream, Token: st.Token, Paused: st.Paused, Tracks: st.Tracks, Voice: st.Voice, ForParent: st.ForParent,
		SpeechLanguage: st.SpeechLanguage,
	}
}

// StartBackground starts what State.Background has returned at another node, or what a dial wants of its callee. It does not block.
func (s *Session) StartBackground(st State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.Stream, s.state.Paused, s.state.Voice, s.state.SpeechLanguage = st.Stream, st.Paused, st.Voice, st.SpeechLanguage
	s.state.Token = st.Token
	s.dubs.restore(st.Tracks)
	s.transcription.setForParent(st.ForParent)
	s.spawn(func() { s.resumeStream(st) })
}

func (s *Session) resumeStream(st State) {
	if st.Stream != nil {
		s.client.reportIfFailed(s.streams.setBackground(st.Stream))
	}
}

// resume finishes the verb that the previous node had consumed.
func (s *Session) resume(ctx context.Context, st State) ([]verb.Verb, error) {
	s.resumeStream(st)
	if st.Transcribe != nil {
		s.transcription.setBackground(st.Transcribe)
	}
	if seat := s.line.Seat(); seat != nil {
		if st.Place != nil {
			s.client.reportIfFailed(s.line.SetQueuePlace(st.Place, ""))
		}
		running := st.consumedVerb()
		ctx = context.WithValue(ctx, verbID{}, running.Verb.ID)
		if v, is := running.Verb.Does.(*verb.Conference); is {
			s.conferences.resume(ctx, v, seat)
		} else if v, is := running.Verb.Does.(*verb.Dial); is && running.Callee != nil {
			s.dialer.bridged(ctx, v, seat, *running.Callee, st.Until, true)
		} else if v, is := running.Verb.Does.(*verb.VoiceMail); is {
			s.voiceMail.collect(ctx, v, seat, st.Until)
		} else {
			s.conferences.remain(ctx, seat, st.Until)
		}
	}
	if st.Due == nil {
		return nil, nil
	}
	s.queues.setPlace(nil, "")
	return s.client.actionHook(ctx, st.Due.Hook, st.Due.Data)
}
