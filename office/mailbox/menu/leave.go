package menu

import (
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Leave starts the menu for leaving a message.
func (m *Menu) Leave() []Effect {
	greeting := Effect{Kind: PlayGreeting}
	next := func() []Effect { return m.beep(m.ResumeMessage) }
	if m.box.Full() { // after the greeting, during which the user can still get in to make room
		greeting.Prompts = []prompt.ID{prompt.MailFull}
		next = func() []Effect { return m.release(store.CauseLimit) }
	}
	return m.enter(state{
		played: next,
		digit: func(d byte) []Effect {
			switch {
			case d == '#' && greeting.Prompts != nil:
				return m.release(store.CauseLimit, prompt.MailFull)
			case d == '#':
				return next()
			case d == '*' && m.box.HasPIN():
				return m.askPIN(1)
			}
			return nil
		},
	}, greeting)
}

func (m *Menu) beep(then func() []Effect) []Effect {
	return m.enter(state{played: then}, say(prompt.ToneBeep))
}

// ResumeMessage begins with the recording, for a caller who has heard the beep.
func (m *Menu) ResumeMessage() []Effect {
	return m.enter(state{digit: func(d byte) []Effect {
		if d != '#' {
			return nil
		}
		return m.change(Effect{Kind: SaveRecording}, func(result ...prompt.ID) []Effect { return m.release(store.CauseLeft, result...) })
	}}, Effect{Kind: RecordMessage})
}

// change requests a change of the mailbox, and then announces its result.
func (m *Menu) change(e Effect, then func(...prompt.ID) []Effect) []Effect {
	return m.enter(state{answered: func(ok bool) []Effect {
		switch {
		case !ok:
			return then(prompt.MailNotSaved)
		case e.Kind == RemoveGreeting:
			return then(prompt.MailDeleted)
		}
		return then(prompt.MailSaved)
	}}, e)
}
