package earlymedia

import (
	"slices"
	"testing"
	"time"
)

func TestQueueKeepsTheNewestFramesAndThenRunsDry(t *testing.T) {
	var q queue
	const dry = -1
	read := func(now time.Duration) int16 {
		pcm := []int16{99, 99}
		if q.Read(pcm, now) == 0 {
			return dry
		}
		return pcm[0]
	}
	got := []int16{read(0)}
	for i := range int16(queuedFrames + 2) {
		q.write([]int16{i + 1}, 0)
	}
	for range queuedFrames + 1 {
		got = append(got, read(0))
	}
	q.write([]int16{7}, 0)
	got = append(got, read(lingerTime))
	q.write([]int16{8}, lingerTime)
	if got, want := append(got, read(lingerTime)), []int16{dry, 3, 4, 5, 6, 0, dry, 8}; !slices.Equal(got, want) {
		t.Errorf("read %v, want %v", got, want)
	}
}
