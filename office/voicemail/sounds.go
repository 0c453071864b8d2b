package voicemail

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
)

const (
	// loadTimeout bounds the wait for audio from another node, during which the call takes no digits.
	loadTimeout = 8 * time.Second
	// maxDigits is the length of the longest number that is read out.
	maxDigits = 20
	// pause separates sentences. At the start of a call it lets the phone open its audio.
	pause = mixer.Pause(call.PromptGap)
)

// player plays the sounds of a mailbox. Each replaces the one before.
type player struct {
	call  *call.Call
	boxes *mailbox.Mailboxes
	visit *Visit
	tag   int // of the current sounds; 0 if there are none

	// loaded is the last audio, so that repeating it costs nothing.
	loaded      clips.Ref
	loadedSound mixer.Sound
}

func (p *player) stop() {
	p.call.Audio.Stop()
	p.tag = 0
}

// queue adds prompts and a pause.
func (p *player) queue(prompts ...prompt.ID) {
	p.call.Audio.Play(call.NoTag, append(p.call.Audio.Prompts(prompts...), pause)...)
}

// finish adds the last sounds, whose end the menu waits for.
func (p *player) finish(sounds ...mixer.Sound) {
	p.tag = p.call.Audio.NewTag()
	p.call.Audio.Play(p.tag, sounds...)
}

func (p *player) say(prompts []prompt.ID) {
	p.stop()
	p.finish(p.call.Audio.Prompts(prompts...)...)
}

func (p *player) sayCounts() {
	audio := &p.call.Audio
	fresh, heard := p.boxes.Counts(p.visit.Box)
	p.stop()
	p.queue()
	p.queue(audio.Library().Mailbox(audio.Language(), fresh, heard)...)
	p.finish(pause)
}

// playGreeting plays the default if the user's own is not available.
func (p *player) playGreeting(after []prompt.ID) {
	audio := &p.call.Audio
	p.stop()
	p.queue()
	if ref, found := p.boxes.Greeting(p.visit.Box); found {
		if own, err := p.load(ref); trace(p.call, "play the greeting", err) {
			p.finish(append([]mixer.Sound{own, pause}, audio.Prompts(after...)...)...)
			return
		}
	}
	who := []prompt.ID{prompt.MailPerson}
	if p.visit.Extension != "" {
		who = append([]prompt.ID{prompt.MailExtension}, audio.Library().Keys(p.visit.Extension)...)
	}
	if after == nil {
		after = []prompt.ID{prompt.MailInvite}
	}
	p.queue(append(who, prompt.MailAbsent)...)
	p.finish(append(audio.Prompts(after...), pause)...)
}

// playMessage announces the caller and the age while the audio is loaded.
func (p *player) playMessage(id string, before []prompt.ID) error {
	m, err := p.boxes.Message(p.visit.Box, id)
	if err != nil {
		return err
	}
	audio := &p.call.Audio
	age := audio.Library().Received(audio.Language(), p.call.Now().Sub(m.At))
	p.stop()
	p.queue(slices.Concat(before, []prompt.ID{prompt.MailFrom}, p.number(m.From), age)...)
	sound, err := p.load(m.Audio)
	if err == nil {
		p.finish(sound, pause)
	}
	return err
}

// number reads a caller's extension or number.
func (p *player) number(c mailbox.Caller) []prompt.ID {
	library := p.call.Audio.Library()
	switch digits := strings.TrimPrefix(c.Number, "+"); {
	case c.Extension != "":
		return library.Keys(c.Extension)
	case digits == "" || len(digits) > maxDigits || strings.Trim(digits, "0123456789") != "":
		return []prompt.ID{prompt.MailUnknown}
	}
	return library.Keys(c.Number)
}

func (p *player) load(ref clips.Ref) (mixer.Sound, error) {
	if ref != p.loaded {
		ctx, cancel := context.WithTimeout(context.Background(), loadTimeout)
		defer cancel()
		pcm, err := p.boxes.Audio(ctx, ref)
		if err != nil {
			return nil, err
		}
		p.loaded, p.loadedSound = ref, prompt.NewRecording(pcm, clips.Rate)
	}
	return p.loadedSound, nil
}
