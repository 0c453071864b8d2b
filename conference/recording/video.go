package recording

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/store"
)

const (
	// Video leaves videoReserve times Config.MinFree on the disk, and at least minVideoReserve bytes. So it stops well before copies
	// are refused, at twice MinFree, and before audio ends.
	videoReserve, minVideoReserve = 4, 256 << 20
	// maxMetadata is more than the largest index of videos, in bytes.
	maxMetadata = 4 << 20
)

// Video returns the recorder of the segment's cameras and screens. It ends with the segment.
func (s *Segment) Video() *videofiles.Recorder { return s.video }

func (r *Recorder) videoMinFree() uint64 { return max(videoReserve*r.config.MinFree, minVideoReserve) }

// Spare returns the bytes that a cache may take without ending any recording's video soon. It is negative if the cache should shrink.
func (r *Recorder) Spare() (int64, error) {
	free, err := r.disk.free()
	return int64(free) - int64(r.videoMinFree()+r.videoMinFree()/4), err
}

func newVideoRecorder(s *Segment) *videofiles.Recorder {
	r := s.recorder
	return videofiles.New(videofiles.Config{
		Root: r.root, Folder: s.row.Path, Position: s.length, Name: s.spec.Name, Logger: r.config.Logger,
		CheckSpace: func() error { return checkSpace(r.disk, "video", r.videoMinFree()) },
		Failed: func(err error) {
			r.failures.Add(1)
			r.config.Logger.Error("video recording failed; audio is still recorded", "recording", s.row.RecordingID, "segment", s.row.Number,
				"error", err)
		},
	})
}

// Videos lists the video files of a segment. open opens one of its files, wherever it is.
func Videos(s store.RecordingSegment, open func(name string) (io.ReadSeekCloser, error)) (list []videofiles.Entry, err error) {
	read := func(name string, into any) error {
		f, err := open(name)
		if errors.Is(err, store.ErrNotFound) {
			return nil
		} else if err != nil {
			return err
		}
		defer f.Close()
		if err := json.NewDecoder(io.LimitReader(f, maxMetadata)).Decode(into); err != nil {
			return fmt.Errorf("read %s of the segment: %w", name, err)
		}
		return nil
	}
	// Any one copy can tell that there is no video, whereas a search for a missing index fails while a node is down.
	if !s.EndedAt.IsZero() {
		var c contents
		if err := read(noteName, &c); err != nil || !c.Video {
			return nil, err
		}
	}
	err = read(videofiles.IndexFile, &list)
	return list, err
}
