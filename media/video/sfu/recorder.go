package sfu

import (
	"math"
	"time"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
)

// recordedHeight is the size in which cameras are recorded. The first shared screen has its full size.
const recordedHeight = 360

// layerWait is how long a new track waits for its sender to start that size. Converters take a file's first size for all of it.
const layerWait = 2 * time.Second

// Recorder gets every source that the main room may see. Its methods and those of its tracks are called with the room locked,
// and must not block.
type Recorder interface {
	// StartTrack is called when a source is turned on or becomes visible.
	StartTrack(video.Source) RecordedTrack
}

// RecordedTrack is one unbroken stream in one codec. It begins with a key frame, and its picture size may change at any other.
type RecordedTrack interface {
	// Write takes a packet, whose payload it must copy. Retransmitted packets come up to 1.5 s late, and some never do.
	Write(video.Packet) (needsKeyFrame bool)
	End()
}

// recording feeds a Recorder.
type recording struct {
	recorder Recorder
	outputs  map[*track]*recordedOutput
}

type recordedOutput struct {
	output
	to      RecordedTrack
	startBy time.Duration
}

// SetRecorder starts or, with nil, ends a recording.
func (r *Room) SetRecorder(recorder Recorder) {
	r.lock()
	defer r.mu.Unlock()
	for _, t := range r.tracks {
		r.recording.end(t)
	}
	r.recording = nil
	if recorder != nil {
		r.recording = &recording{recorder, map[*track]*recordedOutput{}}
	}
	r.replan()
}

func (rec *recording) plan(o offer) {
	if rec == nil {
		return
	}
	receiver := selection.Receiver{Codecs: []video.Codec{video.VP8, video.H264}, Bandwidth: math.MaxInt,
		View: selection.View{Tiles: len(o.tracks), Height: recordedHeight}}
	for _, t := range o.tracks {
		if t.kind == video.Screen {
			receiver.StageHeight = maxHeight
		}
	}
	for _, choice := range selection.Select(o.candidates, receiver).Choices {
		if t := o.tracks[choice.Candidate]; choice.Layer == selection.Paused {
			rec.end(t)
		} else {
			t.want(choice.Wanted)
			if out := rec.outputOf(t); choice.Layer == choice.Wanted || t.room.now >= out.startBy {
				out.aim(t.layers[choice.Layer])
			}
		}
	}
}

func (rec *recording) outputOf(t *track) *recordedOutput {
	if rec.outputs[t] == nil {
		o := &recordedOutput{to: rec.recorder.StartTrack(t.source()), startBy: t.room.now + layerWait}
		o.write = func(p video.Packet) {
			if o.to.Write(p) {
				o.current.needsKeyFrame = true
			}
		}
		rec.outputs[t] = o
	}
	return rec.outputs[t]
}

func (rec *recording) end(t *track) {
	if rec != nil && rec.outputs[t] != nil {
		rec.outputs[t].aim(nil)
		rec.outputs[t].to.End()
		delete(rec.outputs, t)
	}
}
