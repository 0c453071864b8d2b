package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/media/prompt"
)

// ivr plays sounds to the caller and reads its DTMF: the verbs say, play, gather and dtmf, and the treatment of waiting callers.
type ivr struct {
	*core
	client  *client
	perform performer // for the verbs of a waitHook
	keys    chan keyPress
	pressed chan struct{} // of size 1; signals a digit without consuming it
}

// answerUnless answers the call, unless early media is wanted.
func (iv *ivr) answerUnless(early bool) error {
	if early {
		return nil
	}
	return iv.line.Answer()
}

// speech synthesizes a text, which counts against the customer's quota until the list is closed.
func (iv *ivr) speech(ctx context.Context, list *sounds.Playlist, v *verb.Say) (prompt.Recording, error) {
	voice := iv.current().Voice
	name, _ := v.Voice.Name.(string)
	usual, _ := voice.Name.(string)
	sound, err := iv.config.Sounds.Say(ctx, iv.line.Call().Customer, v.Text[rand.N(len(v.Text))],
		cmp.Or(v.Voice.Language, voice.Language, iv.line.Language()), cmp.Or(name, usual))
	if err == nil {
		err = list.Add(sound)
	}
	return sound, err
}

func (iv *ivr) say(ctx context.Context, v *verb.Say) error {
	list := iv.playlist()
	defer list.Close()
	sound, err := iv.speech(ctx, list, v)
	if err != nil {
		return verbError{fmt.Errorf("say: %w", err)}
	}
	if err := iv.answerUnless(v.EarlyMedia && iv.line.HasEarlyMedia()); err != nil {
		return err
	}
	return iv.repeat(ctx, v.Loop.Times(), sound)
}

// minLoopTime is the shortest period of a loop, so that an empty sound does not spin.
const minLoopTime = 100 * time.Millisecond

// repeat plays sounds a number of times, or until ctx is done.
func (iv *ivr) repeat(ctx context.Context, times int, sounds ...mixer.Sound) error {
	for ; times > 0 && ctx.Err() == nil; times-- {
		began := iv.now()
		for _, sound := range sounds {
			if err := iv.line.Play(ctx, sound); err != nil {
				return err
			}
		}
		if times > 1 {
			iv.sleep(ctx, minLoopTime-iv.now().Sub(began))
		}
	}
	return nil
}

// loop plays a sound until ctx is done.
func (iv *ivr) loop(ctx context.Context, sound mixer.Sound) {
	if iv.repeat(ctx, 1<<30, sound) != nil {
		<-ctx.Done()
	}
}

func (iv *ivr) playlist() *sounds.Playlist {
	return iv.config.Sounds.Playlist(iv.line.Call().Customer)
}

// file fetches a sound, which counts against the customer's quota until the list is closed.
func (iv *ivr) file(ctx context.Context, list *sounds.Playlist, address string) (prompt.Recording, error) {
	u, err := iv.client.mediaURL(address, "http")
	if err != nil {
		return prompt.Recording{}, err
	}
	sound, err := iv.config.Sounds.File(ctx, iv.line.Call().Customer, u)
	if err == nil {
		err = list.Add(sound)
	}
	if err != nil {
		return prompt.Recording{}, err
	}
	return sound, nil
}

func (iv *ivr) play(ctx context.Context, v *verb.Play) ([]verb.Verb, error) {
	began := iv.now()
	reached, err := iv.playFiles(ctx, v)
	if v.ActionHook.URL == "" || ctx.Err() != nil {
		return nil, err
	}
	if err != nil {
		iv.client.reportIfFailed(err)
		return iv.client.actionHook(ctx, v.ActionHook, object{"reason": "playFailed", "status": "fail"})
	}
	took := iv.now().Sub(began)
	return iv.client.actionHook(ctx, v.ActionHook, object{
		"reason": "playCompleted", "playback_seconds": int(took.Seconds()), "playback_milliseconds": took.Milliseconds(),
		"playback_last_offset_pos": strconv.Itoa(int(reached)),
	})
}

