package e2e

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// joinWithCamera has a browser join the demo room with the tone of a caller, and turn its camera on.
func joinWithCamera(
	t *testing.T, ctx context.Context, n *node.Node, caller int, name string, camera browser.Colour, flags ...string,
) *browser.Browser {
	t.Helper()
	b := browser.Speaking(t, tone.Caller(caller))
	b.Open(linkTo(t, ctx, n, "Demo room", append(flags, "--name", name)...))
	b.Listen()
	b.Film(camera, 360)
	b.Click("main", "Join")
	b.Toggle("camera")
	return b
}

// Two browsers see each other's cameras and a shared screen, but nothing while they talk in private. A promoted listener is not
// shown unasked.
func TestVideoMeeting(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	ann := joinWithCamera(t, ctx, n, 0, "Ann", browser.Red, "--role", "host")
	ben := joinWithCamera(t, ctx, n, 1, "Ben", browser.Green)
	ann.SeesAs(browser.Green, "Ben", 90, 360)
	ben.SeesAs(browser.Red, "Ann", 90, 360)

	ann.Toggle("screen")
	ben.Sees(browser.Red, browser.Cyan)
	ann.Toggle("screen")
	ben.Sees(browser.Red)

	talk := []string{"conferences", "talk", "Demo room", "Ann (browser)"}
	command(t, ctx, n, append(talk, "--to", "Ben (browser)", "--private")...)
	ann.Sees()
	ben.Sees()
	ben.Shows("nobody sees you")
	command(t, ctx, n, talk...)
	ann.Sees(browser.Green)
	ben.Sees(browser.Red)

	ann.Click("main", "People")
	chooseFor(ann, "Ben", "Block video and microphone")
	ann.Sees()
	ben.Hides("Stop video")
	chooseFor(ann, "Ben", "Allow video and microphone")
	ben.Shows("Start video")
}

func TestVideoIsUnavailable(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n := node.Start(t, node.Options{RTPPorts: 8})
	must(t, n.WaitReady(ctx))
	b := browser.Speaking(t, tone.Caller(0))
	b.Open(linkTo(t, ctx, n, "Demo room", "--name", "Ann"))
	b.Toggle("preview-camera")
	b.Click("main", "Join")
	b.Shows("You are in", "Nobody sees your camera")
}

func TestVideoBetweenFirefoxAndChromium(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 6*time.Minute)
	n := startNode(t, ctx)
	fay := browser.StartFirefox(t, tone.Caller(1))
	fay.Open(linkTo(t, ctx, n, "Demo room", "--name", "Fay"))
	fay.Listen()
	fay.Film(browser.Green, 360)
	ann := joinWithCamera(t, ctx, n, 0, "Ann", browser.Red, "--role", "host")
	fay.Click("#join")
	fay.Sees(browser.Red)
	fay.Click("#camera")
	ann.SeesAs(browser.Green, "Fay", 360, 360)

	fay.Click("#screen")
	ann.SeesAs(browser.Magenta, "Fay", 720, 720)
	ann.SeesAs(browser.Green, "Fay", 90, 180) // a thumbnail now
	ann.Toggle("screen")
	fay.Sees(browser.Red, browser.Cyan)
}
