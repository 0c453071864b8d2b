package baresip

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image/png"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// VideoCodec is a video codec by the name of its module.
type VideoCodec string

const (
	VP8  VideoCodec = "vp8"
	VP9  VideoCodec = "vp9"
	H264 VideoCodec = "avcodec"
)

// Colour is that of a picture, as bits for red, green and blue. The values are those of package browser.
type Colour string

const (
	Red, Cyan      Colour = "100", "011"
	Green, Magenta Colour = "010", "101"
	Blue, Yellow   Colour = "001", "110"
)

const (
	// snapshot is relative to the phone's directory, because baresip cuts long paths short.
	snapshot     = "seen.png"
	snapshotPoll = 20 * time.Millisecond
	// steadyFrames in a row are video, and not a single picture.
	steadyFrames = 3
)

func (o Options) videoConfiguration() string {
	if o.Camera == "" {
		return ""
	}
	lines := []string{
		"video_source\tfakevideo,nil", "video_display\tfakevideo,nil",
		"video_size\t320x180", "video_fps\t10", "video_bitrate\t200000",
		"module\tavfilter.so", "module\tfakevideo.so", "module\tsnapshot.so",
	}
	for _, c := range o.VideoCodecs {
		lines = append(lines, "module\t"+string(c)+".so")
	}
	return strings.Join(lines, "\n")
}

// paint gives the camera's picture its colour, for one call. The source avformat could do that too, but hangs when a second
// provisional response restarts it.
func (p *Phone) paint(ctx context.Context) error {
	if p.options.Camera == "" {
		return nil
	}
	rgb := strings.NewReplacer("0", "00", "1", "ff").Replace(string(p.options.Camera))
	_, err := p.control.command(ctx, "avfilter", "drawbox=color=0x"+rgb+":t=fill")
	return err
}

// Picture waits for the next frame that the phone decodes, and returns the colour above its centre.
func (p *Phone) Picture(ctx context.Context) (Colour, error) {
	path := filepath.Join(filepath.Dir(p.recordings), snapshot)
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	if _, err := p.control.command(ctx, "snapshot_recv", snapshot); err != nil {
		return "", err
	}
	for {
		content, _ := os.ReadFile(path) // it is missing or incomplete at first
		if picture, err := png.Decode(bytes.NewReader(content)); err == nil {
			r, g, b, _ := picture.At(picture.Bounds().Dx()/2, picture.Bounds().Dy()/3).RGBA()
			return Colour(fmt.Sprintf("%d%d%d", r>>15, g>>15, b>>15)), nil
		}
		if err := pace(ctx, snapshotPoll); err != nil {
			return "", fmt.Errorf("%s gets no picture: %w", p.options.Name, err)
		}
	}
}

// Sees waits until the phone decodes several new frames of a colour.
func (p *Phone) Sees(ctx context.Context, want Colour) error {
	var last Colour
	for frames := 0; frames < steadyFrames; {
		seen, err := p.Picture(ctx)
		if err != nil {
			return fmt.Errorf("waiting for colour %s, after %q: %w", want, last, err)
		}
		last, frames = seen, frames+1
		if seen != want {
			frames = 0
		}
	}
	return nil
}

// SeesNothing waits until the phone has decoded no frame for a time.
func (p *Phone) SeesNothing(ctx context.Context, d time.Duration) error {
	for ctx.Err() == nil {
		quiet, cancel := context.WithTimeout(ctx, d)
		_, err := p.Picture(quiet)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			return nil
		} else if err != nil && ctx.Err() == nil {
			return err
		}
	}
	return fmt.Errorf("%s still gets pictures: %w", p.options.Name, context.Cause(ctx))
}

// SetVideoDirection sends a re-INVITE with "sendrecv", "sendonly", "recvonly" or "inactive" for the video.
func (p *Phone) SetVideoDirection(ctx context.Context, direction string) error {
	_, err := p.control.command(ctx, "video_dir", direction)
	return err
}
