package recording

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"

	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/store"
)

const (
	// MetadataFile is the name of the file that describes a segment, in the segment's directory.
	MetadataFile = noteName
	// CopiesDir is the directory of package copies, next to those of the conferences.
	CopiesDir = "copies"
	// FilmsDir is that of package film.
	FilmsDir = "films"
)

// ErrUnfinished is returned for a segment that is being written, or that has not been repaired yet after a crash of its node.
var ErrUnfinished = errors.New("the segment is not finished")

// Finished is a segment whose files are final. Recording has the state from the segment's start.
type Finished struct {
	Recording store.Recording        `json:"Recording"`
	Segment   store.RecordingSegment `json:"Segment"`
}

// ReadFinished reads the description of the segment in a directory.
func ReadFinished(root *os.Root, folder string) (Finished, error) {
	metadata, err := root.ReadFile(path.Join(folder, noteName))
	if err != nil {
		return Finished{}, err
	}
	entries, err := fs.ReadDir(root.FS(), folder)
	if err != nil {
		return Finished{}, err
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return ParseFinished(metadata, names)
}

// ParseFinished builds a segment's description from the contents of its MetadataFile and the sorted names of its files.
func ParseFinished(metadata []byte, files []string) (f Finished, err error) {
	if err := json.Unmarshal(metadata, &f); err != nil {
		return f, fmt.Errorf("read %s: %w", noteName, err)
	}
	if f.Segment.EndedAt.IsZero() {
		return f, ErrUnfinished
	}
	for _, file := range files {
		if name, ok := audioName(file); ok && name != mixName {
			f.Segment.Tracks = append(f.Segment.Tracks, store.ParticipantID(name))
		}
	}
	return f, nil
}

// IsSegmentFile reports whether a file of this name is part of a segment.
func IsSegmentFile(name string) bool {
	_, audio := audioName(name)
	_, video := videofiles.CodecOf(name)
	return (audio || video || name == noteName || name == videofiles.IndexFile) && !strings.ContainsAny(name, `/\`)
}

// SplitFileName is the inverse of FileName. Nodes ask one another for any file of a segment by these two parts.
func SplitFileName(name string) (store.RecordingFormat, store.ParticipantID) {
	extension := path.Ext(name)
	return store.RecordingFormat(strings.TrimPrefix(extension, ".")), store.ParticipantID(strings.TrimSuffix(name, extension))
}

// FileName returns the file name of a participant's track, or of the mix if track is empty. It returns store.ErrNotFound if
// track is not valid in a file name.
func FileName(f store.RecordingFormat, track store.ParticipantID) (string, error) {
	name := mixName
	if track != "" {
		name = string(track)
	}
	name += "." + string(f)
	if !IsSegmentFile(name) {
		return "", fmt.Errorf("file %q of the segment: %w", name, store.ErrNotFound)
	}
	return name, nil
}
