package program

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// conferences takes the call into conferences and two-party bridges, for the verb conference and for other verbs and commands.
type conferences struct {
	*core
	client  *client
	flow    *flow
	ivr     *ivr
	perform performer // for the verbs of an enterHook
}

// await waits for an event of a seat. It returns false if the call leaves first, or ctx is done.
func (seat *Seat) await(ctx context.Context, happened <-chan struct{}) bool {
	select {
	case <-happened:
		return true
	case <-seat.Out:
	case <-ctx.Done():
	}
	return pacing.IsClosed(happened) && ctx.Err() == nil
}

// remain keeps the call in its conference until it is released, or until the deadline if that is not zero.
func (cs *conferences) remain(ctx context.Context, seat *Seat, until time.Time) {
	ctx, cancel := cs.withDeadline(ctx, until)
	defer cancel()
	seat.await(ctx, nil)
	cs.line.Leave()
}

// bridgeTimeout is how long one party of a bridge waits for the other, whose call is answered already.
const bridgeTimeout = 5 * time.Second

// bridge enters a two-party bridge, and reports whether the other party has come in time.
func (cs *conferences) bridge(ctx context.Context, room conference.Spec, timeout time.Duration) (*Seat, bool) {
	seat, err := cs.line.Enter(Entry{Room: room, Role: store.RoleModerator})
	if err != nil {
		return nil, false
	}
	ctx, cancel := cs.withTimeout(ctx, timeout)
	defer cancel()
	if seat.await(ctx, seat.Connected) {
		return seat, true
	}
	cs.line.Leave()
	return nil, false
}

// visit is the step of a call that a command has sent into a conference.
func (cs *conferences) visit(ctx context.Context, e Entry) error {
	if conference.PolicyOf(e.Room).TwoParty {
		seat, met := cs.bridge(ctx, e.Room, bridgeTimeout)
		if !met {
			return verbError{fmt.Errorf("bridge: timeout: the other call did not join within %v", bridgeTimeout)}
		}
		cs.remain(ctx, seat, time.Time{})
		return nil
	}
	if err := cs.line.Answer(); err != nil {
		return err
	}
	seat, err := cs.line.Enter(e)
	if err == nil {
		cs.remain(ctx, seat, time.Time{})
	}
	return err
}

