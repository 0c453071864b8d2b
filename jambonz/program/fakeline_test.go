package program

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// fakeLine is a Line that writes what the session does into its node's transcript.
type fakeLine struct {
	node    *testNode
	session *Session
	name    string           // precedes its entries in the transcript; empty for the first call
	refuses map[string]error // by method; set it before the method is called

	mu     sync.Mutex
	call   callinfo.Call
	ended  bool
	seat   *Seat
	entry  Entry
	place  *queueing.Place
	wire   mixer.Wire
	speech *Recognition
	rings  map[string]Ring // by target
	notify chan int        // statuses of the transfer
	trace  []string

	saving sync.Mutex
	saved  []byte // the session's state at the last Keep
}

// do logs an entry and changes the line, unless the call has ended or the method is refused.
func (l *fakeLine) do(method, entry string, change func()) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended {
		return ErrEnded
	}
	if err := l.refuses[method]; err != nil {
		return err
	}
	if entry != "" {
		l.log(entry)
	}
	if change != nil {
		change()
	}
	return nil
}

func (l *fakeLine) log(entry string) { l.node.actions.add(l.name + strings.TrimSpace(entry)) }

func (l *fakeLine) Call() callinfo.Call {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.call
}

func (l *fakeLine) Invite() callinfo.Invite { return l.node.invite }

func (l *fakeLine) CheckRoutable() error { return l.do("Steerable", "", nil) }

func (l *fakeLine) HasEarlyMedia() bool { return true }

func (l *fakeLine) Answer() error {
	return l.do("Answer", "", func() {
		if l.call.Status != callinfo.Answered {
			l.log("answer")
			l.call.Status, l.call.SIPStatus, l.call.AnsweredAt = callinfo.Answered, 200, time.Now()
		}
	})
}

func (l *fakeLine) End(cause store.ReleaseCause, status int) {
	entry := "end " + string(cause)
	if status != 0 {
		entry += fmt.Sprint(" ", status)
	}
	if l.do("End", entry, func() { l.ended, l.call.Status, l.call.Cause = true, callinfo.Ended, cause }) == nil {
		l.stopSession(false)
	}
}

func (l *fakeLine) Decline(f Farewell) error {
	if err := l.do("Decline", f.Phrase+f.Target+listed(f.Headers), nil); err != nil {
		return err
	}
	l.End(store.CauseProgram, f.Status)
	return nil
}

func listed(headers []store.Header) (text string) {
	for _, h := range headers {
		text += fmt.Sprintf(" [%s: %s]", h.Name, h.Value)
	}
	return text
}

func (l *fakeLine) stopSession(elsewhere bool) {
	wait := l.session.End(elsewhere)
	go func() {
		defer l.node.sessions.Done()
		wait()
	}()
}

func (l *fakeLine) Refer(_ context.Context, to string, headers []store.Header) (<-chan int, func(int), error) {
	over := func(status int) { _ = l.do("", fmt.Sprint("refer ended ", status), nil) }
	return l.notify, over, l.do("Refer", "refer "+to+listed(headers), nil)
}

func (l *fakeLine) Play(ctx context.Context, sound mixer.Sound) error {
	name, length := l.node.sounds.identify(sound)
	if err := l.do("Play", "play "+name, nil); err != nil {
		return err
	}
	select {
	case <-time.After(length):
		return nil
	case <-ctx.Done():
		return l.do("", "stop "+name, nil)
	}
}

func (l *fakeLine) Hush()                           { _ = l.do("Hush", "hush", nil) }
func (l *fakeLine) Prompt(id prompt.ID) mixer.Sound { return builtIn{string(id), time.Second} }
func (l *fakeLine) Music() mixer.Sound              { return builtIn{"music", time.Minute} }
func (l *fakeLine) Language() string                { return "en" }
func (l *fakeLine) Press(key byte) error            { return l.do("Press", "send "+string(key), nil) }

func (l *fakeLine) Wire(w mixer.Wire) error {
	return l.do("Wire", "", func() {
		if (w != nil) != (l.wire != nil) {
			l.log("stream " + onOff(w != nil))
		}
		l.wire = w
	})
}

// Enter admits the call at once. A moderator starts the conference, and the second call in a bridge connects both.
func (l *fakeLine) Enter(e Entry) (*Seat, error) {
	seat := NewSeat()
	entry := fmt.Sprintf("enter %q as %s", e.Room.Name, e.Role)
	if e.Muted {
		entry += ", muted"
	}
	err := l.do("Enter", entry, func() {
		if l.refuses["admission"] != nil {
			seat.Cause = store.CauseLimit
			close(seat.Out)
			return
		}
		l.seat, l.entry = seat, e
		l.call.Room, l.call.Conference, l.call.Participant = e.Room.ID, "conference", store.ParticipantID(l.call.ID)
		close(seat.In)
		if e.Role == store.RoleModerator {
			close(seat.Open)
		}
	})
	if err == nil && e.Room.TwoParty {
		l.node.bridge(e.Room.ID, seat)
	}
	return seat, err
}

func (l *fakeLine) Seat() *Seat {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.seat
}

func (l *fakeLine) Leave() { l.leave("leave", store.CauseProgram) }

