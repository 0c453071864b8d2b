package callflow

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/dialogue"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/program"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// What a program does with its caller's telephone. The methods are those of program.Line, which says what they are for.

var _ program.Line = (*driver)(nil)

// silence is the conversation of a call whose program has its keys.
var silence = dialogue.Silent{}

func notNow(why string) error { return fmt.Errorf("%w: %s", control.ErrNotNow, why) }

var errRelayed = notNow("another node mixes it, for this one is an edge")

func (d *driver) Call() control.Call { return *d.c.live.Load() }

func (d *driver) Steerable() error {
	return d.c.inTurn(func() error {
		if d.c.room.Kept() || d.c.stay == nil {
			return notNow("it is a call to a room; command its conference or its participant")
		}
		return nil
	})
}

func (d *driver) Answer() error {
	return d.c.inTurn(func() error {
		if !d.c.answerAndPay() {
			return program.ErrEnded
		}
		return nil
	})
}

func (d *driver) End(cause store.ReleaseCause, status int) {
	d.c.leg.Do(func() {
		if d.c.phase >= leaving {
			return
		}
		if d.status = status; cause == store.CauseProgram {
			d.c.leave(cause)
			return
		}
		d.hush()
		d.c.leave(cause, prompt.ServiceError)
	})
}

func (d *driver) Play(ctx context.Context, sound mixer.Sound) error {
	over := make(chan struct{})
	err := d.c.inTurn(func() error {
		if d.c.relay != nil {
			return errRelayed
		}
		d.lastTag++
		d.plays[d.lastTag] = over
		d.c.leg.Play(d.lastTag, sound)
		return nil
	})
	if err != nil {
		return err
	}
	select {
	case <-over:
	case <-ctx.Done():
		return d.c.inTurn(func() error {
			if !isClosed(over) {
				d.hush()
			}
			return nil
		})
	}
	return nil
}

// played: the caller has heard a sound.
func (d *driver) played(tag int) {
	if over := d.plays[tag]; over != nil {
		delete(d.plays, tag)
		close(over)
	}
}

func (d *driver) Hush() {
	_ = d.c.inTurn(func() error { d.hush(); return nil }) // a call that has ended is silent
}

// hush ends all sounds that the program waits for.
func (d *driver) hush() {
	if len(d.plays) > 0 {
		d.c.leg.Silence()
	}
	for tag := range d.plays {
		d.played(tag)
	}
}

// sound is one of the call's prompts; silence if the call has ended.
func (d *driver) sound(of func(*prompt.Library, string) prompt.Recording) (r prompt.Recording) {
	found := make(chan prompt.Recording, 1)
	if d.c.inTurn(func() error { found <- of(d.c.prompts(), d.c.language()); return nil }) == nil {
		r = <-found
	}
	return r
}

func (d *driver) Prompt(id prompt.ID) mixer.Sound {
	return d.sound(func(l *prompt.Library, language string) prompt.Recording { return l.Recording(language, id) })
}

func (d *driver) Music() mixer.Sound {
	return d.sound(func(l *prompt.Library, _ string) prompt.Recording { return l.MusicRecording() })
}

// Language is that of the number, which no program's call changes.
func (d *driver) Language() string { return d.c.number.Language }

func (d *driver) Press(key byte) error {
	return d.c.inTurn(func() error {
		if d.c.relay != nil {
			return errRelayed
		}
		conference.PressAt(d.c.leg.Port(), key)
		return nil
	})
}

func (d *driver) Wire(w mixer.Wire) error {
	return d.c.inTurn(func() error {
		if d.c.relay != nil && w != nil {
			return errRelayed
		}
		if w != nil && !fault.Planted(fault.EarlyMediaFree) && !d.c.answerAndPay() {
			return program.ErrEnded
		}
		d.c.leg.Port().SetWire(w)
		return nil
	})
}

func (d *driver) Mail(ctx context.Context, to string, wav []byte) error {
	if d.c.engine.config.VoiceMail == nil {
		return errors.New("this node sends no mail")
	}
	return d.c.engine.config.VoiceMail(ctx, d.Call(), to, wav)
}

func (d *driver) Keep() {
	d.c.leg.Do(func() {
		if d.c.phase < leaving {
			d.c.keep()
		}
	})
}

func (d *driver) Note(step, detail string) { d.c.leg.Do(func() { d.note(step, ok, detail) }) }

func (d *driver) Mistake(err error) {
	count := d.mistakes.Add(1)
	if count > maxMistakes {
		return
	}
	live, text := d.c.live.Load(), fmt.Sprintf("%.500s", err)
	if count == maxMistakes {
		text += fmt.Sprintf(" (error %d of this call; further ones are not reported)", maxMistakes)
	}
	d.c.engine.config.Events.Emit(store.EventApplicationError, aboutCall(live), events.Mistake{CallID: live.ID, ApplicationID: live.Application, Error: text})
	d.c.leg.Do(func() {
		d.c.step("program", failed, strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", ""), ""))
		d.c.log().Info("application error", "application", live.Application, "error", text)
		d.c.flush()
	})
}
