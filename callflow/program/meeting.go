package program

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// seated waits for something to happen to a seat; false: the call is out before, or ctx is done.
func (s *Session) seated(ctx context.Context, seat *Seat, happened <-chan struct{}) bool {
	select {
	case <-happened:
		return true
	case <-seat.Out:
	case <-ctx.Done():
	}
	return isClosed(happened) && ctx.Err() == nil
}

// stay keeps the call in its conference until that lets it go, or until a time; zero: no limit.
func (s *Session) stay(ctx context.Context, seat *Seat, until time.Time) {
	ctx, cancel := s.until(ctx, until)
	defer cancel()
	s.seated(ctx, seat, nil)
	s.line.Leave()
}

// meetTime is how long one of two waits for the other, who is on its way from a call that is answered.
const meetTime = 5 * time.Second

// meet has the call go into a room of two, and says whether the other one has come in time.
func (s *Session) meet(ctx context.Context, room store.Room, patience time.Duration) (*Seat, bool) {
	seat, err := s.line.Enter(Entry{Room: room, Role: store.RoleModerator})
	if err != nil {
		return nil, false
	}
	ctx, cancel := s.within(ctx, patience)
	defer cancel()
	if s.seated(ctx, seat, seat.Connected) {
		return seat, true
	}
	s.line.Leave()
	return nil, false
}

// visit is the time in a conference that a command has sent the call to.
func (s *Session) visit(ctx context.Context, e Entry) error {
	if e.Room.Pair {
		seat, met := s.meet(ctx, e.Room, meetTime)
		if !met {
			return slip{fmt.Errorf("bridge: the other call has not come within %v", meetTime)}
		}
		s.stay(ctx, seat, time.Time{})
		return nil
	}
	if err := s.line.Answer(); err != nil {
		return err
	}
	seat, err := s.line.Enter(e)
	if err == nil {
		s.stay(ctx, seat, time.Time{})
	}
	return err
}

// entryOf is how a verb has the caller come in. The first caller's verb decides what the room is like.
func (s *Session) entryOf(v *verb.Conference) Entry {
	me := s.line.Call()
	s.mu.Lock()
	room := control.RoomOf(me.Customer, me.Account, v.Name, cmp.Or(s.app.HomeSite, me.Node.Site))
	s.mu.Unlock()
	room.Moderated, room.Music, room.MaxParticipants, room.AfterCut = true, true, max(v.Most, 0), store.AfterCutBridge
	if v.Beep {
		room.EntrySound, room.ExitSound = store.SoundTone, store.SoundTone
	}
	e := Entry{Room: room, Role: store.RoleModerator, Muted: v.Muted || v.SpeakOnlyTo != "", Traits: roster.Traits{Ends: v.Ends}}
	if v.Starts != nil && !*v.Starts {
		e.Role = store.RoleSpeaker
	}
	return e
}

func (s *Session) conference(ctx context.Context, v *verb.Conference) ([]verb.Verb, error) {
	if err := s.line.Answer(); err != nil {
		return nil, err
	}
	if v.EnterHook.URL != "" {
		s.slipped(s.welcome(ctx, v.EnterHook))
	}
	s.line.Tag(v.Tag)
	s.spend(v.ActionHook, nil)
	seat, err := s.line.Enter(s.entryOf(v))
	if err != nil {
		return nil, err
	}
	if s.seated(ctx, seat, seat.In) {
		me := s.line.Call()
		s.tellStatus(v, me, "start", "join")
		s.takePart(ctx, v, seat)
		s.tellStatus(v, me, "leave", "end")
	} else if ctx.Err() == nil {
		s.slipped(fmt.Errorf("conference %s: the caller was not let in: %s", v.Name, seat.Cause))
	}
	s.line.Leave()
	return s.conclude(ctx, v.ActionHook, nil)
}

// welcome plays what a hook has for a caller who is about to come in.
func (s *Session) welcome(ctx context.Context, hook verb.Hook) error {
	verbs, err := s.ask(ctx, verbHook, hook, nil)
	if err == nil {
		err = verb.Only(verbs, "in an enterHook", "say", "play", "pause")
	}
	for ; err == nil && len(verbs) > 0 && ctx.Err() == nil; verbs = verbs[1:] {
		_, err = s.perform(ctx, verbs[0])
	}
	return err
}

// takePart is the caller's time in the conference.
func (s *Session) takePart(ctx context.Context, v *verb.Conference, seat *Seat) {
	defer s.line.Leave()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if v.WaitHook.URL != "" && !s.awaitStart(ctx, v.WaitHook, seat) || !s.seated(ctx, seat, seat.Open) {
		return
	}
	if v.Record != nil {
		s.slipped(s.line.Record(true))
	}
	if want := v.Wanted(); want != nil {
		s.beside(func() { s.slipped(s.attend(ctx, *want)) })
	}
	if v.SpeakOnlyTo != "" {
		s.beside(func() { s.speakOnlyTo(ctx, v.SpeakOnlyTo, v.Muted) })
	}
	s.seated(ctx, seat, nil)
}

// awaitStart entertains a caller until the conference begins; false: its hook has said leave.
func (s *Session) awaitStart(ctx context.Context, hook verb.Hook, seat *Seat) bool {
	waiting, begun := context.WithCancel(ctx)
	defer begun()
	s.beside(func() {
		s.seated(waiting, seat, seat.Open)
		begun()
	})
	s.sleep(waiting, time.Second/4) // the conference may have begun, and tell so in a moment
	return s.wait(waiting, hook, func() object { return nil }) == nil
}

// speakOnlyTo keeps the caller muted until somebody with the tag is there.
func (s *Session) speakOnlyTo(ctx context.Context, tag string, muted bool) {
	for s.coach(ctx, tag) != nil {
		if s.sleep(ctx, time.Second); ctx.Err() != nil {
			return
		}
	}
	if !muted {
		s.slipped(s.line.Mute(false))
	}
}

// attend has a program hear the call's conference.
func (s *Session) attend(ctx context.Context, want verb.Listen) error {
	address, err := s.besideProgram(want.URL, "ws")
	if err != nil {
		return err
	}
	want.URL = address.String()
	listen, err := want.Verb()
	if err != nil {
		return err
	}
	me := s.line.Call()
	_, err = s.config.Board.Do(ctx, control.Command{Verb: control.Attend, Conference: me.Conference, From: me.Known, Account: me.Account, Verbs: []verb.Verb{listen}})
	return err
}

// tellStatus tells the verb's hook of the events that it wants. The first caller tells of the start, and the last one of the end.
func (s *Session) tellStatus(v *verb.Conference, me control.Call, events ...string) {
	if v.StatusHook.URL == "" {
		return
	}
	members := s.members(context.Background(), me)
	alone := !slices.ContainsFunc(members, func(c control.Call) bool { return c.ID != me.ID })
	for _, event := range events {
		if slices.Contains(v.StatusEvents, event) && (alone || event == "join" || event == "leave") {
			s.tell(verbHook, v.StatusHook, object{"event": event, "conference_sid": fmt.Sprintf("conf:%s:%s", me.Account, v.Name), "friendly_name": v.Name,
				"members": len(members), "time": s.now().UTC()})
		}
	}
}
