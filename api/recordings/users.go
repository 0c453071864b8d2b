package recordings

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// userRecordings has the handlers by which a SIP user or an employee hears its own calls. It can neither remove nor share them.
type userRecordings struct {
	recordingResource
	replica backend.Copy
	realm   string
}

func registerUserRecordings(s *rest.Server) {
	const path = "/sip-users/{username}/recordings"
	h, missing := userRecordings{newRecordingResource(s), s.Copy, s.Realm}, []int{http.StatusNotFound}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path, ID: "list-user-recordings", Tag: "Recordings",
		Summary: "List the recordings of a SIP user's calls", Access: auth.Reader, Errors: missing}, h.list)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path + "/{recording}", ID: "get-user-recording", Tag: "Recordings",
		Summary: "Show a recording of a SIP user's call", Access: auth.Reader, Errors: missing}, h.get)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path + "/{recording}/segments/{segment}/audio",
		ID: "download-user-recording", Tag: "Recordings", Streaming: true, Asks: true, Audited: true,
		Summary: "Download a segment of a recording of a SIP user's call",
		Access:  auth.Manager, Errors: []int{http.StatusNotFound, http.StatusRequestedRangeNotSatisfiable}}, h.download)
}

// OfCalls filters recordings by their phone calls.
type OfCalls struct {
	Calls []string `query:"call" maxItems:"100" doc:"Only those of these calls: the ids of their first legs, separated by commas"`
}

func (in OfCalls) roots() (ids []store.CallID) {
	for _, id := range in.Calls {
		ids = append(ids, store.CallID(id))
	}
	return ids
}

func (h userRecordings) list(ctx context.Context, in *struct {
	lookup.InUser
	rest.Recent
	rest.Paging
	OfCalls
}) (*rest.Reply[v1.Page[v1.Recording]], error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, in.Username)
	if err != nil {
		return nil, err
	}
	page := in.Page()
	page.Newest = in.Newest
	rows, err := h.store.ListRecordings(ctx, store.Scope{CustomerID: customer}, store.RecordingFilter{Calls: in.roots(), User: u.Key()}, page)
	if err != nil {
		return nil, err
	}
	view := func(r store.Recording) v1.Recording { return View(withoutParties(r)) }
	return rest.PageOf(page, rows, func(r store.Recording) string { return string(r.ID) }, view), nil
}

// withoutParties hides a recording's name, which may have the private number that a colleague forwards calls to.
func withoutParties(r store.Recording) store.Recording {
	r.RoomName = "Phone call"
	return r
}

// find gives the same error for a colleague's recording as for a missing one. Any account of the customer may have paid for the call.
func (h userRecordings) find(ctx context.Context, user string, id store.RecordingID) (store.Recording, []store.RecordingSegment, error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, user)
	if err != nil {
		return store.Recording{}, nil, err
	}
	r, segments, err := h.store.Recording(ctx, store.Scope{CustomerID: customer}, id)
	if errors.Is(err, store.ErrNotFound) || err == nil && !slices.Contains(r.Users[:], u.Key()) {
		return store.Recording{}, nil, fmt.Errorf("recording %s: %w", id, store.ErrNotFound)
	}
	return withoutParties(r), segments, err
}

func (h userRecordings) get(ctx context.Context, in *struct {
	lookup.InUser
	InRecording
}) (*rest.Reply[v1.RecordingDetail], error) {
	r, segments, err := h.find(ctx, in.Username, in.ID())
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.RecordingDetail]{Body: detailView(r, segments)}, nil
}

func (h userRecordings) download(ctx context.Context, in *struct {
	lookup.InUser
	InSegment
}) (*huma.StreamResponse, error) {
	var segments []store.RecordingSegment
	r, err := backend.Query(ctx, h.database, func(ctx context.Context) (r store.Recording, err error) {
		r, segments, err = h.find(ctx, in.Username, in.ID())
		return r, err
	})
	if err != nil {
		return nil, err
	}
	g, err := in.pick(ctx, r, segments)
	if err != nil {
		return nil, err
	}
	file, err := h.files.Open(ctx, g, r.Format, "")
	if err != nil {
		return nil, err
	}
	return serveSegmentFile(r, g, file, "."+string(r.Format), mediaTypes[r.Format]), nil
}
