package contract

import (
	"bytes"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var promptTests = []test{{"customers' prompts", customerPrompts}}

// Prompts are replaced, bounded, and seen by their owner alone.
func customerPrompts(f *fixture) {
	ctx := f.Context()
	prompt := func(name, language string) store.Prompt {
		return store.Prompt{ID: store.NewPromptID(), CustomerID: f.customer.ID, Name: name, Language: language, File: "a.wav", Length: time.Minute, CreatedAt: t0}
	}
	sound := bytes.Repeat([]byte{0, 255, 7}, 300_000) // of several rows
	first, second, german := prompt("welcome", ""), prompt("welcome", ""), prompt("welcome", "de")
	f.must(f.s.PutPrompt(ctx, first, sound))
	f.must(f.s.PutPrompt(ctx, first, sound)) // a repetition
	f.must(f.s.PutPrompt(ctx, german, []byte("german")))
	got, err := f.s.PromptSound(ctx, first.ID)
	f.equal(got, err, sound)
	f.must(f.s.PutPrompt(ctx, second, []byte("other")))
	list, err := f.s.PromptsOf(ctx, f.customer.ID)
	f.equal(list, err, sorted(german, second))
	_, err = f.s.PromptSound(ctx, first.ID)
	f.is(err, store.ErrNotFound)

	stranger, _, _ := f.tenant("prompts", 0)
	list, err = f.s.ListPrompts(ctx, store.Scope{CustomerID: stranger.ID}, store.Page{})
	f.equal(list, err, []store.Prompt(nil))
	f.is(f.s.DeletePrompt(ctx, store.Scope{CustomerID: stranger.ID}, german.ID), store.ErrNotFound)
	one, err := f.s.Prompt(ctx, f.own, german.ID)
	f.equal(one, err, german)

	long := prompt("music", "")
	long.Length = store.MaxPromptLength
	f.is(f.s.PutPrompt(ctx, long, sound), store.ErrInvalid)
	f.must(f.s.DeletePrompt(ctx, f.own, german.ID))
	f.must(f.s.DeletePrompt(ctx, f.own, second.ID))
	f.must(f.s.PutPrompt(ctx, long, sound))

	room := f.createRoom(f.room("spoken", "", ""))
	name := prompt(store.PromptRoomName, "")
	f.is(f.s.PutPrompt(ctx, name, nil), store.ErrInvalid)
	f.must(f.s.DeletePrompt(ctx, f.own, long.ID))
	name.RoomID = room.ID
	f.must(f.s.PutPrompt(ctx, name, sound))
	f.must(f.s.DeleteRoom(ctx, f.own, room.ID))
	list, err = f.s.PromptsOf(ctx, f.customer.ID)
	f.equal(list, err, []store.Prompt(nil))
}

func sorted(a, b store.Prompt) []store.Prompt {
	if a.ID > b.ID {
		a, b = b, a
	}
	return []store.Prompt{a, b}
}
