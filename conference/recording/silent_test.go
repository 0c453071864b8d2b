package recording

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestASegmentThatCrashedBeforeItsFirstFrameCanBePlayed(t *testing.T) {
	for _, format := range []store.RecordingFormat{store.FormatWAV, store.FormatOgg} {
		for state, left := range map[string][]byte{"no file": nil, "an empty file": {}, "a torn header": []byte("RI")} {
			dir := t.TempDir()
			root, err := os.OpenRoot(dir)
			if err != nil {
				t.Fatal(err)
			}
			defer root.Close()
			n, err := createNote(realDisk{root}, noteName, store.Recording{Format: format}, store.RecordingSegment{StartedAt: t0})
			if err != nil {
				t.Fatal(err)
			}
			file := filepath.Join(dir, "mix."+string(format))
			if left != nil {
				err = os.WriteFile(file, left, 0o600)
			}
			if err := errors.Join(err, n.file.Close()); err != nil {
				t.Fatal(err)
			}
			c, err := recoverSegment(root, ".")
			if s := c.Segment; err != nil || s.Octets != sizeOf(t, file) || s.EndedAt.Sub(t0) > 20*time.Millisecond {
				t.Fatalf("%s, %s: %+v, %v", format, state, s, err)
			}
			if got, _, _, length := probe(t, file); got != string(format) || length != 20*time.Millisecond {
				t.Errorf("%s, %s: a player finds %v of %s", format, state, length, got)
			}
		}
	}
}
