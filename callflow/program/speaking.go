package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/sounds"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
)

// answerUnless answers the call, unless the caller is to hear something before that.
func (s *Session) answerUnless(early bool) error {
	if early {
		return nil
	}
	return s.line.Answer()
}

func (s *Session) say(ctx context.Context, v *verb.Say) error {
	voice := s.current().Voice
	name, _ := v.Voice.Name.(string)
	usual, _ := voice.Name.(string)
	sound, err := s.config.Sounds.Say(ctx, s.line.Call().Customer, v.Text[rand.N(len(v.Text))], cmp.Or(v.Voice.Language, voice.Language, s.line.Language()), cmp.Or(name, usual))
	list := s.playlist()
	defer list.Close()
	if err == nil {
		err = list.Add(sound)
	}
	if err != nil {
		return slip{fmt.Errorf("say: %w", err)}
	}
	if err := s.answerUnless(v.EarlyMedia); err != nil {
		return err
	}
	return s.repeat(ctx, v.Loop.Times(), sound)
}

// leastRound is how long a sound lasts at least that is played again and again.
const leastRound = 100 * time.Millisecond

// repeat plays sounds so many times, or until ctx is done.
func (s *Session) repeat(ctx context.Context, times int, sounds ...mixer.Sound) error {
	for ; times > 0 && ctx.Err() == nil; times-- {
		began := s.now()
		for _, sound := range sounds {
			if err := s.line.Play(ctx, sound); err != nil {
				return err
			}
		}
		if times > 1 {
			s.sleep(ctx, leastRound-s.now().Sub(began))
		}
	}
	return nil
}

// loop plays a sound until ctx is done.
func (s *Session) loop(ctx context.Context, sound mixer.Sound) {
	if s.repeat(ctx, 1<<30, sound) != nil {
		<-ctx.Done()
	}
}

func (s *Session) playlist() *sounds.Playlist {
	return s.config.Sounds.Playlist(s.line.Call().Customer)
}

// file gets a sound, which counts against the customer's share until the list is closed.
func (s *Session) file(ctx context.Context, list *sounds.Playlist, address string) (prompt.Recording, error) {
	u, err := s.besideProgram(address, "http")
	if err != nil {
		return prompt.Recording{}, err
	}
	sound, err := s.config.Sounds.File(ctx, s.line.Call().Customer, u)
	if err == nil {
		err = list.Add(sound)
	}
	if err != nil {
		return prompt.Recording{}, err
	}
	return sound, nil
}

func (s *Session) play(ctx context.Context, v *verb.Play) ([]verb.Verb, error) {
	began := s.now()
	err := s.playFiles(ctx, v)
	if v.ActionHook.URL == "" || ctx.Err() != nil {
		return nil, err
	}
	if err != nil {
		s.slipped(err)
		return s.conclude(ctx, v.ActionHook, object{"reason": "playFailed", "status": "fail"})
	}
	took := s.now().Sub(began)
	return s.conclude(ctx, v.ActionHook, object{"reason": "playCompleted", "playback_seconds": int(took.Seconds()), "playback_milliseconds": took.Milliseconds()})
}

func (s *Session) playFiles(ctx context.Context, v *verb.Play) error {
	list := s.playlist()
	defer list.Close()
	var sounds []mixer.Sound
	for _, address := range v.URL {
		sound, err := s.file(ctx, list, address)
		if err != nil {
			return slip{fmt.Errorf("play: %w", err)}
		}
		if len(sounds) == 0 && v.From > 0 {
			sounds = append(sounds, rest{sound, v.From.Duration()})
		} else {
			sounds = append(sounds, sound)
		}
	}
	if err := s.answerUnless(v.EarlyMedia); err != nil {
		return err
	}
	ctx, cancel := s.within(ctx, v.Longest.Duration())
	defer cancel()
	return s.repeat(ctx, v.Loop.Times(), sounds...)
}

// rest is a sound from some time on.
type rest struct {
	whole mixer.Sound
	from  time.Duration
}

func (r rest) PCM(rate int) []int16 {
	pcm := r.whole.PCM(rate)
	return pcm[min(int(r.from.Seconds()*float64(rate)), len(pcm)):]
}

// typeAhead is how long before a gather a key may have been pressed that counts for it.
const typeAhead = 2 * time.Second

func (s *Session) gather(ctx context.Context, v *verb.Gather) ([]verb.Verb, error) {
	if err := s.answerUnless(v.Say != nil && v.Say.EarlyMedia || v.Play != nil && v.Play.EarlyMedia); err != nil {
		return nil, err
	}
	since := s.now().Add(-typeAhead)
	speaking, hush := context.WithCancel(ctx)
	spoken := make(chan struct{})
	go func() {
		defer close(spoken)
		s.question(speaking, v)
	}()
	if v.Listens != nil && !*v.Listens {
		<-spoken
		since = s.now()
	}
	digits, complete := s.collect(ctx, v, since, spoken, hush)
	hush()
	<-spoken
	switch {
	case ctx.Err() != nil:
		return nil, nil
	case complete:
		return s.conclude(ctx, v.ActionHook, object{"reason": "dtmfDetected", "digits": digits})
	}
	return s.conclude(ctx, v.ActionHook, object{"reason": "timeout"})
}

