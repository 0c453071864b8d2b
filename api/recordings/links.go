package recordings

import (
	"context"
	"crypto/rand"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/store"
)

// recordingLinks creates, lists and revokes the links by which recordings are watched without a sign-in.
type recordingLinks struct {
	films     films
	links     store.RecordingLinks
	portalURL string
	now       func() time.Time
}

func registerRecordingLinks(s *rest.Server) {
	h := recordingLinks{films: newFilms(s), links: s.Recordings.Links, portalURL: s.PortalURL, now: s.Now}
	const tag, path = "Recordings", "/recordings/{recording}/links"
	notFound := []int{http.StatusNotFound}
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: path, ID: "make-recording-link", Tag: tag, Status: http.StatusCreated,
		Summary: "Create a link to a recording",
		Doc:     "Anyone who has it can watch and download the film until the link expires or is revoked. It is shown only once.",
		Access:  auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.create)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path, ID: "list-recording-links", Tag: tag,
		Summary: "List a recording's valid links", Access: auth.Reader, Errors: notFound}, h.list)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: path + "/{link}", ID: "revoke-recording-link", Tag: tag,
		Summary: "Revoke a link to a recording", Doc: "Its downloads in progress end within 10 s.",
		Access: auth.Manager, Errors: notFound}, h.revoke)
}

func RecordingLinkView(l store.RecordingLink) v1.RecordingLink {
	return v1.RecordingLink{ID: string(l.ID), RecordingID: string(l.RecordingID), CreatedAt: l.CreatedAt, Until: l.ExpiresAt}
}

func (h recordingLinks) create(ctx context.Context, in *struct {
	InRecording
	Body v1.NewRecordingLink
}) (*rest.Reply[v1.RecordingLink], error) {
	source, err := h.films.source(ctx, in.ID())
	if err != nil {
		return nil, err
	}
	until, err := rest.LinkExpiry(in.Body.Until, h.now(), backend.DefaultRecordingLinkLifetime)
	if err != nil {
		return nil, err
	}
	status, err := h.films.service.Start(ctx, source) // so that the first viewer need not wait
	if err != nil {
		return nil, err
	}
	if status.State == film.Unavailable {
		return nil, problem.New(http.StatusConflict, "cannot share the recording: %s; download its tracks instead", status.Detail)
	}
	secret := backend.LinkSecretPrefix + rand.Text()
	link := store.RecordingLink{ID: store.NewRecordingLinkID(), CustomerID: source.Recording.CustomerID, RecordingID: in.ID(),
		Hash: auth.HashToken(secret), CreatedAt: h.now(), ExpiresAt: until}
	view := RecordingLinkView(link)
	view.Path = weblink.WatchPath + "#" + secret
	if h.portalURL != "" {
		view.URL = h.portalURL + view.Path
	}
	return &rest.Reply[v1.RecordingLink]{Body: view}, h.links.Create(ctx, link)
}

func (h recordingLinks) checkScope(ctx context.Context, id store.RecordingID) error {
	_, _, err := h.films.store.Recording(ctx, auth.CallerOf(ctx).Scope, id)
	return err
}

func (h recordingLinks) list(ctx context.Context, in *struct {
	InRecording
	rest.Paging
}) (*rest.Reply[v1.Page[v1.RecordingLink]], error) {
	if err := h.checkScope(ctx, in.ID()); err != nil {
		return nil, err
	}
	rows, err := h.links.List(ctx, in.ID(), h.now(), in.Page())
	if err != nil {
		return nil, err
	}
	return rest.PageOf(in.Page(), rows, func(l store.RecordingLink) string { return string(l.ID) }, RecordingLinkView), nil
}

func (h recordingLinks) revoke(ctx context.Context, in *struct {
	InRecording
	Link string `path:"link" maxLength:"64" doc:"Id"`
}) (*rest.Empty, error) {
	if err := h.checkScope(ctx, in.ID()); err != nil {
		return nil, err
	}
	return &rest.Empty{}, h.links.Revoke(ctx, in.ID(), store.RecordingLinkID(in.Link))
}
