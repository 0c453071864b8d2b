package recording

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

// noteSize is the preallocated size of segment.json in bytes, so that overwriting it at the segment's end needs no space.
const noteSize = 16 << 10

// maxDetail bounds the error text in segment.json.
const maxDetail = 1000

// gap is where audio is missing, in seconds from the segment's beginning.
type gap struct {
	At     float64 `json:"At"`
	Length float64 `json:"Length"`
}

// contents is the data of segment.json. It omits Segment.Tracks, which follows from the files.
type contents struct {
	Recording store.Recording        `json:"Recording"`
	Segment   store.RecordingSegment `json:"Segment"`
	Gaps      []gap                  `json:"Gaps,omitempty"`  // the first ones
	Video     bool                   `json:"Video,omitempty"` // the finished segment has video files
}

// note is an open segment.json.
type note struct {
	file handle
	contents
}

func createNote(d disk, name string, r store.Recording, s store.RecordingSegment) (*note, error) {
	f, err := d.create(name)
	if err != nil {
		return nil, fmt.Errorf("create recording metadata: %w", err)
	}
	n := &note{file: f, contents: contents{Recording: r, Segment: s}}
	if err := errors.Join(n.write(), f.Sync()); err != nil { // without it, a power cut would leave the audio useless
		return nil, errors.Join(fmt.Errorf("create recording metadata: %w", err), f.Close())
	}
	return n, nil
}

// end writes how the segment ended, and closes the file.
func (n *note) end(s store.RecordingSegment, gaps []gap) error {
	n.Segment, n.Gaps = s, gaps
	return errors.Join(n.write(), n.file.Sync(), n.file.Close())
}

func (n *note) write() error {
	text, err := n.encode()
	if err != nil {
		return err
	}
	_, err = n.file.WriteAt(text, 0)
	return err
}

// encode returns the JSON, padded with spaces.
func (c contents) encode() ([]byte, error) {
	c.Segment.Tracks = nil
	c.Segment.Detail = c.Segment.Detail[:min(len(c.Segment.Detail), maxDetail)]
	text, err := json.MarshalIndent(c, "", "  ")
	if err != nil {
		return nil, err
	}
	padded := bytes.Repeat([]byte(" "), max(noteSize, len(text)+1))
	copy(padded, text)
	padded[len(padded)-1] = '\n'
	return padded, nil
}
