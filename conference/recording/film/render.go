package film

import (
	"context"
	"errors"
	"fmt"
	"image"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/store"
)

var (
	errUnreadable = errors.New("a part of the recording is not available; try again later")
	errFFmpeg     = errors.New("ffmpeg has failed; the node's log has the reason")
)

// Files opens the files of segments, wherever they are.
type Files interface {
	Open(ctx context.Context, s store.RecordingSegment, f store.RecordingFormat, track store.ParticipantID) (io.ReadSeekCloser, error)
}

// renderer makes one film in a working directory.
type renderer struct {
	source   Source
	files    Files
	dir      string
	run      func(context.Context, *command) error
	makeRoom func(bytes int64) error
	progress func(time.Duration)
	logger   hclog.Logger

	canvas           image.Point
	names            bool
	sounds, pictures playlist
}

// playlist is the input of ffmpeg's format concat.
type playlist struct {
	files []string
	text  []byte
}

// add returns the name of the next file.
func (l *playlist) add(extension string, length time.Duration) string {
	name := fmt.Sprint(len(l.files), extension)
	l.files, l.text = append(l.files, name), fmt.Appendf(l.text, "file %s\nduration %.3f\n", name, length.Seconds())
	return name
}

// render writes filmFile.
func (r *renderer) render(ctx context.Context) (err error) {
	videos := make([][]videofiles.Entry, len(r.source.parts))
	for i, p := range r.source.parts {
		videos[i], err = recording.Videos(p.RecordingSegment, func(name string) (io.ReadSeekCloser, error) { return r.open(ctx, p, name) })
		if err != nil {
			return err
		}
	}
	r.canvas = canvasOf(slices.Concat(videos...))
	hasPicture := r.canvas != image.Point{}
	r.names = hasPicture && r.run(ctx, fontCommand()) == nil
	for i, p := range r.source.parts {
		err = r.addSound(ctx, p)
		if err == nil && hasPicture {
			err = r.addPictures(ctx, p, videos[i])
		}
		if err != nil {
			return err
		}
	}
	return r.join(ctx)
}

func (r *renderer) addSound(ctx context.Context, p part) error {
	format := r.source.Recording.Format
	name, err := recording.FileName(format, "")
	if err == nil {
		err = r.fetch(ctx, p, name, mixFile)
	}
	if err != nil {
		return err
	}
	return r.run(ctx, soundCommand(format, p.length, r.sounds.add(".wav", p.length)))
}

func (r *renderer) addPictures(ctx context.Context, p part, videos []videofiles.Entry) error {
	fetched := map[int]bool{}
	for _, s := range scenesOf(videos, p.length, r.canvas) {
		for _, t := range s.tiles {
			if fetched[t.video] {
				continue
			}
			fetched[t.video] = true
			name := []byte(tileName(videos[t.video].Name, r.source.language) + " ") // ffmpeg refuses an empty file
			if err := errors.Join(r.fetch(ctx, p, videos[t.video].File, videoFile(t.video)), r.write(nameFile(t.video), name)); err != nil {
				return err
			}
		}
		if err := r.addScene(ctx, s); err != nil {
			return err
		}
		r.progress(p.start + s.start + s.length)
	}
	return nil
}

// addScene leaves out the videos that ffmpeg fails on, so that no participant can prevent the film.
func (r *renderer) addScene(ctx context.Context, s scene) error {
	output := r.pictures.add(".mp4", s.length)
	draw := func(tiles ...tile) error {
		return r.run(ctx, sceneCommand(scene{s.start, s.length, tiles}, r.canvas, r.names, output))
	}
	if err := draw(s.tiles...); !errors.Is(err, errFFmpeg) {
		return err
	}
	var readable []tile
	for _, t := range s.tiles {
		switch err := draw(append(readable, t)...); {
		case err == nil:
			readable = append(readable, t)
		case errors.Is(err, errFFmpeg):
			r.logger.Warn("left an unreadable video out of a film's scene", "at", s.start, "error", err)
		default:
			return err
		}
	}
	return draw(readable...)
}

func (r *renderer) join(ctx context.Context) error {
	captions := []byte(withoutStyles.Replace(r.source.Captions()))
	err := errors.Join(r.write(captionsFile, captions), r.write(soundList, r.sounds.text), r.write(pictureList, r.pictures.text))
	if err != nil {
		return err
	}
	copied := int64(len(captions))
	for _, name := range r.pictures.files {
		info, err := os.Stat(filepath.Join(r.dir, name))
		if err != nil {
			return err
		}
		copied += info.Size()
	}
	return r.run(ctx, joinCommand(r.source.length, len(r.pictures.files) > 0, r.source.HasCaptions(), copied))
}

func (r *renderer) write(name string, content []byte) error {
	return os.WriteFile(filepath.Join(r.dir, name), content, 0o600)
}

func (r *renderer) open(ctx context.Context, p part, name string) (io.ReadSeekCloser, error) {
	format, track := recording.SplitFileName(name)
	file, err := r.files.Open(ctx, p.RecordingSegment, format, track)
	if err != nil {
		return nil, fmt.Errorf("%w: segment %d: %w", errUnreadable, p.Number, err)
	}
	return file, nil
}

// fetch copies even a local file, which may move to the bucket at any time.
func (r *renderer) fetch(ctx context.Context, p part, name, as string) error {
	from, err := r.open(ctx, p, name)
	if err != nil {
		return err
	}
	defer from.Close()
	size, err := from.Seek(0, io.SeekEnd)
	if err == nil {
		_, err = from.Seek(0, io.SeekStart)
	}
	if err == nil {
		err = r.makeRoom(size)
	}
	if err != nil {
		return err
	}
	to, err := os.Create(filepath.Join(r.dir, as))
	if err != nil {
		return err
	}
	const step = 16 << 20 // a local copy knows no context
	for ; size > 0 && err == nil && ctx.Err() == nil; size -= step {
		_, err = io.CopyN(to, from, min(size, step))
	}
	return errors.Join(err, ctx.Err(), to.Close())
}
