package soundfile

import (
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/bounded"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// kind is a file that ffmpeg is to write, with its options.
type kind struct {
	name, options string
	noise         float64 // what the encoding adds, at most, in dBFS
}

// made is a second of 440 Hz in each kind of file, with the peak at -12 dBFS.
func made(t *testing.T, kinds ...kind) (files [][]byte) {
	t.Helper()
	tools.Need(t, tools.FFmpeg)
	dir := t.TempDir()
	const sine = "0.2512*sin(2*PI*440*t)"
	args := []string{"-loglevel", "error", "-f", "lavfi", "-i", "aevalsrc=" + sine + "|" + sine + ":s=48000:d=1"}
	for i, k := range kinds {
		args = append(append(args, "-metadata", "title=Grüße"), strings.Fields(k.options)...)
		args = append(args, filepath.Join(dir, strconv.Itoa(i)+k.name))
	}
	if output, err := exec.Command("ffmpeg", args...).CombinedOutput(); err != nil {
		t.Fatalf("ffmpeg %v: %v\n%s", args, err, output)
	}
	for i, k := range kinds {
		content, err := os.ReadFile(filepath.Join(dir, strconv.Itoa(i)+k.name))
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, content)
	}
	return files
}

// purity is the level of 440 Hz, and of all else, in the middle half.
func purity(s Sound) (level, rest float64) {
	middle := s.Samples[len(s.Samples)/4 : len(s.Samples)*3/4]
	var re, im, all float64
	for i, v := range middle {
		w := 2 * math.Pi * 440 * float64(i) / float64(s.Rate)
		re, im, all = re+float64(v)*math.Cos(w), im+float64(v)*math.Sin(w), all+float64(v)*float64(v)
	}
	n := float64(len(middle))
	sine := 2 * (re*re + im*im) / n
	db := func(energy float64) float64 { return 10 * math.Log10(max(energy, 1e-3)/n/full/full) }
	return db(sine), db(all - sine)
}

func TestFilesOfEveryKind(t *testing.T) {
	kinds := []kind{
		{"a.wav", "-ar 44100 -ac 2 -c:a pcm_s16le", -75},
		{"a.wav", "-ar 22050 -ac 1 -c:a pcm_s24le", -75},
		{"a.wav", "-ar 48000 -c:a pcm_s32le", -75},
		{"a.wav", "-ar 11025 -c:a pcm_f32le", -75},
		{"a.wav", "-ar 16000 -c:a pcm_f64le", -75},
		{"a.wav", "-ar 8000 -c:a pcm_u8", -45},
		{"a.wav", "-ar 8000 -c:a pcm_alaw", -45},
		{"a.wav", "-ar 44100 -c:a libmp3lame", -45},
		{"a.wav", "-rf64 always", -75},
		{"a.au", "-ar 8000 -c:a pcm_mulaw", -45},
		{"a.au", "-ar 44100 -ac 2 -c:a pcm_s16be", -75},
		{"a.mp3", "-ar 44100 -ac 2", -45},
		{"a.mp3", "-ar 16000 -ac 1 -sample_fmt s16p -id3v2_version 3 -write_id3v1 1", -45},
		{"a.ul", "-ar 8000 -ac 1 -f mulaw", -45},
		{"a.alaw", "-ar 8000 -ac 1 -f alaw", -45},
	}
	files := made(t, kinds...)
	for i, c := range kinds {
		name := c.name
		if name == "a.wav" {
			name = "a.mp3" // the extension does not matter
		}
		s, err := Decode(name, files[i], time.Minute)
		if err != nil {
			t.Errorf("%s %s: %v", c.name, c.options, err)
			continue
		}
		if d := s.Duration(); d < time.Second || d > 1200*time.Millisecond || s.Wanted != 0 {
			t.Errorf("%s %s: %v of one second, wanted %v", c.name, c.options, d, s.Wanted)
		}
		// LAME takes half a dB off.
		if level, rest := purity(s.At(16000, false)); math.Abs(level+15) > 0.6 || rest > c.noise {
			t.Errorf("%s %s: sine at %.1f dBFS, rest at %.1f", c.name, c.options, level, rest)
		}
	}
}

