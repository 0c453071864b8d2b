package textlog

import "errors"

// MaxFiles and MaxFileBytes bound the files of a log. Other messages do not displace them.
const (
	MaxFiles     = 50
	MaxFileBytes = 250 << 20
)

// ErrFilesFull means that a file would exceed those bounds.
var ErrFilesFull = errors.New("the meeting has reached its limit of files")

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

// Fits reports whether a log with some files has room for another of a size.
func Fits(files []Message, size int64) bool {
	for _, m := range files {
		size += m.FileSize
	}
	return len(files) < MaxFiles && size <= MaxFileBytes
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
