package videofiles

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"time"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/frame"
	"github.com/conclave-voice/conclave/media/video/matroska"
)

const (
	maxFiles = 256
	// A file grows by at most maxRate bytes a second on average, so that one sender cannot fill the disk.
	maxRate, maxBurst = 1_000_000, 8 << 20
	flushInterval     = time.Second
)

// Reasons why a part of the video is left out.
var (
	errSlowDisk = errors.New("the disk was too slow, so some pictures freeze")
	errTooMany  = fmt.Errorf("only the first %d cameras and screens of a segment are recorded", maxFiles)
	errTooFast  = fmt.Errorf("a source exceeded %d Mbit/s, so its picture freezes", maxRate*8/1_000_000)
)

// writer belongs to the recorder's goroutine.
type writer struct {
	Config
	streams      map[*Track]*stream
	files        map[string]*file // by name
	index        []*Entry
	indexChanged bool
	nextFlush    time.Duration
	omitted      error
}

// stream is the writer's side of a Track.
type stream struct {
	source    video.Source
	assembler frame.Assembler
	file      *file // nil before the first frame
	skipping  bool  // up to the next key frame
}

type file struct {
	Entry
	codec  video.Codec
	handle *os.File
	muxer  *matroska.Writer
}

func newWriter(c Config) *writer {
	return &writer{Config: c, streams: map[*Track]*stream{}, files: map[string]*file{}}
}

// write handles the events up to now.
func (w *writer) write(events []event, now time.Duration) error {
	if err := w.CheckSpace(); err != nil {
		return err
	}
	for _, e := range events {
		if err := w.handle(e); err != nil {
			return err
		}
	}
	for t, s := range w.streams {
		if err := w.writeFrames(s, now); err != nil {
			return err
		}
		t.broken.Store(s.assembler.NeedsKeyFrame())
	}
	if now < w.nextFlush {
		return nil
	}
	w.nextFlush = now + flushInterval
	for _, f := range w.files {
		if err := f.muxer.Flush(); err != nil {
			return err
		}
	}
	return w.writeIndex()
}

func (w *writer) handle(e event) error {
	s := w.streams[e.track]
	if s == nil {
		s = &stream{source: e.track.source}
		w.streams[e.track] = s
	}
	if !e.end {
		s.assembler.Push(e.packet, e.at)
		return w.writeFrames(s, e.at)
	}
	delete(w.streams, e.track)
	defer w.turnOff(s, e.at)
	if err := w.writeFrames(s, e.at+frame.RepairTime); err != nil || s.file == nil {
		return err
	}
	return s.file.muxer.Flush()
}

func (w *writer) writeFrames(s *stream, now time.Duration) error {
	for _, f := range s.assembler.Pop(now) {
		s.skipping = s.skipping && !f.Key
		if s.skipping {
			continue
		}
		if err := w.writeFrame(s, f); err == errTooMany || err == errTooFast {
			w.omitted, s.skipping = err, true
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) writeFrame(s *stream, f frame.Frame) (err error) {
	if s.file == nil || s.file.codec != f.Codec {
		w.turnOff(s, f.At)
		name := fileName(s.source, f.Codec)
		s.file = w.files[name]
		if s.file == nil {
			s.file, err = w.create(name, s.source, f)
			return err
		}
		s.file.turnOn(f.At)
		w.indexChanged = true
	}
	if age := f.At - s.file.Periods[0].Start; s.file.muxer.Size() > maxBurst+int64(age.Seconds()*maxRate) {
		return errTooFast
	}
	return s.file.muxer.Write(f)
}

func (w *writer) turnOff(s *stream, at time.Duration) {
	if s.file != nil {
		s.file.turnOff(at)
		s.file, w.indexChanged = nil, true
	}
}

func (w *writer) create(name string, source video.Source, first frame.Frame) (*file, error) {
	if len(w.files) >= maxFiles {
		return nil, errTooMany
	}
	if err := w.Root.MkdirAll(w.Folder, 0o700); err != nil {
		return nil, err
	}
	handle, err := w.Root.OpenFile(path.Join(w.Folder, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	muxer, err := matroska.NewWriter(handle, first)
	if err != nil {
		return nil, errors.Join(err, handle.Close(), w.Root.Remove(path.Join(w.Folder, name)))
	}
	f := &file{Entry: Entry{File: name, Source: source, Name: w.Name(source.Participant)}, codec: first.Codec, handle: handle, muxer: muxer}
	f.turnOn(first.At)
	w.files[name], w.index, w.indexChanged = f, append(w.index, &f.Entry), true
	return f, nil
}

// writeIndex replaces the index atomically, so that a crash or a full disk leaves the previous one.
func (w *writer) writeIndex() error {
	if !w.indexChanged {
		return nil
	}
	name := path.Join(w.Folder, IndexFile)
	f, err := w.Root.OpenFile(name+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(f).Encode(w.index), f.Sync(), f.Close()); err != nil {
		return err
	}
	w.indexChanged = false
	return w.Root.Rename(name+".new", name)
}

func (w *writer) size() (bytes int64) {
	for _, f := range w.files {
		bytes += f.muxer.Size()
	}
	return bytes
}

// endStreams writes the last frames of the sources that are still on.
func (w *writer) endStreams() error {
	for t := range w.streams {
		if err := w.handle(event{track: t, at: w.Position(), end: true}); err != nil {
			return err
		}
	}
	return nil
}

// close makes the files final, also after an error.
func (w *writer) close() (err error) {
	for _, s := range w.streams {
		w.turnOff(s, w.Position())
	}
	for _, f := range w.files {
		err = cmp.Or(err, f.handle.Sync(), f.handle.Close())
	}
	return cmp.Or(err, w.writeIndex())
}
