package call

import (
	"cmp"
	"context"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// NoTag is for sounds whose end nobody waits for.
const NoTag = 1

const farewellTag = NoTag + 1

// Audio plays sounds to the caller alone, and records the caller.
type Audio struct {
	awaitsAnswer bool // the INVITE had no offer, so there is no early media
	call         *Call
	tags         int
}

// NewTag returns a tag that no other sound of the call has.
func (a *Audio) NewTag() int {
	a.tags++
	return farewellTag + a.tags
}

// Play queues sounds. Played follows with the tag.
func (a *Audio) Play(tag int, sounds ...mixer.Sound) { a.call.Leg.Play(tag, sounds...) }

// Say queues prompts in the call's language. Played follows with the tag.
func (a *Audio) Say(tag int, ids ...prompt.ID) { a.Play(tag, a.Prompts(ids...)...) }

// Stop discards the queued sounds.
func (a *Audio) Stop() { a.call.Leg.Silence() }

// Record records the caller until StopRecording or the limit. Recorded follows.
func (a *Audio) Record(limit time.Duration) { a.call.Leg.Capture(limit) }

// StopRecording ends Record.
func (a *Audio) StopRecording() { a.call.Leg.StopCapture() }

// Tap streams the caller's audio to a wire. nil ends that.
func (a *Audio) Tap(w mixer.Wire) { a.call.Leg.Port().SetWire(w) }

// Prompts returns the recordings of prompts in the call's language.
func (a *Audio) Prompts(ids ...prompt.ID) (sounds []mixer.Sound) {
	library, language := a.Library(), a.Language()
	for _, id := range ids {
		sounds = append(sounds, library.Recording(language, id))
	}
	return sounds
}

// Library returns the prompts of the access number and of the paying customer or, until that is known, the number's owner.
func (a *Audio) Library() *prompt.Library {
	c := a.call
	return c.Node.Prompts.For(c.Target.Number, string(cmp.Or(c.Payer.Customer, c.Target.CustomerID)))
}

// Language returns the language that the caller has chosen, or else the payer's, or else the access number's.
func (a *Audio) Language() string {
	return cmp.Or(a.call.Target.Chosen, a.call.Payer.Language, a.call.Target.Language)
}

// Fetch loads a customer's own prompts. If that fails, the caller hears the system's.
func (a *Audio) Fetch(customer store.CustomerID, needed ...prompt.ID) {
	ctx, cancel := a.call.Node.StoreContext(context.Background())
	defer cancel()
	if err := a.call.Node.Prompts.Fetch(ctx, string(customer), needed...); err != nil {
		a.call.Log().Warn("loading the customer's prompts failed", "error", err)
	}
}

// Heard reports whether the caller hears what is played. One whose INVITE has no offer does only after the answer.
func (a *Audio) Heard() bool { return !a.awaitsAnswer || a.call.Answered() }
