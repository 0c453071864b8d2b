package voicemail

import (
	"errors"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/mailbox/menu"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"

	"github.com/conclave-voice/conclave/internal/fault"
)

// step names the application's entries in a call's trace.
const step = "voice-mail"

// session is the call.App of a call to a mailbox, and the menu.Mailbox of its menu.
type session struct {
	call.NopPart
	call     *call.Call
	boxes    *mailbox.Mailboxes
	guard    *screening.Guard
	visit    Visit
	menu     *menu.Menu
	player   player
	recorder recorder
}

func (a *Application) newSession(c *call.Call, v Visit) *session {
	s := &session{call: c, boxes: a.Mailboxes, guard: a.Guard, visit: v}
	s.menu = menu.New(s)
	s.player = player{call: c, boxes: a.Mailboxes, visit: &s.visit}
	s.recorder = recorder{call: c, boxes: a.Mailboxes, visit: &s.visit}
	return s
}

func (s *session) Save() any { return Saved{&s.visit} }

func (s *session) Due() time.Time { return s.menu.Deadline() }

func (s *session) Start() {
	s.call.Audio.Fetch(s.visit.Customer)
	switch {
	case s.visit.Caller == nil || s.visit.Open:
		s.confide()
		s.do(s.menu.Listen(!s.visit.Open))
	case s.recorder.delivered():
		s.call.Release(store.CauseLeft, prompt.MailSaved, prompt.Goodbye)
	case s.recorder.hasDraft():
		s.do(s.menu.ResumeMessage())
	default:
		s.do(s.menu.Leave())
	}
}

func (s *session) Handle(e call.Event) bool {
	if _, closing := e.(call.Closing); closing {
		s.recorder.close()
	}
	if !s.call.Active() {
		return false
	}
	switch e := e.(type) {
	case call.DTMF:
		s.do(s.menu.Digit(s.call.Now(), e.Digit))
	case call.Played:
		if e.Tag == s.player.tag {
			s.do(s.menu.Played(s.call.Now()))
		}
	case call.Tick:
		if s.recorder.over() {
			s.do(s.menu.RecordingOver(e.Now))
		}
		s.do(s.menu.Tick(e.Now))
	case call.Releasing: // the caller is not to be recorded while hearing why
		s.call.Audio.Tap(nil)
		s.player.stop()
	}
	return false
}

func (s *session) do(effects []menu.Effect) {
	box := s.visit.Box
	for _, e := range effects {
		switch e.Kind {
		case menu.Stop:
			s.player.stop()
		case menu.Say:
			if slices.Contains(e.Prompts, prompt.MailEnterPIN) {
				s.confide()
			}
			s.player.say(e.Prompts)
		case menu.SayCounts:
			s.player.sayCounts()
		case menu.PlayGreeting:
			s.player.playGreeting(e.Prompts)
		case menu.PlayMessage:
			if err := s.player.playMessage(e.Message, e.Prompts); err != nil {
				s.answer("play message "+e.Message, err)
			}
		case menu.RecordMessage:
			s.recorder.recordMessage()
		case menu.RecordGreeting:
			s.recorder.recordGreeting()
		case menu.DropRecording:
			s.recorder.dropGreeting()
		case menu.SaveRecording:
			s.do(s.menu.Answer(s.recorder.save()))
		case menu.RemoveGreeting:
			s.answer("remove the greeting", s.boxes.RemoveGreeting(box))
		case menu.CheckPIN:
			s.do(s.menu.Answer(s.checkPIN(e.PIN)))
		case menu.SetPIN:
			s.answer("set the PIN", s.setPIN(e.PIN))
		case menu.MarkHeard:
			s.answer("mark message "+e.Message+" as heard", s.boxes.SetHeard(box, e.Message, true))
		case menu.Delete:
			s.answer("delete message "+e.Message, s.boxes.Delete(box, e.Message))
		case menu.Release:
			s.call.Release(e.Cause, e.Prompts...)
		}
	}
}

// confide keeps the rest of the call from the streams and recordings of the account that has passed it on.
func (s *session) confide() {
	if !fault.Planted(fault.MailboxOverheard) {
		hairpin.Declare(s.call, roster.UseConfidential)
	}
}

func (s *session) answer(action string, err error) { s.do(s.menu.Answer(trace(s.call, action, err))) }

// trace notes the result of an action, and reports whether it has succeeded.
func trace(c *call.Call, action string, err error) (ok bool) {
	switch {
	case err == nil:
		c.Step(step, call.OK, action)
	case errors.Is(err, mailbox.ErrNoSpeech), errors.Is(err, mailbox.ErrFull), errors.Is(err, store.ErrNotFound), errors.Is(err, errNotOwner):
		c.Step(step, call.Refused, action+": "+err.Error())
	default:
		c.Step(step, call.Failed, action)
		c.Log().Warn("voice mail failed", "action", action, "error", err)
	}
	return err == nil
}

var errNotOwner = errors.New("only the mailbox's own user may give it a PIN")

// setPIN keeps a listener from locking the owner out, and from making itself a key that outlasts the sharing.
func (s *session) setPIN(pin string) error {
	if !s.HasPIN() && s.call.Party.User != s.visit.User {
		return errNotOwner
	}
	return s.boxes.SetPIN(s.visit.Box, pin)
}

// checkPIN opens the mailbox for the right PIN. During a lockout every PIN is wrong.
func (s *session) checkPIN(pin string) bool {
	c, v := s.call, &s.visit
	ruling := s.guard.Judge(v.Guesser, !s.guard.Locked(v.Guesser) && s.boxes.IsPIN(v.Box, pin))
	ruling.Log(c.Log(), "PINs", "mailbox", v.User)
	switch {
	case ruling.Ignored:
		c.Step("pin", call.Refused, "too many wrong PINs")
	case !ruling.Accepted:
		c.Step("pin", "wrong", "")
	default:
		c.Step("pin", call.OK, "")
		v.Open = true
		c.Failover.Save()
	}
	return ruling.Accepted
}

func (s *session) Messages(heard bool) (ids []string) {
	for _, m := range s.boxes.Messages(s.visit.Box) {
		if m.Heard == heard {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

func (s *session) HasPIN() bool { return s.boxes.HasPIN(s.visit.Box) }

func (s *session) Full() bool {
	err := s.boxes.CheckRoom(s.visit.Box)
	return err != nil && !trace(s.call, "take a message", err)
}
