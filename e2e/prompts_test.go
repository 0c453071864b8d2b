package e2e

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/prompt/pack"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Callers of an access number hear the operator's prompts for it.
func TestPromptsOfTheOperator(t *testing.T) {
	t.Parallel()
	ctx := within(t, 90*time.Second)
	dir := t.TempDir()
	folder := filepath.Join(dir, "numbers", number, "en")
	must(t, os.MkdirAll(folder, 0o755))
	must(t, tone.Sine(8000, tone.Caller(5), -12, 4*time.Second).WriteWAV(filepath.Join(folder, "enter-code.wav")))
	n := node.Start(t, node.Options{Flags: []string{"--prompts", dir}})
	must(t, n.WaitReady(ctx))
	p := phone(t, 0, baresip.Options{})
	must(t, p.Call(ctx, number, n.SIP()))
	must(t, p.Hears(ctx, tone.Caller(5), time.Second))
	must(t, p.SendDigits(ctx, guestCode))
	joined(t, ctx, n, 1)
	must(t, p.HearsNone(ctx, time.Second, tone.Caller(5)))
}

// A caller chooses German, and hears its private prompts in German, also in the conference. Room-wide prompts and another caller's use the
// room's language.
func TestCallersChooseTheirLanguage(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	tools.Need(t, tools.Espeak)
	dir := t.TempDir()
	_, err := pack.Build(t.Context(), dir, "de", pack.Voice{}, false, func(int, int) {}) // two minutes on a busy machine
	must(t, err)
	ctx := within(t, 150*time.Second)
	n := node.Start(t, node.Options{Flags: []string{"--prompts", dir}})
	must(t, n.WaitReady(ctx))
	const offering = "4989123456"
	command(t, ctx, n, "numbers", "add", offering, "--code-space", number, "--languages", "en,de")
	library, err := prompt.Load(os.DirFS(dir))
	must(t, err)
	english, german := words{t: t, library: library}, words{t: t, library: library, lang: "de"}

	hans, jane := silent(t, "hans"), silent(t, "jane")
	must(t, hans.Call(ctx, offering, n.SIP()))
	english.hears(ctx, hans, prompt.ChooseLanguage, prompt.Number1)
	german.hears(ctx, hans, prompt.ChooseLanguage, prompt.Number2)
	must(t, hans.SendDigits(ctx, "2"))
	german.hears(ctx, hans, prompt.Welcome, prompt.EnterCode)
	must(t, hans.SendDigits(ctx, guestCode))
	german.hears(ctx, hans, prompt.FirstIn)
	dialIn(t, ctx, n, jane, hostCode)
	english.hears(ctx, jane, prompt.OneOther)
	must(t, hans.SendDigits(ctx, "*6"))
	german.hears(ctx, hans, prompt.Muted)
	must(t, jane.SendDigits(ctx, "*7"))
	english.hears(ctx, hans, prompt.Locked)
	must(t, jane.SendDigits(ctx, "*7"))
	english.hears(ctx, jane, prompt.Unlocked)
}

// The next caller hears a customer's uploaded prompts: on the customer's number, for its room, and while alone there.
func TestPromptsOfACustomer(t *testing.T) {
	t.Parallel()
	ctx := within(t, 120*time.Second)
	n := startNode(t, ctx)
	const own = "4989123457"
	command(t, ctx, n, "numbers", "add", own, "--code-space", number, "--customer", "Demo")
	upload := func(i int, name string, options ...string) {
		file := filepath.Join(t.TempDir(), name+".wav")
		must(t, tone.Sine(44100, tone.Caller(i), -6, 3*time.Second).WriteWAV(file))
		command(t, ctx, n, append([]string{"prompts", "upload", name, file}, options...)...)
	}
	upload(1, "welcome", "--customer", "Demo")
	upload(2, "room-name", "--room", "Demo room")
	upload(3, "music", "--customer", "Demo")
	p := phone(t, 0, baresip.Options{})
	must(t, p.Call(ctx, own, n.SIP()))
	must(t, p.Hears(ctx, tone.Caller(1), time.Second))
	must(t, p.SendDigits(ctx, guestCode))
	must(t, p.Hears(ctx, tone.Caller(2), time.Second))
	must(t, p.Hears(ctx, tone.Caller(3), time.Second))
}
