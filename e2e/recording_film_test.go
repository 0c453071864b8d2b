package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// clapperboard replaces a page's camera and microphone. Each call of clap flashes and beeps at once.
const clapperboard = `{
	const pen = Object.assign(document.createElement('canvas'), {width: 320, height: 180}).getContext('2d');
	const audio = new AudioContext(), beep = new OscillatorNode(audio), volume = new GainNode(audio, {gain: 0});
	const microphone = beep.connect(volume).connect(audio.createMediaStreamDestination());
	const draw = () => pen.fillRect(0, 0, 320, 180);
	const set = on => { volume.gain.value = on ? 0.3 : 0; pen.fillStyle = on ? 'white' : 'black'; draw() };
	beep.start();
	setInterval(draw, 40);
	navigator.mediaDevices.getUserMedia = async wanted => wanted.video ? pen.canvas.captureStream() : microphone.stream.clone();
	window.claps = 0;
	window.clap = async () => { await audio.resume(); set(true); setTimeout(() => { set(false); claps++ }, 400) };
}`

// flashesAfterBeeps returns the sorted times from each beep of a film to its flash.
func flashesAfterBeeps(t *testing.T, ctx context.Context, film string) (delays []time.Duration) {
	log, err := exec.CommandContext(ctx, "ffmpeg", "-i", film, "-vf", "blackdetect=d=0.3:pix_th=0.5:pic_th=0.5",
		"-af", "silencedetect=n=-30dB:d=0.3", "-f", "null", "-").CombinedOutput()
	must(t, err)
	times := func(event string) (list []time.Duration) {
		for _, match := range regexp.MustCompile(event+`: ?([\d.]+)`).FindAllStringSubmatch(string(log), -1) {
			seconds, _ := strconv.ParseFloat(match[1], 64)
			list = append(list, time.Duration(seconds*1000)*time.Millisecond)
		}
		return list
	}
	for _, flash := range times("black_end") {
		for _, beep := range times("silence_end") {
			if (flash - beep).Abs() < 600*time.Millisecond {
				delays = append(delays, flash-beep)
			}
		}
	}
	slices.Sort(delays)
	return delays
}

func TestFilmOfABrowserIsInSyncAndShared(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 8*time.Minute)
	n := startRun(t, ctx)
	addRoom(t, ctx, n, "Weekly", "123456", "987654")
	command(t, ctx, n, "rooms", "edit", "Weekly", "--record", "always", "--record-announce=false")
	ann := browser.Speaking(t, tone.Caller(0))
	ann.OnLoad(clapperboard)
	ann.Open(linkTo(t, ctx, n, "Weekly", "--name", "Ann <b>"))
	ann.Click("main", "Join")
	ann.Shows("You are in.")
	ann.Toggle("camera")
	ann.Evaluate("setInterval(clap, 1310)")
	for claps := range 12 {
		ann.Holds("claps > " + strconv.Itoa(claps))
	}
	command(t, ctx, n, "conferences", "end", "Weekly")
	ann.Open("about:blank")
	id, dir := finished(t, ctx, n, 0, 1).ID, t.TempDir()
	command(t, ctx, n, "recordings", "film", id, "--dir", dir)
	delays := flashesAfterBeeps(t, ctx, filepath.Join(dir, id+".mp4"))
	t.Logf("flashes follow their beeps by %v", delays)
	if len(delays) < 5 || delays[len(delays)/2].Abs() > 100*time.Millisecond {
		t.Error("picture and sound are apart")
	}

	const plays = `(v => v?.videoWidth == 1280 && (v.muted = true, v.play(), v.currentTime > 1))(document.querySelector('video'))`
	a := signInOfficeAdmin(t, ctx, n)
	a.Click("nav", "Recordings")
	a.Click("main", "Play")
	a.Holds(plays)
	a.Click("main", "Share")
	a.Click("dialog", "Create link")
	a.Shows("shown only once")
	link := a.Read("dialog code")
	a.Click("dialog", "Done")
	viewer := browser.StartFirefox(t, tone.Caller(1))
	viewer.Open(link)
	viewer.Holds(plays)
	ann.Open(link)
	ann.Holds(plays)
	a.Click("main", "Share")
	a.Click("dialog", "Revoke")
	a.Shows("This recording has no links.")
	ann.Evaluate("document.querySelector('#download').click()")
	ann.Shows("was revoked")
}

// The film of a recording with a failover is made at its first site, and served at the other. A link has it made again when it is lost.
func TestFilmAtAnyNode(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 8*time.Minute)
	c := startClusterOf(t, ctx, node.Options{RTPPorts: 20, Flags: []string{"--recording-copies", "1"}}, []string{"a1"}, []string{"b1"})
	home, far := c.nodes["a1"], c.nodes["b1"]
	command(t, ctx, far, "rooms", "edit", "Weekly", "--record", "always")
	ann := filmInWeekly(t, ctx, far, "Ann", browser.Red)
	awaitRecordedColours(t, ctx, far, 1, 10, browser.Red)
	home.Kill9()
	awaitRecordedColours(t, ctx, far, 2, 10, browser.Red)
	ann.Click("main", "Leave")
	ann.Hides("You are in.")
	ann.Open("about:blank")
	must(t, home.StartAgain())
	r := finished(t, ctx, far, 0, 2)
	awaitCopies(t, ctx, far, "a1")
	command(t, ctx, far, "recordings", "film", r.ID, "--dir", t.TempDir())
	link := strings.TrimSpace(command(t, ctx, far, "recordings", "link", r.ID))
	awaitFilms := func(want int) []string {
		return await(t, ctx, fmt.Sprintf("a1 has %d films", want), func() ([]string, bool) {
			files, _ := filepath.Glob(filepath.Join(home.DataDir(), "recordings/films/a1/*"))
			return files, len(files) == want
		})
	}
	must(t, os.Remove(awaitFilms(1)[0]))

	ann.Open(link)
	length := r.Segments[0].LengthSeconds + r.Segments[1].LengthSeconds
	ann.Holds(fmt.Sprintf("Math.abs(document.querySelector('video').duration - %f) < 0.2", length))
	awaitFilms(1)
	command(t, ctx, far, "recordings", "remove", r.ID)
	ann.Reload()
	ann.Shows("was revoked")
	awaitFilms(0)
}
