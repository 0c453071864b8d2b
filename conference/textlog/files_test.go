package textlog

import (
	"errors"
	"strconv"
	"testing"
	"time"
)

func TestFilesAreLimitedAndOutlastTexts(t *testing.T) {
	for size, fit := range map[int64]int{1: MaxFiles, MaxFileBytes / 2: 2} {
		var l Log
		for i := range 2 * fit { // each one twice
			if err := l.Post(t0, Message{ID: "file" + strconv.Itoa(i/2), FileSize: size, At: t0}); err != nil {
				t.Fatal(err)
			}
		}
		later := t0.Add(time.Hour)
		for i := range MaxMessages {
			err := l.Post(later, Message{ID: strconv.Itoa(i), At: later})
			if errors.Is(err, ErrBusy) != (i >= MaxMessages-fit) {
				t.Fatalf("text %d beside %d files: %v", i, fit, err)
			}
		}
		l.Merge(Message{ID: "displacing", At: later})
		if err := l.Post(later, Message{ID: "more", FileSize: 1, At: later}); !errors.Is(err, ErrFilesFull) || len(l.Files()) != fit {
			t.Errorf("%d of %d files are left, and one more gets %v", len(l.Files()), fit, err)
		}
	}
}