// question is what a gather says.
func (s *Session) question(ctx context.Context, v *verb.Gather) {
	var err error
	if v.Say != nil {
		err = s.say(ctx, v.Say)
	}
	if v.Play != nil {
		err = cmp.Or(err, s.playFiles(ctx, v.Play))
	}
	if ctx.Err() == nil {
		s.slipped(err)
	}
}

// collect takes keys until there are enough, or the caller has had its time. That begins when the question has been spoken.
func (s *Session) collect(ctx context.Context, v *verb.Gather, since time.Time, spoken <-chan struct{}, hush func()) (digits string, complete bool) {
	began := s.now()
	var late <-chan time.Time
	for {
		select {
		case <-spoken:
			if spoken = nil; digits == "" {
				late = s.config.Clock.After(v.Timeout.Duration())
			}
		case k := <-s.keys:
			finishes := strings.Contains(v.FinishOnKey, string(k.digit))
			if k.at.Before(since) || finishes && digits == "" && k.at.Before(began) { // that was for the gather before
				continue
			}
			if v.BargeIn == nil || *v.BargeIn {
				hush()
			}
			if finishes {
				return digits, digits == "" || len(digits) >= v.MinDigits
			}
			if digits += string(k.digit); len(digits) >= v.MaxDigits {
				return digits, true
			}
			late = s.config.Clock.After(v.Between.Duration())
		case <-late:
			return digits, len(digits) >= v.MinDigits
		case <-ctx.Done():
			return "", false
		}
	}
}

// keyTime is from one key that is sent to the next; a w stands for waitTime.
const keyTime, waitTime = 250 * time.Millisecond, 500 * time.Millisecond

func (s *Session) press(ctx context.Context, keys string) error {
	if err := s.line.Answer(); err != nil {
		return err
	}
	for _, k := range []byte(strings.ToUpper(keys)) {
		if ctx.Err() != nil {
			break
		}
		if k == 'W' {
			s.sleep(ctx, waitTime)
			continue
		}
		if err := s.line.Press(k); err != nil {
			return slip{err}
		}
		s.sleep(ctx, keyTime)
	}
	return nil
}

// musicTime is how long a caller who waits hears the node's music before the hook is asked again.
const musicTime = 20 * time.Second

// wait entertains a caller until ctx is done, or the hook says leave or callback, which it returns. Where the hook plays no
// file, or fails, the caller hears the node's music.
func (s *Session) wait(ctx context.Context, hook verb.Hook, facts func() object) verb.Action {
	for ctx.Err() == nil {
		began, filled := s.now(), false
		var verbs []verb.Verb
		var err error
		if hook.URL != "" {
			verbs, err = s.ask(ctx, verbHook, hook, facts())
		}
		for steps := 0; len(verbs) > 0 && ctx.Err() == nil && steps < verb.MaxVerbs; steps++ {
			if err = verb.Only(verbs, "while a caller waits", "say", "play", "pause", "gather", "tag", "leave", "callback", "hangup"); err != nil {
				break
			}
			v := verbs[0]
			if v.Name == "leave" || v.Name == "callback" {
				return v.Does
			}
			next, failure := s.perform(ctx, v)
			if errors.Is(failure, ErrEnded) {
				<-ctx.Done()
			} else if ctx.Err() == nil {
				s.slipped(failure)
			}
			if verbs, filled = verbs[1:], filled || failure == nil && (v.Name == "play" || v.Name == "pause"); len(next) > 0 {
				verbs = next
			}
		}
		if ctx.Err() == nil {
			s.slipped(err)
		}
		if !filled {
			s.playMusic(ctx, hook.URL != "")
		}
		s.sleep(ctx, time.Second-s.now().Sub(began))
	}
	return nil
}

// playMusic plays the node's music until ctx is done. If there is a hook, that is asked again after a while, or when the caller presses a key.
func (s *Session) playMusic(ctx context.Context, asks bool) {
	if !asks {
		s.loop(ctx, s.line.Music())
		return
	}
	ctx, cancel := s.within(ctx, musicTime)
	played := make(chan struct{})
	select {
	case <-s.nudge: // by a key that a verb has taken
	default:
	}
	go func() {
		defer close(played)
		s.loop(ctx, s.line.Music())
	}()
	select {
	case <-s.nudge:
	case <-ctx.Done():
	}
	cancel()
	<-played
}
