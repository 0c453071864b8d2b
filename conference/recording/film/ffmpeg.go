package film

import (
	"fmt"
	"image"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	maxMemory = 1 << 30
	// maxPixels refuses pictures that are larger than a 5K screen.
	maxPixels  = 16 << 20
	sampleRate = 48000
	// Bits a second. The picture's is a maximum.
	pictureRate, soundRate = 3_000_000, 64_000
	// Each run has this much time and space besides what its length needs.
	spareTime, spareBytes = 30 * time.Second, 4 << 20
)

// The files in a film's working directory.
const (
	mixFile, captionsFile  = "mix", "captions.vtt"
	soundList, pictureList = "sounds.txt", "pictures.txt"
	filmFile               = "film.mp4"
)

func videoFile(i int) string { return fmt.Sprint("video", i) }
func nameFile(i int) string  { return fmt.Sprint("name", i) }

// command is a run of ffmpeg. Its arguments are made of constants and numbers only.
type command struct {
	args  []string
	time  time.Duration // limit of processor time
	bytes int64         // limit of the output
}

func newCommand(processor time.Duration, bytes int64) *command {
	c := &command{time: processor + spareTime, bytes: bytes + spareBytes}
	return c.add("-nostdin -y -v error -max_error_rate 1 -filter_threads 1 -filter_complex_threads 1")
}

func (c *command) add(format string, values ...any) *command {
	c.args = append(c.args, strings.Fields(fmt.Sprintf(format, values...))...)
	return c
}

// input names the format, so that no content can make ffmpeg take a file for a playlist.
func (c *command) input(format, file string) *command {
	return c.add("-protocol_whitelist file -threads 1 -f %s -i %s", format, file)
}

func bytesOf(length time.Duration, bitRate int64) int64 {
	return length.Milliseconds() * bitRate / 8000
}

// soundCommand brings a mix to the film's sample rate, and to an exact length.
func soundCommand(format store.RecordingFormat, length time.Duration, output string) *command {
	return newCommand(length/10, bytesOf(length, 16*sampleRate)).input(string(format), mixFile).
		add("-af aresample=%d,apad,atrim=end_sample=%d", sampleRate, length.Milliseconds()*sampleRate/1000).
		add("-ac 1 -c:a pcm_s16le -f wav %s", output)
}

// fontCommand fails if ffmpeg cannot draw text.
func fontCommand() *command {
	return newCommand(0, 0).add("-filter_complex color,drawtext=text=a -frames:v 1 -f null -")
}

// sceneCommand draws tiles on a background, which sets the frame rate. A tile keeps its last picture while its video has none.
func sceneCommand(s scene, canvas image.Point, names bool, output string) *command {
	c := newCommand(10*s.length, bytesOf(s.length, pictureRate))
	graph := fmt.Sprintf("color=0x101413:%dx%d:%d", canvas.X, canvas.Y, frameRate)
	for i, t := range s.tiles {
		// An accurate seek would drop a still screen's last picture, and a new graph at each change of size would restart the background.
		c.add("-codec_whitelist vp8,h264 -max_pixels %d -reinit_filter 0 -noaccurate_seek -ss %.3f", maxPixels, t.position.Seconds())
		c.input("matroska", videoFile(t.video))
		size, centre := t.area.Size(), t.area.Min.Add(t.area.Max).Div(2)
		graph += fmt.Sprintf("[below%d];[%[1]d:v]scale=%d:%d:eval=frame:force_original_aspect_ratio=decrease:force_divisible_by=2[tile%[1]d];",
			i, size.X, size.Y)
		graph += fmt.Sprintf("[below%d][tile%[1]d]overlay=%d-w/2:%d-h/2", i, centre.X, centre.Y)
		if names {
			graph += fmt.Sprintf(",drawtext=textfile=%s:expansion=none:x=%d:y=%d-th:fontsize=16:fontcolor=white:%s",
				nameFile(t.video), t.area.Min.X+8, t.area.Max.Y-8, "box=1:boxcolor=black@0.6:boxborderw=4")
		}
	}
	return c.add("-filter_complex %s -frames:v %d -pix_fmt yuv420p -colorspace smpte170m -color_range tv", graph, s.length/frameTime).
		add("-c:v libx264 -threads 1 -preset veryfast -crf 25 -bf 0 -g %d -x264-params stitchable=1", 5*frameRate).
		add("-maxrate %d -bufsize %d -f mp4 %s", pictureRate, 2*pictureRate, output)
}

// joinCommand makes the film. copied is the size of its pictures and captions.
func joinCommand(length time.Duration, pictures, captions bool, copied int64) *command {
	c := newCommand(length/4, copied+bytesOf(length, 2*soundRate)).input("concat", soundList)
	if pictures {
		c.add("-auto_convert 0").input("concat", pictureList)
	}
	if captions {
		c.input("webvtt", captionsFile)
	}
	return c.add("-c:v copy -c:s mov_text -c:a aac -aac_coder fast -b:a %d -threads 1 -movflags +faststart -f mp4 %s", soundRate, filmFile)
}

// withoutStyles replaces the characters that ffmpeg would read as SubStation Alpha's markup by their full-width forms.
var withoutStyles = strings.NewReplacer("{", "｛", "}", "｝", `\`, "＼")