// playFiles returns how far the first file has been played.
func (iv *ivr) playFiles(ctx context.Context, v *verb.Play) (reached verb.Offset, _ error) {
	list := iv.playlist()
	defer list.Close()
	var sounds []mixer.Sound
	var first prompt.Recording
	for _, address := range v.URL {
		sound, err := iv.file(ctx, list, address)
		if err != nil {
			return 0, verbError{fmt.Errorf("play: %w", err)}
		}
		if sounds = append(sounds, sound); len(sounds) == 1 {
			first = sound
		}
	}
	from := v.From.In(first.FileRate)
	if from > 0 {
		sounds[0] = rest{first, from}
	}
	if err := iv.answerUnless(v.EarlyMedia && iv.line.HasEarlyMedia()); err != nil {
		return 0, err
	}
	ctx, cancel := iv.withTimeout(ctx, v.Longest.Duration())
	defer cancel()
	began := iv.now()
	err := iv.repeat(ctx, v.Loop.Times(), sounds...)
	position := time.Duration(len(first.PCM(prompt.Wideband))) * time.Second / prompt.Wideband
	if ctx.Err() != nil {
		position = min(position, from+iv.now().Sub(began))
	}
	return verb.OffsetOf(position, first.FileRate), err
}

// rest is a sound from an offset on.
type rest struct {
	whole mixer.Sound
	from  time.Duration
}

func (r rest) PCM(rate int) []int16 {
	pcm := r.whole.PCM(rate)
	return pcm[min(int(r.from.Seconds()*float64(rate)), len(pcm)):]
}

// waitHookInterval is how long a waiting caller hears the node's music before the waitHook is called again.
const waitHookInterval = 20 * time.Second

// whileWaiting performs the verbs of a waitHook until ctx is done, or until the hook returns leave or callback, which it returns. If
// the hook plays no file, or fails, the caller hears the node's music.
func (iv *ivr) whileWaiting(ctx context.Context, hook verb.Hook, facts func() object) verb.Action {
	for ctx.Err() == nil {
		began, filled := iv.now(), false
		var verbs []verb.Verb
		var err error
		if hook.URL != "" {
			verbs, err = iv.client.request(ctx, verbHook, hook, facts())
		}
		for steps := 0; len(verbs) > 0 && ctx.Err() == nil && steps < verb.MaxVerbs; steps++ {
			if err = verb.Only(verbs, "while a caller waits", "say", "play", "pause", "gather", "tag", "leave", "callback", "hangup"); err != nil {
				break
			}
			v := verbs[0]
			if v.Name == "leave" || v.Name == "callback" {
				return v.Does
			}
			next, failure := iv.perform(ctx, v)
			if errors.Is(failure, ErrEnded) {
				<-ctx.Done()
			} else if ctx.Err() == nil {
				iv.client.reportIfFailed(failure)
			}
			verbs, filled = verbs[1:], filled || failure == nil && (v.Name == "play" || v.Name == "pause")
			if len(next) > 0 {
				verbs = next
			}
		}
		if ctx.Err() == nil {
			iv.client.reportIfFailed(err)
		}
		if !filled {
			iv.playMusic(ctx, hook.URL != "")
		}
		iv.sleep(ctx, time.Second-iv.now().Sub(began))
	}
	return nil
}

// playMusic plays the node's music until ctx is done. With a hook, it returns after waitHookInterval or a DTMF digit.
func (iv *ivr) playMusic(ctx context.Context, asks bool) {
	if !asks {
		iv.loop(ctx, iv.line.Music())
		return
	}
	ctx, cancel := iv.withTimeout(ctx, waitHookInterval)
	select {
	case <-iv.pressed: // by a key that a verb has taken
	default:
	}
	var playing sync.WaitGroup
	playing.Go(func() { iv.loop(ctx, iv.line.Music()) })
	select {
	case <-iv.pressed:
	case <-ctx.Done():
	}
	cancel()
	playing.Wait()
}
