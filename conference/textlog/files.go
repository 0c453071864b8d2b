package textlog

import (
	"errors"
	"time"
)

const (
	// MaxFiles and MaxFileBytes bound the files of a log. Other messages do not displace them.
	MaxFiles     = 70
	MaxFileBytes = 350 << 20
	// MaxFileSize is the highest limit that a node may set for one file.
	MaxFileSize = 250 << 20
)

// ErrFilesFull means that a file would exceed the log's bounds, or a share of its author.
var ErrFilesFull = errors.New("the meeting has no room for more of your files")

// Guest describes an author who is no moderator. Readers must not get it.
type Guest struct {
	Network string    `json:"network"` // see quota.Network
	Since   time.Time `json:"since"`   // when it was let in
}

// guestShares keep a guest from using up a log. A guest can join again under a new id, so the wider shares count the files that may
// be its own. Each share leaves room for the participants whom the guest cannot be.
var guestShares = []struct {
	files  int
	bytes  int64
	counts func(old, next Message) bool
}{
	{20, 100 << 20, sameAuthor},
	{40, 200 << 20, sameOrRejoined},
	{50, 250 << 20, sameNetwork}, // large, because a whole company may be behind one address
	{60, 300 << 20, func(old, _ Message) bool { return old.byGuest() }},
}

func sameAuthor(old, next Message) bool  { return old.From == next.From }
func sameNetwork(old, next Message) bool { return old.Guest.Network == next.Guest.Network }

func sameOrRejoined(old, next Message) bool {
	return sameAuthor(old, next) || sameNetwork(old, next) && old.At.Before(next.Guest.Since)
}

func (m Message) byGuest() bool { return m.Guest.Network != "" }

// IsFile reports whether the message stands for a shared file.
func (m Message) IsFile() bool { return m.FileSize > 0 }

// Files returns the messages that stand for files.
func (l *Log) Files() []Message {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.files()
}

func (l *Log) files() (files []Message) {
	for _, e := range l.entries {
		if e.IsFile() {
			files = append(files, e.Message)
		}
	}
	return files
}

// Fits reports whether a meeting with some files has room for the next one. A guest's last file may end above a share, because a
// node may allow files that are larger than the share.
func Fits(files []Message, next Message) bool {
	if next.byGuest() {
		for _, share := range guestShares {
			count, bytes := total(files, func(old Message) bool { return share.counts(old, next) })
			if count >= share.files || bytes >= share.bytes {
				return false
			}
		}
	}
	count, bytes := total(files, Message.IsFile)
	return count < MaxFiles && next.FileSize <= MaxFileBytes-bytes
}

func total(files []Message, counts func(Message) bool) (count int, bytes int64) {
	for _, m := range files {
		if counts(m) {
			count, bytes = count+1, bytes+m.FileSize
		}
	}
	return count, bytes
}

// displacedFirst orders entries by age, with files last.
func displacedFirst(a, b entry) int {
	switch {
	case a.IsFile() == b.IsFile():
		return a.At.Compare(b.At)
	case a.IsFile():
		return 1
	}
	return -1
}
