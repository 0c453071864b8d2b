package browser

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Speaking starts a browser whose microphone is a tone (Hz) that every page may use. It accepts any certificate.
func Speaking(t testing.TB, frequency float64) *Browser {
	t.Helper()
	return SpeakingIn(t, nil, frequency)
}

// SpeakingIn is Speaking in a namespace of a lab. The browser has a low priority there, so that the nodes and their network keep time.
func SpeakingIn(t testing.TB, in *netns.Namespace, frequency float64) *Browser {
	t.Helper()
	enter := func(cmd *exec.Cmd) {
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		if in != nil {
			// With the capability, Chromium would raise its priority again.
			prefix := []string{"netns", "exec", in.Name(), "setpriv", "--bounding-set", "-sys_nice", "nice", "-n", "10"}
			inside := exec.Command("ip", append(prefix, cmd.Args...)...)
			cmd.Path, cmd.Args, cmd.Err = inside.Path, inside.Args, inside.Err
		}
	}
	voice := filepath.Join(t.TempDir(), "voice.wav")
	if err := tone.Sine(48000, frequency, -20, 10*time.Second).WriteWAV(voice); err != nil { // it loops
		t.Fatal(err)
	}
	return start(t, chromedp.Flag("use-fake-device-for-media-stream", true), chromedp.Flag("use-fake-ui-for-media-stream", true),
		chromedp.Flag("use-file-for-fake-audio-capture", voice), chromedp.IgnoreCertErrors, chromedp.ModifyCmdFunc(enter))
}

// ear captures a page's audio output. It disables microphone processing, which would treat a steady tone as noise or echo, and exposes the
// page's sockets and connections to tests.
const ear = `{
	const ask = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
	navigator.mediaDevices.getUserMedia = wanted => ask(wanted.video ? wanted
		: { audio: { ...wanted.audio, echoCancellation: false, noiseSuppression: false, autoGainControl: false } });
	const sound = new AudioContext({ sampleRate: 8000 }), spectrum = new AnalyserNode(sound, { fftSize: 1024, smoothingTimeConstant: 0 });
	const play = HTMLMediaElement.prototype.play;
	let source;
	HTMLMediaElement.prototype.play = function () {
		if (!this.srcObject?.getAudioTracks().length) return play.call(this);
		source?.disconnect();
		(source = sound.createMediaStreamSource(this.srcObject)).connect(spectrum);
		sound.resume();
		return play.call(this);
	};
	window.hears = hz => {
		const levels = new Float32Array(512), bin = Math.round(hz * 1024 / 8000);
		spectrum.getFloatFrequencyData(levels);
		return levels[bin] > -48 && levels[bin] > Math.max(levels[bin - 6], levels[bin + 6]) + 20;
	};
	window.steadily = async (hz, heard) => {
		for (let i = 0; i < 8; i++) {
			if (hears(hz) !== heard) return false;
			await new Promise(done => setTimeout(done, 60));
		}
		return true;
	};
	window.connections = [];
	window.RTCPeerConnection = class extends RTCPeerConnection {
		constructor(config) { super({ ...config, ...window.overrule }); connections.push(this); }
	};
}`

// Listen taps the open page's audio. Use it before the page calls.
func (b *Browser) Listen() { b.t.Helper(); b.Evaluate(ear + "; 0") }

// TimeTo has the page measure the time from submitting its form to playing a tone (Hz). The element #timed shows the result.
func (b *Browser) TimeTo(frequency float64) {
	b.t.Helper()
	b.Evaluate(fmt.Sprintf(`addEventListener('submit', async ({ timeStamp }) => {
		while (!hears(%v)) await new Promise(done => setTimeout(done, 10));
		document.querySelector('main').append(Object.assign(document.createElement('p'), { id: 'timed', className: 'hidden', textContent: Math.round(performance.now() - timeStamp) + ' ms' }));
	})`, frequency))
}

// Hears waits until the page has played a tone (Hz) for half a second.
func (b *Browser) Hears(frequency float64) {
	b.t.Helper()
	b.Holds(fmt.Sprintf("steadily(%v, true)", frequency))
}

// HearsNone waits until the page has not played a tone (Hz) for half a second.
func (b *Browser) HearsNone(frequency float64) {
	b.t.Helper()
	b.Holds(fmt.Sprintf("steadily(%v, false)", frequency))
}
