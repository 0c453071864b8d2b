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

// ignoreRestriction makes a page overlook that screen sharing is restricted, as that of an older release does.
const ignoreRestriction = `{
	const parse = JSON.parse;
	JSON.parse = text => parse(text, (key, value) => key === 'sharingRestricted' ? undefined : value);
}; 0`

// The moderator and the guest are at two nodes, and the focus is a third, which dies.
func TestVideoSharingStaysRestricted(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 8*time.Minute)
	c := startClusterOf(t, ctx, node.Options{RTPPorts: 20}, []string{"a1", "a2", "a3"})
	c.call(2, "a1")
	focus, others := c.focus("a1", "a1", "a2", "a3")
	join := func(at string, camera browser.Colour, flags ...string) *browser.Browser {
		b := browser.Speaking(t, tone.Caller(0))
		b.ListenOnLoad()
		b.FilmOnLoad(camera, 180)
		b.Open(linkTo(t, ctx, c.nodes[at], "Weekly", flags...))
		b.Click("main", "Join")
		b.Shows("You are in.")
		return b
	}
	ann, ben := join(others[0], browser.Red, "--role", "host", "--name", "Ann"), join(others[1], browser.Green, "--name", "Ben")
	const refusal = "Only moderators may share their screen"
	restrict := func(on bool) {
		t.Helper()
		activate(ann, "#switch-sharing")
		ann.Holds(fmt.Sprint("document.querySelector('#switch-sharing').checked === ", on))
	}
	ben.Toggle("screen")
	ben.Shows("Stop sharing")
	ann.Sees(browser.Magenta)
	ann.Click("main", "Moderation")
	restrict(true)
	ben.Shows(refusal, "Share screen")
	ann.Sees()

	refusedAfterAReload := func() {
		t.Helper()
		ben.Reload()
		ben.Shows("You are in.", "Ann")
		ben.Toggle("screen")
		ben.Shows(refusal, "Share screen")
	}
	refusedAfterAReload()
	c.nodes[focus].Kill9()
	await(t, ctx, "another focus", func() ([]conference, bool) {
		list := c.open(others[0])
		return list, len(list) == 1 && list[0].Focus.Node != focus
	})
	ann.Reload()
	ann.Click("main", "Moderation")
	ann.Holds("document.querySelector('#switch-sharing').checked")
	refusedAfterAReload()
	ann.Toggle("screen")
	ben.Sees(browser.Cyan)
	ann.Toggle("screen")

	t.Log("the nodes do not rely on the guest's page")
	ben.OnLoad(ignoreRestriction)
	ben.Reload()
	ben.Toggle("screen")
	ben.Shows("Stop sharing")
	ben.Toggle("camera")
	ann.Sees(browser.Green)
	restrict(false)
	ann.Sees(browser.Green, browser.Magenta)
	restrict(true)
	ann.Sees(browser.Green)
}
