package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

const (
	// firstAudio is how long after a step its sounds may take.
	firstAudio = time.Second
	// unanalysed is the last moment of a period, whose audio a phone may not have judged.
	unanalysed = 200 * time.Millisecond
	// overheard is how long a sound must last to count as a leak: a prompt may resemble a signature for a moment.
	overheard = 500 * time.Millisecond
)

// audio: between the steps each leg hears what the model says, and never anything else.
func (d day) audio() Verdict {
	v := Verdict{Name: Audio, Says: "Users hear the parties and the music that they should, and nothing else", Of: "sounds"}
	voices := map[int]string{}
	for _, s := range d.stories {
		for i, l := range s.Legs {
			voices[l.Voice] = fmt.Sprintf("%s of episode %d", s.party(i), s.nth)
		}
	}
	for _, s := range d.stories {
		gaps, checked := s.gaps()
		v.Checked += checked
		if late := slices.DeleteFunc(gaps, func(g userGap) bool { return g.lasted <= g.budget }); len(late) > 0 {
			g := slices.MaxFunc(late, func(a, b userGap) int { return cmp.Compare(a.lasted-a.budget, b.lasted-b.budget) })
			v.Broken = append(v.Broken, s.violation(g.step, g.span, "%s did not hear %s for %s; %s.",
				s.party(g.leg), s.soundName(g.sound), took(g.lasted), promised(g.after, g.budget)))
		}
		v.Broken = append(v.Broken, s.leaks(voices)...)
	}
	return v
}

func (s *story) soundName(sound model.Sound) string {
	switch sound {
	case model.Music:
		return "the music"
	case model.Greeting:
		return "the greeting"
	}
	return s.party(int(sound))
}

// voice is the name of a sound in Hears.
func (s *story) voice(sound model.Sound) int {
	if sound < 0 {
		return int(sound)
	}
	return s.Legs[sound].Voice
}

func (s *story) heard(leg int, sound model.Sound) spans {
	var times []span
	for _, h := range s.Legs[leg].Hears {
		if h.Who == s.voice(sound) && h.Who != 0 {
			times = append(times, span{h.From, h.To})
		}
	}
	return newSpans(times, s.budgets.Calm/4)
}

// userGap is a time in which a leg did not hear a sound.
type userGap struct {
	span
	step, leg      int
	sound          model.Sound
	after          string // the kind of fault that excuses it, if any
	lasted, budget time.Duration
}

func (s *story) gaps() (all []userGap, checked int) {
	for n := range s.done {
		period, state := s.period(n), s.states[n+1]
		period.to = period.to.Add(-unanalysed)
		for leg := range state.Legs {
			must, _ := state.Hears(leg)
			for _, sound := range must {
				legs := callOf(state, leg)
				if sound >= 0 {
					legs = []int{leg, int(sound)}
				}
				checked++
				excused := s.exposure(legs...).interrupted
				if sound >= 0 && state.Room(leg) != "" {
					excused = excused.or(s.damped(slices.Concat(s.sitesOf(s.Legs[leg]), s.sitesOf(s.Legs[sound]))))
				}
				for _, missed := range newSpans([]span{period}, 0).without(s.heard(leg, sound)).without(excused) {
					g := userGap{span: missed, step: n, leg: leg, sound: sound, lasted: missed.length() - s.stalls.within(missed)}
					var until time.Time
					until, g.after = s.excuse(missed.from, s.at)
					g.budget = later(until, period.from.Add(firstAudio)).Sub(missed.from)
					all = append(all, g)
				}
			}
		}
	}
	return all, checked
}

// leaks leaves out sounds that are nobody's, such as ringback tones.
func (s *story) leaks(voices map[int]string) (broken []Violation) {
	for leg, l := range s.Legs {
		for _, h := range l.Hears {
			if h.Who == 0 {
				continue
			}
			name := cmp.Or(voices[h.Who], "a caller of a room")
			if h.Who < 0 {
				name = s.soundName(model.Sound(h.Who))
			}
			wrong := newSpans([]span{{h.From, h.To}}, 0).without(s.mayHear(leg, h.Who))
			if i := slices.IndexFunc(wrong, func(w span) bool { return w.length() >= overheard }); i >= 0 {
				n := max(0, slices.IndexFunc(append(slices.Clone(s.Steps), history.Step{From: s.over().Add(time.Hour)}),
					func(step history.Step) bool { return step.From.After(wrong[i].from) })-1)
				leak := s.violation(n, wrong[i], "%s heard %s for %s.", s.party(leg), name, took(wrong[i].length()))
				leak.untimed = true
				broken = append(broken, leak)
				break
			}
		}
	}
	return broken
}

// mayHear returns the times in which a leg may hear a voice: from the start of the step that allows it until the end of the one that
// forbids it. The effect of a step that has failed is open, within the episode.
func (s *story) mayHear(leg, voice int) spans {
	var times []span
	end := s.over().Add(audioInFlight)
	for n, step := range s.Steps {
		state := s.states[n+1]
		if leg >= len(state.Legs) {
			continue
		}
		must, may := state.Hears(leg)
		allowed := slices.ContainsFunc(append(must, may...), func(sound model.Sound) bool {
			return int(sound) < len(s.Legs) && s.voice(sound) == voice
		})
		ownOrRecorded := voice < 0 || slices.ContainsFunc(s.Legs, func(l history.Leg) bool { return l.Voice == voice })
		switch {
		// The mailbox takes a call that fails, even while the phone that has lost its node is being answered.
		case (n == s.done || step.Verb == model.Answers) && n > 0 && voice == int(model.Greeting) && s.hindered(s.period(n-1)):
			times = append(times, span{s.Steps[n-1].From, end})
		case n == s.done && ownOrRecorded:
			times = append(times, span{step.From, end})
		case allowed && n+1 < len(s.Steps):
			until := s.Steps[n+1].To.Add(firstAudio)
			if voice == int(model.Music) { // it continues while the next step cannot reach the call's focus
				until = s.recovered(until, callOf(state, leg))
			}
			times = append(times, span{step.From, until})
		case allowed:
			times = append(times, span{step.From, end})
		}
	}
	return newSpans(times, 0)
}

// recovered is when a call must work again that may be interrupted at a time.
func (s *story) recovered(at time.Time, legs []int) time.Time {
	for _, interrupted := range s.exposure(legs...).interrupted {
		if (spans{interrupted}).has(at) {
			at = interrupted.to
		}
	}
	until, _ := s.excuse(at, s.at)
	return until
}
