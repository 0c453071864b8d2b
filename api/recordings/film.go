package recordings

import (
	"context"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"
	"unicode"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/store"
)

// films serves recordings as one file each.
type films struct {
	store    film.Store
	database *backend.Database
	service  film.Service
}

func newFilms(s *rest.Server) films { return films{s.Store, s.Database, s.Recordings.Films} }

func registerFilms(s *rest.Server) {
	h := newFilms(s)
	const tag, path = "Recordings", "/recordings/{recording}/film"
	notFound := []int{http.StatusNotFound}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path, ID: "get-film", Tag: tag, Asks: true,
		Summary: "Show the state of a recording's film", Doc: "A film is one MP4 file with picture, sound and captions.",
		Access: auth.Manager, Errors: notFound}, h.get)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: path, ID: "make-film", Tag: tag, Asks: true,
		Summary: "Request a recording's film",
		Doc:     "Poll its state until it is ready, failed or unavailable. If it becomes absent, as after a node's restart, request it again.",
		Access:  auth.Manager, Errors: notFound}, h.start)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path + "/file", ID: "download-film", Tag: tag,
		Streaming: true, Asks: true, Audited: true, Summary: "Download a recording's film", Doc: "Range requests (RFC 9110) are supported.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusRequestedRangeNotSatisfiable}}, h.download)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path + "/captions", ID: "download-film-captions", Tag: tag,
		Streaming: true, Asks: true, Audited: true, Summary: "Download the captions of a recording's film as WebVTT",
		Doc: "For browsers, most of which ignore those in the file.", Access: auth.Manager, Errors: notFound}, h.captions)
}

// source reads a recording in the caller's scope.
func (h films) source(ctx context.Context, id store.RecordingID) (film.Source, error) {
	source, err := backend.Query(ctx, h.database, func(ctx context.Context) (film.Source, error) {
		return film.Load(ctx, h.store, auth.CallerOf(ctx).Scope, id)
	})
	if r := source.Recording; err == nil {
		rest.SetAuditObject(ctx, store.Object{Kind: "recording", ID: string(r.ID), Name: r.RoomName}, r.CustomerID)
	}
	return source, err
}

func filmView(source film.Source, s film.Status) v1.Film {
	return v1.Film{State: string(s.State), Percent: s.Percent, Octets: s.Size, Detail: s.Detail,
		Captions: source.HasCaptions(), MissingSegments: source.Unfinished}
}

func (h films) get(ctx context.Context, in *InRecording) (*rest.Reply[v1.Film], error) {
	source, err := h.source(ctx, in.ID())
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Film]{Body: filmView(source, h.service.Status(ctx, source))}, nil
}

func (h films) start(ctx context.Context, in *InRecording) (*rest.Reply[v1.Film], error) {
	source, err := h.source(ctx, in.ID())
	if err != nil {
		return nil, err
	}
	status, err := h.service.Start(ctx, source)
	return &rest.Reply[v1.Film]{Body: filmView(source, status)}, err
}

func (h films) download(ctx context.Context, in *InRecording) (*huma.StreamResponse, error) {
	source, err := h.source(ctx, in.ID())
	if err != nil {
		return nil, err
	}
	file, err := h.service.Open(ctx, source)
	if err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		defer file.Close()
		r, w := humachi.Unwrap(hc)
		serveFilm(w, r, source, file)
	}}, nil
}

func (h films) captions(ctx context.Context, in *InRecording) (*huma.StreamResponse, error) {
	source, err := h.source(ctx, in.ID())
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		_, w := humachi.Unwrap(hc)
		serveCaptions(w, source)
	}}, err
}

func serveFilm(w http.ResponseWriter, r *http.Request, source film.Source, file io.ReadSeeker) {
	if strings.Contains(r.Header.Get("Range"), ",") {
		r.Header.Del("Range") // each of many small ranges would fetch a whole part from another node
	}
	size, _ := file.Seek(0, io.SeekEnd)                                      // ServeContent reports the error
	w.Header().Set("ETag", fmt.Sprintf(`"%s-%d"`, source.Key.Version, size)) // another ffmpeg may make it again
	describeDownload(w, source.Recording, "video/mp4", ".mp4")
	http.ServeContent(w, r, "", time.Time{}, file)
}

func serveCaptions(w http.ResponseWriter, source film.Source) {
	describeDownload(w, source.Recording, "text/vtt; charset=utf-8", ".vtt")
	_, _ = io.WriteString(w, source.Captions()) // fails only if the client has gone
}

// describeDownload names a file after the recording's room and day.
func describeDownload(w http.ResponseWriter, r store.Recording, mediaType, extension string) {
	words := strings.FieldsFunc(r.RoomName, func(c rune) bool { return !unicode.In(c, unicode.Letter, unicode.Mark, unicode.Digit) })
	name := fmt.Sprintf("%.50s %s%s", strings.Join(words, " "), r.StartedAt.Format(time.DateOnly), extension)
	w.Header().Set("Content-Type", mediaType)
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
}
