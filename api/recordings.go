package api

import (
	"context"
	"fmt"
	"io"
	"mime"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

type recordingResource struct {
	store    Recordings
	database *Database
	files    Files
	copies   Copies
	now      func() time.Time
	control  conferenceControl
}

func newRecordingResource(s *server) recordingResource {
	return recordingResource{
		store: s.Store, database: s.Database, files: s.Files, copies: s.Recordings.Copies, now: s.now, control: newConferenceControl(s),
	}
}

func registerRecordings(s *server) {
	h := newRecordingResource(s)
	register(s, endpoint{method: http.MethodGet, path: "/recordings", id: "list-recordings", tag: "Recordings",
		summary: "List recordings", access: auth.Reader}, withScope(h.listRecordings))
	register(s, endpoint{method: http.MethodGet, path: "/recordings/{recording}", id: "get-recording", tag: "Recordings",
		summary: "Show a recording and its segments", access: auth.Reader, errors: []int{http.StatusNotFound}}, h.getRecording)
	register(s, endpoint{method: http.MethodGet, path: "/recordings/{recording}/segments/{segment}/audio", id: "download-recording",
		tag: "Recordings", streaming: true, asks: true, audited: true,
		summary: "Download the audio of a segment",
		doc: "The mix, or one participant's track with participant=. Range requests (RFC 9110) are supported. " +
			"A segment that is still being written returns its audio so far.",
		access: auth.Manager, errors: []int{http.StatusNotFound, http.StatusRequestedRangeNotSatisfiable}}, h.downloadRecording)
	register(s, endpoint{method: http.MethodDelete, path: "/recordings/{recording}", id: "remove-recording", tag: "Recordings",
		summary: "Remove a recording", doc: "It disappears at once. Each node deletes its files within a minute, or when it restarts.",
		access: auth.Manager, errors: []int{http.StatusNotFound, http.StatusConflict}}, h.removeRecording)
	register(s, endpoint{method: http.MethodPost, path: "/conferences/{conference}/recording", id: "start-recording", tag: "Recordings",
		summary: "Start recording a conference",
		doc:     "Participants hear an announcement unless the room disables it. Nothing changes if a recording is already running.",
		access:  auth.Manager, status: http.StatusNoContent, errors: []int{http.StatusNotFound, http.StatusConflict}, asks: true},
		h.startRecording)
	register(s, endpoint{method: http.MethodDelete, path: "/conferences/{conference}/recording", id: "stop-recording", tag: "Recordings",
		summary: "Stop recording a conference", access: auth.Manager, errors: []int{http.StatusNotFound, http.StatusConflict}, asks: true},
		h.stopRecording)
	registerRecordedVideos(s)
	registerFilms(s)
	registerRecordingLinks(s)
}

// InRecording is a recording in a path.
type InRecording struct {
	Recording string `path:"recording" maxLength:"64" doc:"Id"`
}

func (in InRecording) id() store.RecordingID { return store.RecordingID(in.Recording) }

func recordingView(r store.Recording) v1.Recording {
	return v1.Recording{ID: string(r.ID), CustomerID: string(r.CustomerID), RoomID: string(r.RoomID), RoomName: r.RoomName,
		ConferenceID: string(r.ConferenceID), Format: string(r.Format), Tracks: r.Tracks, Announced: r.Announced, RetentionDays: r.Retention,
		StartedAt: r.StartedAt, StartedBy: r.StartedBy, StoppedAt: r.StoppedAt, StoppedBy: r.StoppedBy, Reason: string(r.Reason)}
}

func segmentView(s store.RecordingSegment) v1.RecordingSegment {
	view := v1.RecordingSegment{ID: string(s.ID), Number: s.Number, ConferenceID: string(s.ConferenceID), Node: placeView(s.Place),
		StartedAt: s.StartedAt, EndedAt: s.EndedAt, LengthSeconds: s.Length.Seconds(), Octets: s.Octets,
		Gaps: s.Gaps, GapSeconds: s.GapTime.Seconds(), Reason: string(s.Reason), Detail: s.Detail}
	for _, id := range s.Tracks {
		view.Tracks = append(view.Tracks, string(id))
	}
	return view
}

func (h recordingResource) listRecordings(ctx context.Context, scope store.Scope, in *struct {
	Tenant
	Recent
	SearchPaging
	Room       string `query:"room" maxLength:"64" doc:"Only those of this room: its id"`
	Conference string `query:"conference" maxLength:"64" doc:"Only those of this conference: its id"`
}) (*reply[v1.Page[v1.Recording]], error) {
	f := store.RecordingFilter{RoomID: store.RoomID(in.Room), ConferenceID: store.ConferenceID(in.Conference)}
	page := in.page()
	page.Newest = in.Newest
	rows, err := h.store.ListRecordings(ctx, scope, f, page)
	if err != nil {
		return nil, err
	}
	return pageOf(page, rows, func(r store.Recording) string { return string(r.ID) }, recordingView), nil
}

func (h recordingResource) getRecording(ctx context.Context, in *InRecording) (*reply[v1.RecordingDetail], error) {
	r, segments, err := h.store.Recording(ctx, auth.CallerOf(ctx).Scope, in.id())
	if err != nil {
		return nil, err
	}
	view := v1.RecordingDetail{Recording: recordingView(r), Segments: make([]v1.RecordingSegment, len(segments))}
	for i, g := range segments {
		view.Segments[i] = segmentView(g)
	}
	h.locateCopies(ctx, r.ID, view.Segments)
	return &reply[v1.RecordingDetail]{view}, nil
}

// locateCopies fills in where the finished segments are.
func (h recordingResource) locateCopies(ctx context.Context, id store.RecordingID, segments []v1.RecordingSegment) {
	var finished []store.SegmentID
	for _, g := range segments {
		if !g.EndedAt.IsZero() {
			finished = append(finished, store.SegmentID(g.ID))
		}
	}
	if h.copies == nil || len(finished) == 0 {
		return
	}
	found := h.copies.Locate(ctx, id, finished)
	for i, g := range segments {
		at := found[store.SegmentID(g.ID)]
		segments[i].InBucket = at.Bucket
		for _, node := range at.Nodes {
			segments[i].Copies = append(segments[i].Copies, placeView(node))
		}
	}
}

// mediaTypes are those of the formats (RFC 2361; RFC 7845 section 9).
var mediaTypes = map[store.RecordingFormat]string{store.FormatWAV: "audio/vnd.wave", store.FormatOgg: "audio/ogg; codecs=opus"}

// InSegment is a segment of a recording in a path.
type InSegment struct {
	InRecording
	Segment string `path:"segment" maxLength:"64" doc:"Id"`
}

// findSegment returns a segment in the caller's scope, with its recording.
func (h recordingResource) findSegment(ctx context.Context, in InSegment) (store.Recording, store.RecordingSegment, error) {
	var segments []store.RecordingSegment
	r, err := queryDatabase(ctx, h.database, func(ctx context.Context) (r store.Recording, err error) {
		r, segments, err = h.store.Recording(ctx, auth.CallerOf(ctx).Scope, in.id())
		return r, err
	})
	if err != nil {
		return r, store.RecordingSegment{}, err
	}
	setAuditObject(ctx, store.Object{Kind: "recording", ID: string(r.ID), Name: r.RoomName}, r.CustomerID)
	for _, g := range segments {
		if string(g.ID) == in.Segment {
			return r, g, nil
		}
	}
	return r, store.RecordingSegment{}, fmt.Errorf("segment %s of the recording: %w", in.Segment, store.ErrNotFound)
}

func (h recordingResource) downloadRecording(ctx context.Context, in *struct {
	InSegment
	Participant string `query:"participant" maxLength:"64" doc:"The participant whose track to download. Default: the mix"`
}) (*huma.StreamResponse, error) {
	r, g, err := h.findSegment(ctx, in.InSegment)
	if err != nil {
		return nil, err
	}
	file, err := h.files.Open(ctx, g, r.Format, store.ParticipantID(in.Participant))
	if err != nil {
		return nil, err
	}
	suffix := "." + string(r.Format)
	if in.Participant != "" {
		suffix = "-" + in.Participant + suffix
	}
	return serveSegmentFile(r, g, file, suffix, mediaTypes[r.Format]), nil
}

// serveSegmentFile answers with a file, or the requested ranges of it. suffix ends the name of the download.
func serveSegmentFile(r store.Recording, g store.RecordingSegment, file io.ReadSeekCloser, suffix, mediaType string) *huma.StreamResponse {
	name := fmt.Sprintf("%s-%03d%s", r.ID, g.Number, suffix)
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		defer file.Close()
		request, w := humachi.Unwrap(hc)
		w.Header().Set("Content-Type", mediaType)
		w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
		w.Header().Set("Cache-Control", "no-store")
		if !g.EndedAt.IsZero() {
			w.Header().Set("ETag", `"`+string(g.ID)+`"`) // it changes no more
		}
		http.ServeContent(w, request, "", time.Time{}, file)
	}}
}

func (h recordingResource) removeRecording(ctx context.Context, in *InRecording) (*empty, error) {
	who := auth.CallerOf(ctx)
	return &empty{}, h.store.RemoveRecording(ctx, who.Scope, in.id(), h.now(), authorOf(ctx).String())
}

func (h recordingResource) startRecording(ctx context.Context, in *struct {
	InConference
	Body v1.NewRecording
}) (*empty, error) {
	o := conference.RecordingOptions{Format: store.RecordingFormat(in.Body.Format), Tracks: in.Body.Tracks}
	return h.control.execute(ctx, in.id(), conference.Command{Verb: conference.Record, Recording: o})
}

func (h recordingResource) stopRecording(ctx context.Context, in *InConference) (*empty, error) {
	return h.control.execute(ctx, in.id(), conference.Command{Verb: conference.StopRecording})
}
