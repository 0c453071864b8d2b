package e2e

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// words are the node's prompts, to be searched for in phones' recordings.
type words struct {
	t       *testing.T
	library *prompt.Library
	lang    string // empty: English
}

var loadPrompts = sync.OnceValues(func() (*prompt.Library, error) { return prompt.Load() })

func loadWords(t *testing.T) words {
	t.Helper()
	library, err := loadPrompts()
	must(t, err)
	return words{t: t, library: library}
}

// sound is the sound of prompts, one after the other.
func (w words) sound(ids ...prompt.ID) tone.Sound {
	w.t.Helper()
	all := tone.Sound{Rate: prompt.Narrowband}
	for _, id := range ids {
		clip := w.library.Clip(w.lang, id, prompt.Narrowband)
		if len(clip.PCM) == 0 {
			w.t.Fatalf("there is no prompt %q", id)
		}
		all = tone.Join(all, tone.Sound{Rate: clip.Rate, Samples: clip.PCM})
	}
	return all
}

// hears waits until a phone hears prompts, one after the other.
func (w words) hears(ctx context.Context, p *baresip.Phone, ids ...prompt.ID) {
	w.t.Helper()
	if err := p.HearsSaid(ctx, w.sound(ids...)); err != nil {
		w.t.Fatalf("%v: %v", ids, err)
	}
}

// hearsGreeting waits until a phone hears a mailbox's standard greeting name an extension. Its first word alone is so short that one
// late packet hides it.
func (w words) hearsGreeting(ctx context.Context, p *baresip.Phone, extension string) {
	w.t.Helper()
	w.hears(ctx, p, append([]prompt.ID{prompt.MailExtension}, w.library.Keys(extension)...)...)
}

// hearsOver waits until a phone hears a prompt while another caller speaks. That one is turned down by 12 dB, and fills the
// prompt's pauses: the prompt alone would be so little alike that a few lost packets hide it.
func (w words) hearsOver(ctx context.Context, p *baresip.Phone, caller int, id prompt.ID) {
	w.t.Helper()
	said := w.sound(id)
	if err := p.HearsSaid(ctx, tone.Mix(said, tone.Sine(said.Rate, tone.Caller(caller), -20-12, said.Duration()))); err != nil {
		w.t.Fatalf("%v: %v", id, err)
	}
}

// heard checks which prompts a phone has heard, and which not, since its first call.
func (w words) heard(p *baresip.Phone, want bool, ids ...prompt.ID) {
	w.t.Helper()
	for _, id := range ids {
		got, err := p.HasHeard(w.sound(id))
		must(w.t, err)
		if got != want {
			w.t.Errorf("%s has heard %q: %v", p.Name(), id, got)
		}
	}
}

// silent returns a phone that sends silence, so that its own audio cannot affect what it hears.
func silent(t *testing.T, name string) *baresip.Phone {
	t.Helper()
	return baresip.Start(t, baresip.Options{Name: name})
}

// closedByNode waits until the node has hung up.
func closedByNode(t *testing.T, ctx context.Context, p *baresip.Phone) {
	t.Helper()
	if why, err := p.Closed(ctx); err != nil {
		t.Errorf("the node did not hang up on %s: %q, %v", p.Name(), why, err)
	}
}

// await polls read until it reports true, and returns its value.
func await[T any](t *testing.T, ctx context.Context, what string, read func() (T, bool)) T {
	t.Helper()
	for {
		began := time.Now()
		v, ok := read()
		if ok {
			return v
		}
		select {
		case <-time.After(process.Backoff(began, 50*time.Millisecond)):
		case <-ctx.Done():
			t.Fatalf("%s: not so: %+v", what, v)
		}
	}
}

// trace is the last call from a number, once its trace is complete, and its steps.
func trace(t *testing.T, ctx context.Context, n *node.Node, from string) (call store.Call, steps []store.CallStep) {
	t.Helper()
	s := openStore(t, ctx, n)
	await(t, ctx, "the trace of the call from "+from, func() ([]store.CallStep, bool) {
		calls, _, err := s.SearchCalls(ctx, store.Scope{}, store.CallFilter{}, store.Page{})
		must(t, err)
		for _, c := range calls {
			if c.From == from {
				call = c
			}
		}
		if call.EndedAt.IsZero() {
			return nil, false
		}
		_, steps, err = s.Call(ctx, store.Scope{}, call.ID)
		must(t, err)
		return steps, hasStep(steps, "end", "ok")
	})
	return call, steps
}

// hasStep reports whether a trace has a step with an outcome.
func hasStep(steps []store.CallStep, step, outcome string) bool {
	for _, s := range steps {
		if s.Step == step && s.Outcome == outcome {
			return true
		}
	}
	return false
}

// addRoom makes a room of the demo account, with a guest and a host code.
func addRoom(t *testing.T, ctx context.Context, n *node.Node, name, guest, host string, settings ...string) {
	t.Helper()
	command(t, ctx, n, append([]string{"rooms", "add", name, "--account", "conf1234",
		"--guest-code", guest, "--host-code", host}, settings...)...)
}
