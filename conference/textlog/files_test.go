package textlog

import (
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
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

func TestAGuestLeavesRoomForTheFilesOfOthers(t *testing.T) {
	for size, margin := range map[int64]int{1: 10, 25 << 20: 2} {
		var l Log
		for i, step := range []struct {
			author  store.ParticipantID
			network string
			early   bool // it has been there from the start
			want    int
		}{
			{"guest", "office", false, 2 * margin},
			{"guest, rejoined", "office", false, 2 * margin},
			{"guest, rejoined again", "office", false, 0},
			{"colleague", "office", true, margin},
			{"guest, in another tab", "office", true, 0},
			{"outsider", "home", false, margin},
			{"guest, by another address", "mobile", false, 0},
			{"moderator", "", false, margin},
		} {
			now := t0.Add(time.Duration(i) * time.Minute)
			m := Message{From: step.author, At: now, FileSize: size, Guest: Guest{Network: step.network, Since: now}}
			if step.early {
				m.Guest.Since = t0
			}
			posted := 0
			for n := range MaxFiles {
				if m.ID = string(step.author) + strconv.Itoa(n); l.Post(now, m) == nil {
					posted++
				}
			}
			if posted != step.want {
				t.Errorf("%s posts %d files of %d bytes, want %d", step.author, posted, size, step.want)
			}
		}
	}
}

func TestAGuestMayShareAFileOfTheLargestSize(t *testing.T) {
	guest := Guest{Network: "office"}
	if !Fits([]Message{{FileSize: 1, Guest: guest}}, Message{FileSize: MaxFileSize, Guest: guest}) {
		t.Error("it does not fit")
	}
}