func TestWhatCannotBeReadIsNamed(t *testing.T) {
	wav := WAV(make([]int16, 8000), 8000, true)
	for want, c := range map[string]struct {
		name    string
		content string
	}{
		"is empty":                         {"a.wav", ""},
		"not a sound file":                 {"a.wav", "Hello, this is a text and no sound"},
		"an Ogg file":                      {"a.mp3", "OggS\x00\x02"},
		"an M4A or MP4 file":               {"a.mp3", "\x00\x00\x00\x20ftypM4A "},
		"truncated before its audio":       {"a.wav", string(wav[:36])},
		"no format chunk before its audio": {"a.wav", "RIFF\x00\x00\x00\x00WAVEdata\x00\x00\x00\x00"},
		"longer than 500ms":                {"a.wav", string(wav)},
		"8, 11 or 12 kHz":                  {"a.mp3", string(made(t, kind{"a.mp3", "-ar 8000", 0})[0])},
	} {
		if _, err := Decode(c.name, []byte(c.content), 500*time.Millisecond); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestTruncatedFile(t *testing.T) {
	files := made(t, kind{"a.wav", "-ar 16000 -c:a pcm_s24le -ac 2", 0}, kind{"a.mp3", "", 0})
	wav, mp3 := files[0], files[1]
	s, err := Decode("a.wav", wav[:len(wav)/2], 0)
	if err != nil || s.Wanted != time.Second || s.Duration().Round(10*time.Millisecond) != 500*time.Millisecond {
		t.Errorf("%v of %v, %v", s.Duration(), s.Wanted, err)
	}
	if s, err = Decode("a.mp3", mp3[:len(mp3)/2], 0); err != nil || s.Duration() < 300*time.Millisecond {
		t.Errorf("%v, %v", s.Duration(), err)
	}
}

// Speech and music come to the level of the program's own sounds.
func TestLevel(t *testing.T) {
	const rate = 16000
	s := Sound{Rate: rate, Samples: make([]float32, 4*rate)}
	for i := range 2 * rate { // a second of silence, two of bursts, a second of silence
		loud := 100.0
		if i%3000 < 40 {
			loud = 3000
		}
		s.Samples[rate+i] = float32(loud * math.Sin(float64(i)/7))
	}
	for _, want := range []float64{Speech, Music} {
		got := Level(s, want)
		if level := 20 * math.Log10(loudness(got)/full); math.Abs(level-want) > 1.5 {
			t.Errorf("%.1f dBFS, want %.0f", level, want)
		}
		for i, v := range got.Samples {
			if math.Abs(float64(v)) > highestPeak+1 {
				t.Fatalf("sample %d is %.0f", i, v)
			}
		}
	}
	if d := Trimmed(s).Duration(); d < 2*time.Second || d > 2200*time.Millisecond {
		t.Errorf("%v of two seconds", d)
	}
	silent := Sound{Rate: rate, Samples: make([]float32, 99)}
	if got := Trimmed(Level(silent, Speech)); len(got.Samples) != 99 {
		t.Errorf("%d samples of silence", len(got.Samples))
	}
}

func TestWAVIsRead(t *testing.T) {
	pcm := []int16{0, 1000, -1000, 32000, -32768}
	got, err := Decode("", WAV(pcm, 16000, true), 0)
	if err != nil || got.Rate != 16000 || len(got.Samples) != len(pcm) || got.PCM()[4] != pcm[4] {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err = Decode("", WAV(pcm, 16000, false), 0); err != nil || len(got.Samples) != len(pcm) || got.PCM()[1] < 950 {
		t.Errorf("%+v, %v", got, err)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(WAV(make([]int16, 10), 8000, false))
	f.Add([]byte(".snd\x00\x00\x00\x18\xff\xff\xff\xff\x00\x00\x00\x01\x00\x00\x1f\x40\x00\x00\x00\x01abc"))
	f.Add([]byte("\xff\xfb\x90\x00" + strings.Repeat("\x55", 413) + "\xff\xfb\x90\x00" + strings.Repeat("\x55", 413)))
	f.Add(WAV(make([]int16, 100), 383_999, true))
	f.Add(WAV(make([]int16, 100), 4001, true))
	f.Fuzz(func(t *testing.T, content []byte) {
		bounded.Check(t, bounded.Work{Bytes: 16<<20 + 4*uint64(len(content)), Time: 5 * time.Second}, func() {
			file, err := Open("", content, time.Second)
			if err != nil {
				return
			}
			if s, err := file.Decode(16000, len(content)%2 == 0); err == nil && s.Duration() > file.Duration()+time.Millisecond {
				t.Errorf("the headers promise %v, and the sound has %v", file.Duration(), s.Duration())
			}
		})
	})
}