// entryOf returns the Entry for a verb. The first caller's verb decides the room's settings.
func (cs *conferences) entryOf(v *verb.Conference) Entry {
	me := cs.line.Call()
	cs.mu.Lock()
	room := control.RoomOf(me.Customer, me.Account, v.Name, cmp.Or(cs.app.HomeSite, me.Node.Site))
	cs.mu.Unlock()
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

func (cs *conferences) conference(ctx context.Context, v *verb.Conference) ([]verb.Verb, error) {
	if err := cs.line.Answer(); err != nil {
		return nil, err
	}
	if v.EnterHook.URL != "" {
		cs.client.reportIfFailed(cs.welcome(ctx, v.EnterHook))
	}
	cs.line.Tag(v.Tag)
	cs.flow.consume(v.ActionHook, nil)
	seat, err := cs.line.Enter(cs.entryOf(v))
	if err != nil {
		return nil, err
	}
	if seat.await(ctx, seat.In) {
		me := cs.line.Call()
		cs.notifyEvents(v, me, "start", "join")
		cs.participate(ctx, v, seat)
		cs.notifyEvents(v, me, "leave", "end")
	} else if ctx.Err() == nil {
		cs.client.reportIfFailed(fmt.Errorf("conference %s: the caller was not admitted: %s", v.Name, seat.Cause))
	}
	cs.line.Leave()
	return cs.client.actionHook(ctx, v.ActionHook, nil)
}

// resume continues the verb after a failover.
func (cs *conferences) resume(ctx context.Context, v *verb.Conference, seat *Seat) {
	me := cs.line.Call()
	me.Room = cs.entryOf(v).Room.ID // the caller has yet to rejoin
	if seat.await(ctx, seat.In) {
		me = cs.line.Call()
	}
	cs.participate(ctx, v, seat)
	cs.notifyEvents(v, me, "leave", "end")
}

// welcome performs the verbs of an enterHook.
func (cs *conferences) welcome(ctx context.Context, hook verb.Hook) error {
	verbs, err := cs.client.request(ctx, verbHook, hook, nil)
	if err == nil {
		err = verb.Only(verbs, "in an enterHook", "say", "play", "pause")
	}
	for ; err == nil && len(verbs) > 0 && ctx.Err() == nil; verbs = verbs[1:] {
		_, err = cs.perform(ctx, verbs[0])
	}
	return err
}

// participate returns when the caller has left the conference.
func (cs *conferences) participate(ctx context.Context, v *verb.Conference, seat *Seat) {
	defer cs.line.Leave()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := cs.current().consumedVerb() // at an earlier node
	if v.WaitHook.URL != "" && !done.Opened && !cs.awaitStart(ctx, v.WaitHook, seat) || !seat.await(ctx, seat.Open) {
		return
	}
	if v.Record != nil && !done.Opened {
		cs.client.reportIfFailed(cs.line.Record(true))
	}
	if want := v.Wanted(); want != nil && !done.Opened {
		cs.background(func() { cs.client.reportIfFailed(cs.stream(ctx, *want)) })
	}
	cs.change(func(st *State) { st.progress(func(c *Consumed) { c.Opened = true }) })
	if v.SpeakOnlyTo != "" && !done.Coaches {
		cs.background(func() { cs.speakOnlyTo(ctx, v.SpeakOnlyTo, v.Muted) })
	}
	seat.await(ctx, nil)
}

// awaitStart runs the waitHook until the conference starts. It returns false if the hook says leave.
func (cs *conferences) awaitStart(ctx context.Context, hook verb.Hook, seat *Seat) bool {
	waiting, begun := context.WithCancel(ctx)
	defer begun()
	cs.background(func() {
		seat.await(waiting, seat.Open)
		begun()
	})
	cs.sleep(waiting, time.Second/4) // the conference may have begun, and tell so in a moment
	return cs.ivr.whileWaiting(waiting, hook, func() object { return nil }) == nil
}

// speakOnlyTo keeps the caller muted until a member with the tag has joined.
func (cs *conferences) speakOnlyTo(ctx context.Context, tag string, muted bool) {
	for cs.coach(ctx, tag) != nil {
		cs.sleep(ctx, time.Second)
		if ctx.Err() != nil {
			return
		}
	}
	cs.change(func(st *State) { st.progress(func(c *Consumed) { c.Coaches = true }) })
	if !muted {
		cs.client.reportIfFailed(cs.line.Mute(false))
	}
}

// stream sends the audio of the call's conference to the application.
func (cs *conferences) stream(ctx context.Context, want verb.Listen) error {
	address, err := cs.client.mediaURL(want.URL, "ws")
	if err != nil {
		return err
	}
	want.URL = address.String()
	listen, err := want.Verb()
	if err != nil {
		return err
	}
	me := cs.line.Call()
	_, err = cs.config.Board.Do(ctx, control.Command{Verb: control.Attend, Conference: me.Conference, From: me.Known,
		Account: me.Account, Verbs: []verb.Verb{listen}})
	return err
}

// notifyEvents sends the subscribed events to the statusHook.
func (cs *conferences) notifyEvents(v *verb.Conference, me callinfo.Call, events ...string) {
	if v.StatusHook.URL == "" {
		return
	}
	members := cs.members(context.Background(), me)
	for _, event := range events {
		if slices.Contains(v.StatusEvents, event) && cs.reports(event, me, members) {
			cs.client.notify(verbHook, v.StatusHook, object{"event": event, "conference_sid": fmt.Sprintf("conf:%s:%s", me.Account, v.Name),
				"friendly_name": v.Name, "members": len(members), "time": cs.now().UTC()})
		}
	}
}

// reports decides whether this call reports an event. The first caller reports the start, and the last one the end. Callers who
// join or leave at the same moment may each seem to be that caller, so the board picks one of them.
func (cs *conferences) reports(event string, me callinfo.Call, members []callinfo.Call) bool {
	var rival func(callinfo.Call) bool
	switch event {
	case "start":
		rival = func(c callinfo.Call) bool { return c.Participant < me.Participant } // the ids are ordered by time
	case "end":
		rival = func(c callinfo.Call) bool { return c.ID != me.ID }
	default:
		return true
	}
	key := control.KeyOf(string(me.Conference), event)
	return !slices.ContainsFunc(members, rival) && cs.config.Board.IsFirst(context.Background(), key, me.ID)
}

// coach lets only the first member with a tag hear the caller. The empty tag lets everybody.
func (cs *conferences) coach(ctx context.Context, tag string) error {
	if tag == "" {
		return cs.line.Whisper("")
	}
	me := cs.line.Call()
	members := cs.members(ctx, me)
	found := slices.IndexFunc(members, func(c callinfo.Call) bool { return c.Tag == tag && c.ID != me.ID })
	if found < 0 {
		return notNow("no member of the call's conference has the tag %.100q", tag)
	}
	return cs.line.Whisper(members[found].Participant)
}

// members returns the calls in the same conference as a call.
func (cs *conferences) members(ctx context.Context, of callinfo.Call) []callinfo.Call {
	if of.Room == "" {
		return nil
	}
	calls, _ := cs.config.Board.Live(ctx, callinfo.Filter{Account: of.Account, Room: of.Room})
	return calls
}
