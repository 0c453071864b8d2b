package menu

import "github.com/conclave-voice/conclave/media/prompt"

func (m *Menu) options(before ...prompt.ID) []Effect {
	return m.enter(state{
		timeout: func() []Effect { return m.main() },
		digit: func(d byte) []Effect {
			switch d {
			case '1':
				return m.askGreeting()
			case '2':
				return m.change(Effect{Kind: RemoveGreeting}, m.options)
			case '3':
				return m.askNewPIN()
			case '*', '#':
				return m.main()
			}
			return nil
		},
	}, say(append(before, prompt.MailOptions)...))
}

func (m *Menu) askGreeting() []Effect {
	beep := func() []Effect { return m.beep(m.recordGreeting) }
	return m.enter(state{
		played: beep,
		digit: func(d byte) []Effect {
			if d == '*' {
				return m.options()
			}
			return beep()
		},
	}, say(prompt.MailRecord))
}

func (m *Menu) recordGreeting() []Effect {
	return m.enter(state{digit: func(d byte) []Effect {
		switch d {
		case '*':
			return append([]Effect{{Kind: DropRecording}}, m.options(prompt.MailNotSaved)...)
		case '#':
			return m.enter(state{answered: m.reviewGreeting}, Effect{Kind: SaveRecording})
		}
		return nil
	}}, Effect{Kind: RecordGreeting})
}

// reviewGreeting plays a new greeting to its user.
func (m *Menu) reviewGreeting(saved bool) []Effect {
	if !saved {
		return m.options(prompt.MailNotSaved)
	}
	back := func() []Effect { return m.options() }
	return m.enter(state{played: back, digit: func(byte) []Effect { return back() }},
		Effect{Kind: PlayGreeting, Prompts: []prompt.ID{prompt.MailSaved}})
}

func (m *Menu) askNewPIN() []Effect {
	return m.collect([]prompt.ID{prompt.MailNewPIN}, func(pin string) []Effect {
		if len(pin) < MinPIN || len(pin) > MaxPIN {
			return m.options(prompt.MailWrongPIN, prompt.MailNotSaved)
		}
		return m.collect([]prompt.ID{prompt.MailRepeatPIN}, func(again string) []Effect {
			if again != pin {
				return m.options(prompt.MailWrongPIN, prompt.MailNotSaved)
			}
			return m.change(Effect{Kind: SetPIN, PIN: pin}, m.options)
		})
	})
}
