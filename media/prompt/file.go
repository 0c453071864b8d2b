package prompt

import (
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/media/soundfile"
)

// soundExtensions identify sound files. Unsupported formats are listed so that they are refused, not silently ignored.
var soundExtensions = []string{
	".wav", ".wave", ".au", ".snd", ".mp3", ".ogg", ".opus", ".flac", ".m4a", ".aac",
	".wma", ".aif", ".aiff", ".gsm", ".raw", ".pcm", ".al", ".alaw", ".ul", ".ulaw", ".g729",
}

func isSound(name string) bool {
	return slices.Contains(soundExtensions, strings.ToLower(path.Ext(name)))
}

// FileID returns the prompt ID of a file in a language's folder, or false if it is not a sound file.
func FileID(name string) (ID, bool) {
	return ID(stem(name)), isSound(name) && !strings.HasPrefix(name, ".")
}

// stem returns a file's name without folder and extension.
func stem(name string) string {
	base := path.Base(name)
	return strings.TrimSuffix(base, path.Ext(base))
}

// longest bounds what a wrong file can cost.
const longest = 20 * time.Minute

// read returns the recording of a sound file. An operator's file is decoded now, so that a wrong one stops the start, and a
// truncated one is noted.
func (l *loader) read(tree fs.FS, name string, e edge) (recording, error) {
	if l.known == nil {
		return builtInRecording(tree, name, e), nil
	}
	s, err := decodeFile(tree, name)
	if err != nil {
		return recording{}, err
	}
	if s.Wanted > s.Duration() {
		l.note("%s is truncated: its header says %.2f s, and it holds %.2f s; copy it again", name, s.Wanted.Seconds(), s.Duration().Seconds())
	}
	narrow, wide := bothRates(s, e)
	return newRecording(narrow, wide, e), nil
}

// builtInRecording decodes its file on first use: a node plays few of the built-in prompts, and all of them would delay its start.
func builtInRecording(tree fs.FS, name string, e edge) recording {
	return lazyRecording(func() (narrow, wide []int16) {
		s, err := decodeFile(tree, name)
		if err != nil {
			panic(fmt.Errorf("decode a built-in prompt: %w", err)) // the file is part of the program, and a test decodes each
		}
		return bothRates(s, e)
	}, e)
}

func decodeFile(tree fs.FS, name string) (soundfile.Sound, error) {
	content, err := readBounded(tree, name)
	if err != nil {
		return soundfile.Sound{}, fmt.Errorf("%s: %w", name, err)
	}
	s, err := soundfile.Decode(name, content, longest)
	if err != nil {
		return soundfile.Sound{}, fmt.Errorf("%s %w", name, err)
	}
	return s, nil
}

func bothRates(s soundfile.Sound, e edge) (narrow, wide []int16) {
	if s.Rate == Narrowband {
		narrow = s.PCM()
		return narrow, upsample(narrow, e)
	}
	wide = s.At(Wideband, e == loop).PCM()
	return downsample(wide, e), wide
}

func readBounded(tree fs.FS, name string) ([]byte, error) {
	f, err := tree.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, maxFileSize+1))
	if err != nil {
		return nil, err
	}
	if len(content) > maxFileSize {
		return nil, fmt.Errorf("is larger than %d MiB: shorten it", maxFileSize>>20)
	}
	return content, nil
}
