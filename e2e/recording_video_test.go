package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// recordedColours downloads the latest state of the only recording, and decodes the videos of a segment. It returns the sorted
// colours that have at least so many frames.
func recordedColours(t *testing.T, ctx context.Context, n *node.Node, segment, frames int) (colours []browser.Colour) {
	t.Helper()
	dir, list := t.TempDir(), recordings(t, ctx, n)
	if len(list) == 0 {
		return nil
	}
	_, _ = n.Command(ctx, "recordings", "download", list[0].ID, "--video", "--dir", dir) // another segment's node may be down
	files, err := filepath.Glob(filepath.Join(dir, fmt.Sprintf("%s-%03d*", list[0].ID, segment)))
	must(t, err)
	for _, file := range files {
		if extension := filepath.Ext(file); extension != ".webm" && extension != ".mkv" {
			continue
		}
		output := strings.Fields("-fps_mode passthrough -vf crop=8:8:0:0,scale=1:1 -pix_fmt rgb24 -f rawvideo -")
		input := []string{"-threads", "1", "-i", file, "-frames:v", fmt.Sprint(frames)}
		pixels, err := exec.CommandContext(ctx, "ffmpeg", append(input, output...)...).Output()
		must(t, err)
		count := map[browser.Colour]int{}
		for rgb := range slices.Chunk(pixels, 3) {
			colour := browser.Colour(fmt.Sprintf("%d%d%d", rgb[0]>>7, rgb[1]>>7, rgb[2]>>7))
			count[colour]++
			if count[colour] == frames {
				colours = append(colours, colour)
			}
		}
		if len(count) > 1 {
			t.Errorf("%s has frames in several colours: %v", file, count)
		}
	}
	slices.Sort(colours)
	return colours
}

func awaitRecordedColours(t *testing.T, ctx context.Context, n *node.Node, segment, frames int, want ...browser.Colour) {
	t.Helper()
	slices.Sort(want)
	pace := time.Tick(3 * time.Second) // decoding more often would starve the senders
	await(t, ctx, fmt.Sprintf("segment %d has the colours %v", segment, want), func() ([]browser.Colour, bool) {
		<-pace
		got := recordedColours(t, ctx, n, segment, frames)
		return got, slices.Equal(got, want)
	})
}

func filmInWeekly(t *testing.T, ctx context.Context, n *node.Node, name string, camera browser.Colour) *browser.Browser {
	t.Helper()
	b := browser.Speaking(t, tone.Caller(0))
	b.Open(linkTo(t, ctx, n, "Weekly", "--name", name))
	b.Listen()
	b.Film(camera, 180)
	b.Click("main", "Join")
	b.Shows("You are in.")
	b.Toggle("camera")
	return b
}

func TestRecordedVideoOfAPhone(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "rooms", "edit", "Demo room", "--record", "always")
	dialIn(t, ctx, n, phone(t, 0, baresip.Options{Camera: baresip.Blue, VideoCodecs: onlyH264}), hostCode)
	awaitRecordedColours(t, ctx, n, 1, 10, browser.Blue)
}

// A camera and a screen that starts later are recorded, and without ffmpeg the portal plays them in step with the audio.
func TestRecordedVideoPlaysInThePortal(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 8*time.Minute)
	n := startRun(t, ctx, "--recording-ffmpeg=")
	addRoom(t, ctx, n, "Weekly", "123456", "987654")
	command(t, ctx, n, "rooms", "edit", "Weekly", "--record", "always")
	ann := filmInWeekly(t, ctx, n, "Ann <b>", browser.Red)
	awaitRecordedColours(t, ctx, n, 1, 30, browser.Red)
	ann.Toggle("screen")
	awaitRecordedColours(t, ctx, n, 1, 50, browser.Red, browser.Cyan)
	command(t, ctx, n, "conferences", "end", "Weekly")
	ann.Open("about:blank")
	finished(t, ctx, n, 0, 1)

	a := signInOfficeAdmin(t, ctx, n)
	a.Click("nav", "Recordings")
	a.Click("main", "Play")
	a.Shows("ffmpeg is not installed", "Download tracks")
	a.Holds(`(async () => {
		window.audio = document.querySelector('.pictures + audio');
		if (!audio?.duration) return false;
		window.files = (await (await fetch(audio.src.replace(/audio$/, 'videos'))).json()).items;
		window.shared = files.find(f => f.kind == 'screen').offsetSeconds;
		window.inStep = () => [...document.querySelectorAll('.pictures video[src]')].filter(v => v.readyState > 1 && v.paused == audio.paused &&
			Math.abs(files.find(f => v.src.endsWith(f.file)).offsetSeconds + v.currentTime - audio.currentTime) < 0.1).length;
		return true })()`)
	a.Evaluate("audio.pause(); audio.currentTime = shared + 5")
	a.Holds("inStep() == 2")
	a.Shows("Ann <b> (browser), screen")
	a.inspect("recorded-video")
	a.Evaluate("audio.currentTime = shared - 1")
	a.Hides(", screen")
	a.Holds("inStep() == 1")
	a.Evaluate("audio.play(); 0")
	a.Holds("!audio.paused && audio.currentTime > shared + 2 && inStep() == 2")
}

// A focus without video callers records a camera at another site. After its crash the video continues in the next segment, and the
// interrupted one gets a second copy.
func TestRecordedVideoSurvivesItsNode(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 8*time.Minute)
	c := startClusterOf(t, ctx, node.Options{RTPPorts: 20}, []string{"a1"}, []string{"b1"})
	home, far := c.nodes["a1"], c.nodes["b1"]
	command(t, ctx, far, "rooms", "edit", "Weekly", "--record", "always")
	filmInWeekly(t, ctx, far, "Ann", browser.Red)
	if focus, _ := c.focus("b1"); focus != "a1" {
		t.Fatalf("the focus is %s", focus)
	}
	awaitRecordedColours(t, ctx, far, 1, 30, browser.Red)
	home.Kill9()
	awaitRecordedColours(t, ctx, far, 2, 30, browser.Red)
	must(t, home.StartAgain())
	awaitCopies(t, ctx, far, "a1", "b1")
	home.Kill9()
	awaitRecordedColours(t, ctx, far, 1, 30, browser.Red)
}
