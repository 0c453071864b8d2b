package recordings

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/store"
)

// recordedVideos serves the video files of recordings.
type recordedVideos struct {
	files      backend.Files
	recordings recordingResource
}

var videoMediaTypes = map[video.Codec]string{video.VP8: "video/webm", video.H264: "video/x-matroska"}

func registerRecordedVideos(s *rest.Server) {
	h := recordedVideos{files: s.Files, recordings: newRecordingResource(s)}
	const path = "/recordings/{recording}/segments/{segment}/videos"
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path, ID: "list-recorded-videos", Tag: "Recordings", Asks: true,
		Summary: "List the video files of a segment", Doc: "One for each camera and each shared screen. They have no sound.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound}}, h.list)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path + "/{video}", ID: "download-recorded-video", Tag: "Recordings",
		Streaming: true, Asks: true, Audited: true, Summary: "Download a video file of a segment",
		Doc:    "Range requests (RFC 9110) are supported. A segment that is still being written returns its video so far.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusRequestedRangeNotSatisfiable}}, h.download)
}

func (h recordedVideos) open(ctx context.Context, g store.RecordingSegment, name string) (io.ReadSeekCloser, error) {
	format, track := recording.SplitFileName(name)
	return h.files.Open(ctx, g, format, track)
}

func (h recordedVideos) list(ctx context.Context, in *InSegment) (*rest.Reply[v1.RecordedVideos], error) {
	_, g, err := h.recordings.findSegment(ctx, *in)
	if err != nil {
		return nil, err
	}
	entries, err := recording.Videos(g, func(name string) (io.ReadSeekCloser, error) { return h.open(ctx, g, name) })
	if err != nil {
		return nil, err
	}
	videos := make([]v1.RecordedVideo, len(entries))
	for i, e := range entries {
		videos[i] = recordedVideoView(e)
	}
	return &rest.Reply[v1.RecordedVideos]{Body: v1.RecordedVideos{Items: videos}}, nil
}

func recordedVideoView(e videofiles.Entry) v1.RecordedVideo {
	codec, _ := videofiles.CodecOf(e.File)
	view := v1.RecordedVideo{File: e.File, ParticipantID: e.Source.Participant, Name: e.Name,
		Kind: e.Source.Kind.String(), Codec: codec.String()}
	for i, p := range e.Periods {
		if i == 0 {
			view.OffsetSeconds = p.Start.Seconds()
		}
		view.Periods = append(view.Periods, v1.VideoPeriod{StartSeconds: p.Start.Seconds(), EndSeconds: p.End.Seconds()})
	}
	return view
}

func (h recordedVideos) download(ctx context.Context, in *struct {
	InSegment
	Video string `path:"video" maxLength:"128" doc:"The file's name, as listed"`
}) (*huma.StreamResponse, error) {
	r, g, err := h.recordings.findSegment(ctx, in.InSegment)
	if err != nil {
		return nil, err
	}
	codec, ok := videofiles.CodecOf(in.Video)
	if !ok {
		return nil, fmt.Errorf("video %q of the segment: %w", in.Video, store.ErrNotFound)
	}
	file, err := h.open(ctx, g, in.Video)
	if err != nil {
		return nil, err
	}
	return serveSegmentFile(r, g, file, "-"+in.Video, videoMediaTypes[codec]), nil
}
