package recording

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
)

// seeksToColours is a script that seeks across a pause and a change of size, and checks the pictures.
const seeksToColours = `(async () => {
	const video = Object.assign(document.createElement('video'), { src: %q }), pen = document.createElement('canvas').getContext('2d');
	const event = type => new Promise((resolve, reject) => {
		video['on' + type] = resolve; video.onerror = () => reject(video.error.message) });
	await event('loadeddata');
	for (const [time, channel] of [[21.5, 2], [0.5, 0]]) {
		video.currentTime = time;
		await event('seeked');
		pen.drawImage(video, 0, 0);
		if (pen.getImageData(1, 1, 1, 1).data[channel] < 200) return false;
	}
	return Math.round(video.duration) == 22 })()`

func TestBrowsersSeekInVideoFiles(t *testing.T) {
	testenv.Long(t)
	k := newStudio(t, nil).begin(store.FormatWAV, false)
	for _, codec := range []video.Codec{video.VP8, video.H264} {
		k.camera("ann").send(encode(t, codec, "red", "160x90")).End()
		k.play(1000, 8000, nil)
		k.camera("ann").send(encode(t, codec, "blue", "320x180")).End()
	}
	k.end(store.RecordingStopped)
	server := httptest.NewServer(http.FileServer(http.Dir(k.folder)))
	t.Cleanup(server.Close)
	check := func(open, holds func(string)) {
		open(server.URL)
		holds(fmt.Sprintf(seeksToColours, "ann-camera.webm"))
		holds(fmt.Sprintf(seeksToColours, "ann-camera.mkv"))
	}
	t.Run("Chromium", func(t *testing.T) {
		b := browser.Start(t)
		check(b.Open, b.Holds)
	})
	t.Run("Firefox", func(t *testing.T) {
		f := browser.StartFirefox(t, 440)
		check(f.Open, f.Holds)
	})
}
