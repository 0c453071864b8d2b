package film

import (
	"cmp"
	"image"
	"math"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/media/video"
)

const (
	frameRate = 25
	frameTime = time.Second / frameRate
	// minScene bounds the runs of ffmpeg that participants can cause, and maxScene the wait of other customers.
	minScene, maxScene = time.Second, time.Minute
	// voiceDelay holds pictures back. They are timed by their arrival, whereas voices pass a jitter buffer first.
	voiceDelay = 40 * time.Millisecond
	// The most pictures in a grid, and in the column beside a screen.
	maxGrid, maxColumn = 16, 5
)

// The larger size has room for a screen of 1280 pixels beside the cameras.
var cameraCanvas, screenCanvas = image.Pt(1280, 720), image.Pt(1600, 900)

func wholeFrames(d time.Duration) time.Duration { return (d + frameTime - 1).Truncate(frameTime) }

// scene is a span of a segment with one layout.
type scene struct {
	start, length time.Duration
	tiles         []tile
}

type tile struct {
	video    int           // an index of the segment's videos
	position time.Duration // in its file, at the scene's start
	area     image.Rectangle
}

// canvasOf returns the size of a film, which is zero without videos.
func canvasOf(videos []videofiles.Entry) (size image.Point) {
	for _, v := range videos {
		if v.Source.Kind == video.Screen {
			return screenCanvas
		}
		size = cameraCanvas
	}
	return size
}

// scenesOf divides a segment.
func scenesOf(videos []videofiles.Entry, length time.Duration, canvas image.Point) (scenes []scene) {
	for at := time.Duration(0); at < length; {
		on, screen, change := videosAt(videos, at-voiceDelay)
		s := scene{start: at, length: min(max(wholeFrames(change), minScene), length-at)}
		for i, area := range layout(len(on), screen, canvas) {
			s.tiles = append(s.tiles, tile{on[i], at - voiceDelay - videos[on[i]].Periods[0].Start, area})
		}
		scenes = append(scenes, s)
		at += s.length
	}
	return scenes
}

// videosAt returns the videos that are on, and the time until that changes, up to maxScene. Screens come first, in the order in which
// they were shared.
func videosAt(videos []videofiles.Entry, at time.Duration) (on []int, screen bool, change time.Duration) {
	change = maxScene
	rank := map[int]time.Duration{}
	for i, v := range videos {
		current := slices.IndexFunc(v.Periods, func(p videofiles.Period) bool { return p.End == 0 || p.End > at })
		if current < 0 {
			continue
		}
		p := v.Periods[current]
		if p.Start > at {
			change = min(change, p.Start-at)
			continue
		}
		if p.End != 0 {
			change = min(change, p.End-at)
		}
		on, rank[i] = append(on, i), math.MaxInt64
		if v.Source.Kind == video.Screen {
			screen, rank[i] = true, p.Start
		}
	}
	slices.SortStableFunc(on, func(a, b int) int { return cmp.Compare(rank[a], rank[b]) })
	return on, screen, change
}

// layout returns the areas of as many of n pictures as fit.
func layout(n int, screen bool, canvas image.Point) []image.Rectangle {
	if !screen || n == 1 {
		n = min(n, maxGrid)
		return grid(n, int(math.Ceil(math.Sqrt(float64(n)))), image.Rectangle{Max: canvas})
	}
	edge := canvas.X - canvas.X/maxColumn
	column := grid(min(n-1, maxColumn), 1, image.Rect(edge, 0, canvas.X, canvas.Y))
	return append([]image.Rectangle{image.Rect(0, 0, edge, canvas.Y)}, column...)
}

// grid centres n cells of 16:9 in an area.
func grid(n, columns int, in image.Rectangle) (cells []image.Rectangle) {
	for i := range n {
		width := (in.Dx() / columns) &^ 1
		height := (width * 9 / 16) &^ 1
		row, rows := i/columns, (n+columns-1)/columns
		x := in.Min.X + (in.Dx()-min(columns, n-row*columns)*width)/2 + i%columns*width
		y := in.Min.Y + (in.Dy()-rows*height)/2 + row*height
		cells = append(cells, image.Rect(x, y, x+width, y+height))
	}
	return cells
}
