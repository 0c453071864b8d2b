package recordings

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
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/conferences"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

type recordingResource struct {
	store    backend.Recordings
	database *backend.Database
	files    backend.Files
	copies   backend.Copies
	now      func() time.Time
	control  conferences.Control
}

func newRecordingResource(s *rest.Server) recordingResource {
	return recordingResource{
		store: s.Store, database: s.Database, files: s.Files, copies: s.Recordings.Copies, now: s.Now, control: conferences.NewControl(s),
	}
}

func registerRecordings(s *rest.Server) {
	h := newRecordingResource(s)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/recordings", ID: "list-recordings", Tag: "Recordings",
		Summary: "List recordings", Access: auth.Reader}, rest.WithScope(h.listRecordings))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/recordings/{recording}", ID: "get-recording", Tag: "Recordings",
		Summary: "Show a recording and its segments", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, h.getRecording)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/recordings/{recording}/segments/{segment}/audio", ID: "download-recording",
		Tag: "Recordings", Streaming: true, Asks: true, Audited: true,
		Summary: "Download the audio of a segment",
		Doc: "The mix, or one participant's track with participant=. Range requests (RFC 9110) are supported. " +
			"A segment that is still being written returns its audio so far.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusRequestedRangeNotSatisfiable}}, h.downloadRecording)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/recordings/{recording}", ID: "remove-recording", Tag: "Recordings",
		Summary: "Remove a recording", Doc: "It disappears at once. Each node deletes its files within a minute, or when it restarts.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.removeRecording)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/conferences/{conference}/recording", ID: "start-recording",
		Tag:     "Recordings",
		Summary: "Start recording a conference",
		Doc:     "Participants hear an announcement unless the room disables it. Nothing changes if a recording is already running.",
		Access:  auth.Manager, Status: http.StatusNoContent, Errors: []int{http.StatusNotFound, http.StatusConflict}, Asks: true},
		h.startRecording)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/conferences/{conference}/recording", ID: "stop-recording",
		Tag:     "Recordings",
		Summary: "Stop recording a conference", Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}, Asks: true},
		h.stopRecording)
	registerRecordedVideos(s)
	registerFilms(s)
	registerUserRecordings(s)
	registerRecordingLinks(s)
}

// InRecording is a recording in a path.
type InRecording struct {
	Recording string `path:"recording" maxLength:"64" doc:"Id"`
}

func (in InRecording) ID() store.RecordingID { return store.RecordingID(in.Recording) }

func View(r store.Recording) v1.Recording {
	return v1.Recording{ID: string(r.ID), CustomerID: string(r.CustomerID), RoomID: string(r.RoomID), RoomName: r.RoomName,
		ConferenceID: string(r.ConferenceID), Format: string(r.Format), Tracks: r.Tracks, Announced: r.Announced, RetentionDays: r.Retention,
		StartedAt: r.StartedAt, StartedBy: r.StartedBy, StoppedAt: r.StoppedAt, StoppedBy: r.StoppedBy, Reason: string(r.Reason),
		CallID: string(r.Call)}
}

func detailView(r store.Recording, segments []store.RecordingSegment) v1.RecordingDetail {
	view := v1.RecordingDetail{Recording: View(r), Segments: make([]v1.RecordingSegment, len(segments))}
	for i, g := range segments {
		view.Segments[i] = segmentView(g)
	}
	return view
}

func segmentView(s store.RecordingSegment) v1.RecordingSegment {
	view := v1.RecordingSegment{ID: string(s.ID), Number: s.Number, ConferenceID: string(s.ConferenceID), Node: rest.PlaceView(s.Place),
		StartedAt: s.StartedAt, EndedAt: s.EndedAt, LengthSeconds: s.Length.Seconds(), Octets: s.Octets,
		Gaps: s.Gaps, GapSeconds: s.GapTime.Seconds(), Reason: string(s.Reason), Detail: s.Detail}
	for _, id := range s.Tracks {
		view.Tracks = append(view.Tracks, string(id))
	}
	return view
}

func (h recordingResource) listRecordings(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.Recent
	rest.SearchPaging
	OfCalls
	Room       string `query:"room" maxLength:"64" doc:"Only those of this room: its id"`
	Conference string `query:"conference" maxLength:"64" doc:"Only those of this conference: its id"`
}) (*rest.Reply[v1.Page[v1.Recording]], error) {
	f := store.RecordingFilter{RoomID: store.RoomID(in.Room), ConferenceID: store.ConferenceID(in.Conference), Calls: in.roots()}
	page := in.Page()
	page.Newest = in.Newest
	rows, err := h.store.ListRecordings(ctx, scope, f, page)
	if err != nil {
		return nil, err
	}
	return rest.PageOf(page, rows, func(r store.Recording) string { return string(r.ID) }, View), nil
}

func (h recordingResource) getRecording(ctx context.Context, in *InRecording) (*rest.Reply[v1.RecordingDetail], error) {
	r, segments, err := h.store.Recording(ctx, auth.CallerOf(ctx).Scope, in.ID())
	if err != nil {
		return nil, err
	}
	view := detailView(r, segments)
	h.locateCopies(ctx, r.ID, view.Segments)
	return &rest.Reply[v1.RecordingDetail]{Body: view}, nil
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
			segments[i].Copies = append(segments[i].Copies, rest.PlaceView(node))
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
	r, err := backend.Query(ctx, h.database, func(ctx context.Context) (r store.Recording, err error) {
		r, segments, err = h.store.Recording(ctx, auth.CallerOf(ctx).Scope, in.ID())
		return r, err
	})
	if err != nil {
		return r, store.RecordingSegment{}, err
	}
	g, err := in.pick(ctx, r, segments)
	return r, g, err
}

// pick returns the segment, and makes its recording the object of the audit entry.
func (in InSegment) pick(ctx context.Context, r store.Recording, segments []store.RecordingSegment) (store.RecordingSegment, error) {
	rest.SetAuditObject(ctx, store.Object{Kind: "recording", ID: string(r.ID), Name: r.RoomName}, r.CustomerID)
	for _, g := range segments {
		if string(g.ID) == in.Segment {
			return g, nil
		}
	}
	return store.RecordingSegment{}, fmt.Errorf("segment %s of the recording: %w", in.Segment, store.ErrNotFound)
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

func (h recordingResource) removeRecording(ctx context.Context, in *InRecording) (*rest.Empty, error) {
	who := auth.CallerOf(ctx)
	return &rest.Empty{}, h.store.RemoveRecording(ctx, who.Scope, in.ID(), h.now(), rest.AuthorOf(ctx).String())
}

func (h recordingResource) startRecording(ctx context.Context, in *struct {
	conferences.InConference
	Body v1.NewRecording
}) (*rest.Empty, error) {
	o := conference.RecordingOptions{Format: store.RecordingFormat(in.Body.Format), Tracks: in.Body.Tracks}
	return h.control.Execute(ctx, in.ID(), conference.Command{Verb: conference.Record, Recording: o})
}

func (h recordingResource) stopRecording(ctx context.Context, in *conferences.InConference) (*rest.Empty, error) {
	return h.control.Execute(ctx, in.ID(), conference.Command{Verb: conference.StopRecording})
}