func (l *fakeLine) leave(entry string, cause store.ReleaseCause) {
	_ = l.do("Leave", "", func() {
		if l.seat != nil {
			l.log(entry)
			l.seat.Cause = cause
			close(l.seat.Out)
			l.seat, l.call.Room = nil, ""
		}
	})
}

func (l *fakeLine) Join() { _ = l.do("Join", "join the parent", nil) }

func (l *fakeLine) Open(control.Command) (room conference.Spec, in bool, err error) {
	err = l.do("Open", "", func() {
		if room, in = l.entry.Room, l.seat != nil; !in {
			room = control.RoomOf("customer", "account", "ad hoc", "west")
		}
	})
	return room, in, err
}

func (l *fakeLine) Mute(on bool) error   { return l.do("Mute", "mute "+onOff(on), nil) }
func (l *fakeLine) Hold(on bool) error   { return l.do("Hold", "hold "+onOff(on), nil) }
func (l *fakeLine) Record(on bool) error { return l.do("Record", "record "+onOff(on), nil) }

func (l *fakeLine) Whisper(to store.ParticipantID) error {
	return l.do("Aside", fmt.Sprintf("speak only to %q", to), nil)
}

func (l *fakeLine) Tag(member string) {
	_ = l.do("Tag", "", func() {
		if member != l.call.Tag {
			l.log(fmt.Sprintf("member tag %q", member))
		}
		l.call.Tag = member
	})
}

func (l *fakeLine) Ring(r Ring) (store.CallID, error) {
	to := r.To.String()
	id, err := store.CallID("to-"+to), l.do("Ring", "ring "+to+listed(r.Headers), func() { l.rings[to] = r })
	if err == nil {
		r.Responded(id, callinfo.Response{Status: 100})
	}
	return id, err
}

func (l *fakeLine) PassOn(store.Ending) {}

func (l *fakeLine) SetQueuePlace(p *queueing.Place, result string) error {
	if p == nil {
		return l.do("", "", func() {
			if l.place != nil {
				l.log("queue left " + result)
			}
			l.place = nil
		})
	}
	return l.do("Stand", fmt.Sprintf("queue %s: %s %s", p.Queue, p.Part, result), func() { l.place = new(*p) })
}

func (l *fakeLine) CallBack() error { return l.do("CallBack", "callback", nil) }

// Mail works after the end of the call too.
func (l *fakeLine) Mail(_ context.Context, to string, wav []byte) error {
	l.log(fmt.Sprintf("mail %s %.4s", to, wav))
	return l.refuses["Mail"]
}

func (l *fakeLine) Keep() {
	l.saving.Lock()
	defer l.saving.Unlock()
	state, _ := l.session.State()
	l.saved, _ = json.Marshal(state) // failover reports what cannot be decoded
}

func (l *fakeLine) Note(step, detail string) {
	_ = l.do("Note", "", func() { l.trace = append(l.trace, strings.TrimSpace(step+" "+detail)) })
}

func (l *fakeLine) ReportError(err error) { _ = l.do("Mistake", "error "+err.Error(), nil) }

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

// Actions of callers and callees.

func (l *fakeLine) hangUp() { l.End(store.CauseHangup, 0) }

func (l *fakeLine) press(digits string) {
	for _, d := range []byte(digits) {
		l.session.Press(d)
	}
}

// release ends the call's conference or bridge from the other side.
func (l *fakeLine) release() { l.leave("released", store.CauseEnded) }

func (l *fakeLine) ringOf(target string) Ring {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.rings[target]
}

func (l *fakeLine) calleeFails(target string, cause store.ReleaseCause) {
	l.ringOf(target).OnOutcome(store.CallID("to-"+target), store.Ending{Cause: cause})
}

func (l *fakeLine) calleeAnswers(target string) {
	l.calleeFails(target, "")
	close(l.Seat().Connected)
}

// speak passes the caller's audio to the stream, in frames of 20 ms.
func (l *fakeLine) speak(length time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for range length / (20 * time.Millisecond) {
		l.wire.Push(make([]int16, 160), make([]int16, 160))
	}
}

func (l *fakeLine) Alert(info string) error { return l.do("Alert", "alert "+info, nil) }

// Send gets the status 200 after a second.
func (l *fakeLine) Send(ctx context.Context, r *verb.Request) (int, error) {
	if err := l.do("Send", "send "+r.Method, nil); err != nil {
		return 0, err
	}
	select {
	case <-time.After(time.Second):
		return 200, nil
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

func (l *fakeLine) Adopt(st State) error { return l.do("Adopt", "adopt "+st.Verbs[0].Name, nil) }

func (l *fakeLine) MuteMusic(on bool) { _ = l.do("", "music "+onOff(!on), nil) }

// Overlay takes a second, unless it loops.
func (l *fakeLine) Overlay(ctx context.Context, _ mixer.Sound, loop bool, gain verb.Decibels) error {
	if err := l.do("Overlay", fmt.Sprint("overlay at ", gain), nil); err != nil {
		return err
	}
	var over <-chan time.Time
	if !loop {
		over = time.After(time.Second)
	}
	select {
	case <-over:
		return nil
	case <-ctx.Done():
		return l.do("", fmt.Sprint("stop overlay at ", gain), nil)
	}
}
