package menu

import (
	"slices"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Listen starts the menu for hearing the messages.
func (m *Menu) Listen(needsPIN bool) []Effect {
	if needsPIN {
		return m.askPIN(1)
	}
	return m.counts()
}

func (m *Menu) askPIN(try int, before ...prompt.ID) []Effect {
	again := func(cause store.ReleaseCause, why ...prompt.ID) []Effect {
		if try == maxTries {
			return m.release(cause, why...)
		}
		return m.askPIN(try+1, why...)
	}
	return m.collect(append(before, prompt.MailEnterPIN), func(pin string) []Effect {
		if pin == "" {
			return again(store.CauseNoInput)
		}
		return m.enter(state{answered: func(right bool) []Effect {
			if right {
				return m.counts()
			}
			return again(store.CauseBadCode, prompt.MailWrongPIN)
		}}, Effect{Kind: CheckPIN, PIN: pin})
	})
}

func (m *Menu) counts() []Effect {
	next := func() []Effect {
		if fresh := m.box.Messages(false); len(fresh) > 0 {
			return m.play(fresh)
		}
		return m.main()
	}
	return m.enter(state{
		played: next,
		digit: func(d byte) []Effect {
			if d == '#' || d == '9' {
				return next()
			}
			return m.mainDigit(d)
		},
	}, Effect{Kind: SayCounts})
}

func (m *Menu) main(before ...prompt.ID) []Effect { return m.askMain(1, before) }

func (m *Menu) askMain(try int, prompts []prompt.ID) []Effect {
	if len(m.box.Messages(false)) > 0 {
		prompts = append(prompts, prompt.MailKeyNew)
	}
	if len(m.box.Messages(true)) > 0 {
		prompts = append(prompts, prompt.MailKeySaved)
	}
	return m.enter(state{
		digit: m.mainDigit,
		timeout: func() []Effect {
			if try == maxTries {
				return m.release(store.CauseNoInput)
			}
			return m.askMain(try+1, nil)
		},
	}, say(append(prompts, prompt.MailKeyOptions)...))
}

func (m *Menu) mainDigit(d byte) []Effect {
	switch d {
	case '1': // "listen", whatever there is
		if fresh := m.box.Messages(false); len(fresh) > 0 {
			return m.play(fresh)
		}
		return m.play(m.box.Messages(true))
	case '2':
		return m.play(m.box.Messages(true))
	case '0':
		return m.options()
	case '*':
		return m.main()
	case '#':
		return m.release(store.CauseLeft)
	}
	return nil
}

// play plays a list of messages, without those that have been deleted since it was made.
func (m *Menu) play(list []string, before ...prompt.ID) []Effect {
	existing := slices.Concat(m.box.Messages(false), m.box.Messages(true))
	for len(list) > 0 && !slices.Contains(existing, list[0]) {
		list = list[1:]
	}
	if len(list) == 0 {
		return m.main(append(before, prompt.MailNoMore)...)
	}
	digit := func(d byte) []Effect { return m.messageDigit(list, d, true) }
	next := func() []Effect { return m.play(list[1:]) }
	offerKeys := func(bool) []Effect {
		return m.enter(state{digit: digit, timeout: next, wait: nextTimeout}, say(prompt.MailMessageKeys))
	}
	return m.enter(state{
		digit:  digit,
		played: func() []Effect { return m.enter(state{answered: offerKeys}, Effect{Kind: MarkHeard, Message: list[0]}) },
		answered: func(bool) []Effect {
			digit := func(d byte) []Effect { return m.messageDigit(list, d, false) }
			return m.enter(state{digit: digit, played: next}, say(append(before, prompt.MailUnavailable)...))
		},
	}, Effect{Kind: PlayMessage, Prompts: before, Message: list[0]})
}

// messageDigit takes a digit during the first message of a list, or after it. One that is not available stays new.
func (m *Menu) messageDigit(list []string, d byte, available bool) []Effect {
	switch {
	case d == '1':
		return m.play(list)
	case d == '7':
		return m.changeMessage(Effect{Kind: Delete, Message: list[0]}, list[1:], prompt.MailDeleted)
	case d != '9' && d != '#':
		return m.mainDigit(d)
	case !available:
		return m.play(list[1:])
	}
	return m.changeMessage(Effect{Kind: MarkHeard, Message: list[0]}, list[1:], prompt.MailSaved)
}

// changeMessage plays the rest of a list once a change has been made, because the main menu after it depends on that.
func (m *Menu) changeMessage(e Effect, rest []string, done prompt.ID) []Effect {
	return m.enter(state{answered: func(ok bool) []Effect {
		if !ok {
			done = prompt.MailNotSaved
		}
		return m.play(rest, done)
	}}, e)
}
