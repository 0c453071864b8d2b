package jambonz

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// controlledCall is the interpreter's view of a call. Its methods run on the interpreter's goroutines, and are documented at interp.Line.
type controlledCall struct{ *controller }

var _ interp.Line = controlledCall{}

var errRelayed = notNow("its node is an edge, which relays the audio of a room")

func (l controlledCall) inTurn(f func() error) error { return inTurn(l.call, f) }

// ifActive is inTurn for work that an ended call does not need.
func (l controlledCall) ifActive(f func()) { _ = l.call.InTurn(func() error { f(); return nil }) }

// ifAudible is inTurn for work on the caller's audio.
func (l controlledCall) ifAudible(f func() error) error {
	return l.inTurn(func() error {
		if !l.member.MakeAudible() {
			return errRelayed
		}
		return f()
	})
}

func (l controlledCall) Call() callinfo.Call { return *l.call.Live() }

// Invite is set before the call begins.
func (l controlledCall) Invite() callinfo.Invite {
	return *cmp.Or(l.call.Party.Invite, &callinfo.Invite{})
}

// Language does not change during a controlled call.
func (l controlledCall) Language() string { return l.call.Target.Language }

func (l controlledCall) CheckRoutable() error {
	return l.inTurn(func() error {
		if !l.member.Policy().CallCommands || l.call.Charge.Stay == nil {
			return notNow("it is a call to a room; command its conference or its participant")
		}
		return nil
	})
}

func (l controlledCall) Answer() error { return l.inTurn(l.answer) }

func (l controlledCall) HasEarlyMedia() (heard bool) {
	return l.inTurn(func() error { heard = l.call.Audio.Heard(); return nil }) == nil && heard
}

func (l controlledCall) answer() error {
	if !l.call.Answer() {
		return interp.ErrEnded
	}
	return nil
}

func (l controlledCall) End(cause store.ReleaseCause, status int) {
	c := l.call
	c.Do(func() {
		if !c.Active() {
			return
		}
		c.RejectStatus = status
		if cause == store.CauseProgram {
			c.Release(cause)
			return
		}
		l.hush()
		c.Release(cause, prompt.ServiceError)
	})
}

func (l controlledCall) Decline(f interp.Farewell) error {
	c := l.call
	release := func(headers []store.Header) {
		c.SetFarewell(f.Phrase, headers)
		c.RejectStatus = f.Status
		c.Release(store.CauseProgram)
	}
	var referral *transfer.Referral
	err := l.inTurn(func() error {
		if f.Target != "" && !c.Answered() {
			referral = l.app.config.Transfers.NewReferral(c, l.program)
		} else {
			release(f.Headers)
		}
		return nil
	})
	if referral == nil {
		return err
	}
	return referral.Redirect(f.Target, func(contact store.Header) error {
		return l.inTurn(func() error {
			if c.Answered() {
				return notNow("the call has been answered meanwhile")
			}
			release(append([]store.Header{contact}, f.Headers...))
			return nil
		})
	})
}

func (l controlledCall) PassOn(e store.Ending) { l.ifActive(func() { l.call.PassOn(e) }) }

func (l controlledCall) Refer(ctx context.Context, to string, headers []store.Header) (statuses <-chan int, over func(status int), err error) {
	var r *transfer.Referral
	if err := l.inTurn(func() error { r = l.app.config.Transfers.NewReferral(l.call, l.program); return nil }); err != nil {
		return nil, nil, err
	}
	return r.Send(ctx, to, headers)
}

func (l controlledCall) Play(ctx context.Context, sound mixer.Sound) error {
	over := make(chan struct{})
	err := l.ifAudible(func() error {
		tag := l.call.Audio.NewTag()
		l.playing[tag] = over
		l.call.Audio.Play(tag, sound)
		return nil
	})
	if err != nil {
		return err
	}
	select {
	case <-over:
		return nil
	case <-ctx.Done():
	}
	return l.inTurn(func() error {
		if !pacing.IsClosed(over) {
			l.hush()
		}
		return nil
	})
}

func (l controlledCall) Hush() { l.ifActive(l.hush) }

func (l controlledCall) Prompt(id prompt.ID) mixer.Sound {
	return l.recordingOf(func(a *call.Audio) prompt.Recording { return a.Library().Recording(a.Language(), id) })
}

func (l controlledCall) Music() mixer.Sound {
	return l.recordingOf(func(a *call.Audio) prompt.Recording { return conference.MusicOf(l.member.Room(), a.Library()) })
}

// recordingOf returns silence if the call has ended.
func (l controlledCall) recordingOf(pick func(*call.Audio) prompt.Recording) (r prompt.Recording) {
	found := make(chan prompt.Recording, 1)
	if l.inTurn(func() error { found <- pick(&l.call.Audio); return nil }) == nil {
		r = <-found
	}
	return r
}

func (l controlledCall) Press(digit byte) error {
	return l.ifAudible(func() error { l.member.SendDTMF(digit); return nil })
}

func (l controlledCall) Wire(w mixer.Wire) error {
	if w == nil {
		return l.inTurn(func() error { l.member.Tap(nil); l.call.Publish(); return nil })
	}
	return l.ifAudible(func() error {
		if !fault.Planted(fault.EarlyMediaFree) { // the caller's audio is not free
			if err := l.answer(); err != nil {
				return err
			}
		}
		l.member.Tap(w)
		l.call.Publish()
		return nil
	})
}

func (l controlledCall) Mail(ctx context.Context, to string, wav []byte) error {
	if l.app.config.VoiceMail == nil {
		return errors.New("this node is not configured to send e-mail")
	}
	return l.app.config.VoiceMail(ctx, l.Call(), to, wav)
}

func (l controlledCall) Keep() {
	l.call.Do(func() {
		if l.call.Active() {
			l.call.Failover.Save()
		}
	})
}

func (l controlledCall) Note(step, detail string) { l.call.Do(func() { l.note(step, detail) }) }

func (l controlledCall) ReportError(err error) {
	count := l.errors.Add(1)
	if count > maxErrors {
		return
	}
	c, live, text := l.call, l.call.Live(), fmt.Sprintf("%.500s", err)
	if count == maxErrors {
		text += fmt.Sprintf(" (error %d of this call; further ones are not reported)", maxErrors)
	}
	data := events.Mistake{CallID: live.ID, ApplicationID: live.Application, Error: text}
	c.Node.Tracing.Events.Emit(store.EventApplicationError, call.About(live), data)
	c.Do(func() {
		c.Step("program", call.Failed, strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", ""), ""))
		c.Log().Info("application error", "application", live.Application, "error", text)
		c.Flush()
	})
}
