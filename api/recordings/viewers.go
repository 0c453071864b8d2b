package recordings

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	ViewerPattern = "/api/watch/{secret}/{part:(state|file|captions)}"
	// The requests of viewers in progress at a node, and those by one customer's links.
	viewerRequests, viewerRequestsEach = 512, 128
	// A download checks its link every RecheckLink, and ends if the viewer takes nothing for viewerTimeout. A paused player resumes it.
	RecheckLink, viewerTimeout = 10 * time.Second, time.Minute
)

// Viewers answers the page of package watch, whose only credential is a link's secret.
type Viewers struct {
	films       films
	links       store.RecordingLinks
	requests    *quota.Pool[store.CustomerID]
	connections backend.Connections
	now         func() time.Time
	logger      hclog.Logger
}

func NewViewers(s *rest.Server) Viewers {
	return Viewers{films: newFilms(s), links: s.Recordings.Links, connections: s.Connections, now: s.Now, logger: s.Logger,
		requests: quota.NewPool[store.CustomerID](viewerRequests, viewerRequestsEach)}
}

// ServeHTTP gives no reasons, which are for the customer and the operator.
func (h Viewers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	switch err := h.serve(w, r, chi.URLParam(r, "secret")); {
	case err == nil:
	case errors.Is(err, store.ErrNotFound):
		problem.Write(w, problem.New(http.StatusNotFound, "the link is incomplete, has expired, or was revoked"))
	default:
		h.logger.Debug("request by a recording's link failed", "error", err)
		problem.Write(w, problem.New(http.StatusServiceUnavailable, "the recording is not available now; try again later"))
	}
}

func (h Viewers) serve(w http.ResponseWriter, r *http.Request, secret string) error {
	ctx := rpc.WithToken(r.Context(), secret)
	link, err := h.link(ctx, secret)
	if err != nil {
		return err
	}
	// Viewers have shares of their own, so that a popular link does not lock its customer out of the API.
	audience := "viewers:" + link.CustomerID
	release, err := h.requests.Take(audience, 1)
	if err != nil {
		return err
	}
	defer release()
	if h.connections != nil {
		h.connections.Authenticated(ctx)
		if !h.connections.KeepAlive(ctx, audience) {
			w.Header().Set("Connection", "close")
		}
	}
	source, err := h.source(ctx, audience, link)
	if err != nil {
		return err
	}
	extendWrite(w)
	switch chi.URLParam(r, "part") {
	case "state":
		return h.state(ctx, w, source, link)
	case "captions":
		serveCaptions(w, source)
		return nil
	}
	file, err := h.films.service.Open(ctx, source)
	if err != nil {
		return err
	}
	defer file.Close()
	serveFilm(w, r, source, checkedFile{file, h.whileValid(ctx, w, secret)})
	return nil
}

// link looks a secret up. All unverified secrets together take the turns of one token.
func (h Viewers) link(ctx context.Context, secret string) (store.RecordingLink, error) {
	ctx, cancel := context.WithTimeout(ctx, rest.RequestTimeout)
	defer cancel()
	database := h.films.database
	return backend.Query(ctx, database, func(ctx context.Context) (link store.RecordingLink, err error) {
		done, err := database.Logins.Wait(ctx, backend.LinkSecretPrefix)
		if err != nil {
			return link, err
		}
		link, err = h.links.ByHash(ctx, auth.HashToken(secret), h.now())
		done()
		if err != nil || database.ConfirmEdit == nil {
			return link, err
		}
		// A promoted or restored database may lack the link's revocation until the journals have replayed it.
		if err := database.ConfirmEdit(ctx); err != nil {
			return link, backend.ErrUnavailable
		}
		return h.links.ByHash(ctx, link.Hash, h.now())
	})
}

func (h Viewers) source(ctx context.Context, audience store.CustomerID, link store.RecordingLink) (film.Source, error) {
	ctx, cancel := context.WithTimeout(ctx, rest.RequestTimeout)
	defer cancel()
	done, err := h.films.database.Queries.Wait(ctx, audience)
	if err != nil {
		return film.Source{}, err
	}
	defer done()
	return film.Load(ctx, h.films.store, store.Scope{CustomerID: link.CustomerID}, link.RecordingID)
}

// state also has the film made again if it is gone.
func (h Viewers) state(ctx context.Context, w http.ResponseWriter, source film.Source, link store.RecordingLink) error {
	status, err := h.films.service.Start(ctx, source)
	if err != nil {
		return err
	}
	status.Detail = ""
	w.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(w).Encode(struct {
		v1.Film
		Title     string    `json:"title"`
		StartedAt time.Time `json:"startedAt"`
		Until     time.Time `json:"until"`
	}{filmView(source, status), source.Recording.RoomName, source.Recording.StartedAt, link.ExpiresAt})
}

// whileValid returns the check that ends a download when its link has expired or was revoked.
func (h Viewers) whileValid(ctx context.Context, w http.ResponseWriter, secret string) func() error {
	checked := h.now()
	return func() error {
		if h.now().Sub(checked) < RecheckLink {
			return nil
		}
		checked = h.now()
		extendWrite(w)
		_, err := h.link(ctx, secret)
		return err
	}
}

func extendWrite(w http.ResponseWriter) {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(viewerTimeout)) // fails only without a real connection
}

// checkedFile calls check before each read.
type checkedFile struct {
	io.ReadSeeker
	check func() error
}

func (f checkedFile) Read(p []byte) (int, error) {
	if err := f.check(); err != nil {
		return 0, err
	}
	return f.ReadSeeker.Read(p)
}
