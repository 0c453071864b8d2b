package e2e

import (
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// syllables makes the microphone a tone that swells three times a second. It collects the clones of tracks, and the wake locks.
const syllables = `{
	navigator.mediaDevices.getUserMedia = async () => {
		const context = new AudioContext(), output = context.createMediaStreamDestination(), volume = new GainNode(context, { gain: 0.1 });
		const note = new OscillatorNode(context), rhythm = new OscillatorNode(context, { frequency: 3 });
		rhythm.connect(new GainNode(context, { gain: 0.1 })).connect(volume.gain);
		note.connect(volume).connect(output);
		for (const source of [note, rhythm]) source.start();
		return output.stream;
	};
	const collect = (prototype, name) => {
		const results = [], original = prototype[name];
		prototype[name] = function (...args) { results.push(original.apply(this, args)); return results.at(-1); };
		return results;
	};
	window.clones = collect(MediaStreamTrack.prototype, 'clone');
	const locks = collect(WakeLock.prototype, 'request');
	window.holdsLocks = async count => (await Promise.all(locks)).filter(lock => !lock.released).length === count;
}`

// setHidden tells the page that its tab is behind another, or in front again. A headless browser has no such state.
func setHidden(b *browser.Browser, hidden bool) {
	b.Evaluate(fmt.Sprintf(`Object.defineProperty(document, 'hidden', { value: %t, configurable: true });
		document.dispatchEvent(new Event('visibilitychange'))`, hidden))
}

func TestMutedHintAndWakeLock(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n, b := startNode(t, ctx), browser.Speaking(t, tone.Caller(0))
	b.OnLoad(syllables)
	joinBy(b, linkTo(t, ctx, n, "Demo room", "--role", "host", "--name", "Ann"))
	b.Shows("You are in.")
	b.Holds("holdsLocks(1)")
	setHidden(b, true)
	b.Holds("holdsLocks(0)")
	setHidden(b, false)
	b.Holds("holdsLocks(1)")

	b.Click("main", "Mute")
	b.Shows("Are you speaking?")
	b.Holds("connections.flatMap(c => c.getSenders()).every(sender => !sender.track?.enabled)")
	b.Click("div[@id='muted-hint']", "Unmute me")
	b.Hides("Unmute")
	b.Click("main", "Mute")
	b.Click("main", "Leave")
	b.Holds("clones.length >= 2 && clones.every(track => track.readyState === 'ended') && holdsLocks(0)")
}

func TestPictureInPicture(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	ann := joinWithCamera(t, ctx, n, 0, "Ann", browser.Red, "--role", "host")
	ben := joinBy(browser.Speaking(t, tone.Caller(1)), linkTo(t, ctx, n, "Demo room", "--name", "Ben"))
	const receives = "document.querySelector('.tile:not([data-self]) video')?.videoWidth > 0"
	playsWhileHidden := func(video string) {
		t.Helper()
		ben.Holds(receives)
		ben.Click("main", "More")
		ben.Click("main", "Picture-in-picture")
		ben.Holds("Boolean(" + video + ")")
		setHidden(ben, true)
		camera := video + ".srcObject?.getTracks().some(track => !track.canvas)"
		ann.Toggle("camera")
		ben.Holds("!" + camera)
		ann.Toggle("camera")
		ben.Holds(fmt.Sprintf("%s && !%s.paused && %[2]s.getVideoPlaybackQuality().totalVideoFrames > 20", camera, video))
	}
	const floating = "documentPictureInPicture.window?.document"
	playsWhileHidden(floating + ".querySelector('video')")
	ben.Evaluate(floating + ".querySelector('#hand').click()")
	ann.Shows("has raised a hand.")

	ben.OnLoad("delete window.documentPictureInPicture") // as in Safari
	ben.Reload()
	playsWhileHidden("document.pictureInPictureElement")
	ben.Click("main", "Leave")
	ben.Holds("!document.pictureInPictureElement")

	ben.OnLoad("delete Document.prototype.pictureInPictureEnabled") // as in Firefox on Android
	ben.Reload()
	ben.Click("main", "Join")
	ben.Holds(receives)
	ben.Holds("document.querySelector('#float').hidden")
}

// The pages are at two nodes, and the focus is a third, which dies. One page is in Spanish.
func TestReactionsOutliveTheFocus(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 6*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	c.call(2, "a1")
	focus, others := c.focus("a1", "a1", "a2", "a3")
	ann := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, c.nodes[others[0]], "Weekly", "--role", "host", "--name", "Ann"))
	ben := joinBy(browser.Speaking(t, tone.Caller(1)), linkTo(t, ctx, c.nodes[others[1]], "Weekly", "--name", "Ben"))
	ben.Shows("React")
	ben.Click("main", "More")
	ben.Click("main", "Settings")
	chooseValue(ben, "#language", "es")
	ben.Holds(`Boolean(document.querySelector('.tile[data-name^=Ann] [aria-label="En un navegador"]:not([hidden])'))`)
	react := func(emoji, words string) {
		t.Helper()
		ann.Click("main", "React")
		ann.Click("main", emoji)
		ben.Shows(emoji, "Ann (navegador): "+words)
		ben.Hides(emoji)
	}
	react("👏", "Aplausos")
	c.nodes[focus].Kill9()
	await(t, ctx, "another focus", func() ([]conference, bool) {
		list := c.open(others[0])
		return list, len(list) == 1 && list[0].Focus.Node != focus
	})
	react("👍", "Pulgar arriba")
}
