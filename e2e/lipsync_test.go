package e2e

import (
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// clapper replaces microphone and camera by a tone and a white picture, which go on and off together.
const clapper = `{
	const sound = new AudioContext(), gain = new GainNode(sound, { gain: 0 }), out = sound.createMediaStreamDestination();
	const beep = new OscillatorNode(sound, { frequency: 1000 });
	beep.connect(gain).connect(out);
	beep.start();
	const pen = Object.assign(document.createElement('canvas'), { width: 320, height: 180 }).getContext('2d');
	let frame = 0;
	setInterval(() => {
		const on = frame++ % 20 < 8;
		sound.resume();
		gain.gain.value = on ? 0.3 : 0;
		pen.fillStyle = on ? 'white' : 'black';
		pen.fillRect(0, 0, 320, 180);
	}, 80);
	navigator.mediaDevices.getUserMedia = async wanted => wanted.video ? pen.canvas.captureStream() : out.stream.clone();
}; 0`

// clapTimer collects in leads by how many ms each picture is shown before its tone is decoded for playing.
const clapTimer = `{
	const video = document.querySelector('[data-name^=Ann] video'), pen = new OffscreenCanvas(1, 1).getContext('2d');
	const on = {}, at = {};
	window.leads = [];
	const note = (kind, now, time) => {
		if (now && !on[kind] && (at[kind] = time) && Math.abs(at.audio - at.video) < 600) leads.push(at.audio - at.video);
		on[kind] = now;
	};
	video.requestVideoFrameCallback(function look(_, { expectedDisplayTime }) {
		pen.drawImage(video, 0, 0, 1, 1);
		note('video', pen.getImageData(0, 0, 1, 1).data[0] > 128, expectedDisplayTime);
		video.requestVideoFrameCallback(look);
	});
	new MediaStreamTrackProcessor({ track: connections[0].getReceivers()[0].track }).readable.pipeTo(new WritableStream({ write(block) {
		const samples = new Float32Array(block.numberOfFrames);
		block.copyTo(samples, { planeIndex: 0, format: 'f32-planar' });
		block.close();
		note('audio', Math.max(...samples) > 0.05, performance.now());
	} }));
}; 0`

// The page holds the picture back for the mixed voice. The remaining offset depends on the machine, and is only logged.
func TestLipSync(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	ann, ben := browser.Speaking(t, tone.Caller(0)), browser.Speaking(t, tone.Caller(1))
	ann.Open(linkTo(t, ctx, n, "Demo room", "--name", "Ann", "--role", "host"))
	ann.Evaluate(clapper)
	ann.Click("main", "Join")
	ann.Toggle("camera")
	ben.Open(linkTo(t, ctx, n, "Demo room", "--name", "Ben"))
	ben.Listen()
	ben.Click("main", "Join")
	ben.Holds("connections[1].getReceivers().some(r => r.jitterBufferTarget > 60)")
	ben.Evaluate(clapTimer)
	ben.Holds("leads.length >= 20")
	leads := browser.Value[[]float64](ben, "leads.slice(5)")
	slices.Sort(leads)
	t.Logf("measured: the picture leads the voice by %.0f ms (%.0f to %.0f); it is held back by %.0f ms", leads[len(leads)/2], leads[0],
		leads[len(leads)-1], browser.Value[float64](ben, "Math.max(...connections[1].getReceivers().map(r => r.jitterBufferTarget))"))
}
