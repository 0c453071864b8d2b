package api

import (
	"context"
	"crypto/rand"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/store"
)

const (
	defaultRecordingLinkLifetime = 7 * 24 * time.Hour
	// linkSecretPrefix tells the secret of a recording's link from an API token.
	linkSecretPrefix = "watch_"
)

// recordingLinks creates, lists and revokes the links by which recordings are watched without a sign-in.
type recordingLinks struct {
	films     films
	links     store.RecordingLinks
	portalURL string
	now       func() time.Time
}

func registerRecordingLinks(s *server) {
	h := recordingLinks{films: newFilms(s), links: s.Recordings.Links, portalURL: s.PortalURL, now: s.now}
	const tag, path = "Recordings", "/recordings/{recording}/links"
	notFound := []int{http.StatusNotFound}
	register(s, endpoint{method: http.MethodPost, path: path, id: "make-recording-link", tag: tag, status: http.StatusCreated,
		summary: "Create a link to a recording",
		doc:     "Anyone who has it can watch and download the film until the link expires or is revoked. It is shown only once.",
		access:  auth.Manager, errors: []int{http.StatusNotFound, http.StatusConflict}}, h.create)
	register(s, endpoint{method: http.MethodGet, path: path, id: "list-recording-links", tag: tag,
		summary: "List a recording's valid links", access: auth.Reader, errors: notFound}, h.list)
	register(s, endpoint{method: http.MethodDelete, path: path + "/{link}", id: "revoke-recording-link", tag: tag,
		summary: "Revoke a link to a recording", doc: "Its downloads in progress end within 10 s.",
		access: auth.Manager, errors: notFound}, h.revoke)
}

func recordingLinkView(l store.RecordingLink) v1.RecordingLink {
	return v1.RecordingLink{ID: string(l.ID), RecordingID: string(l.RecordingID), CreatedAt: l.CreatedAt, Until: l.ExpiresAt}
}

func (h recordingLinks) create(ctx context.Context, in *struct {
	InRecording
	Body v1.NewRecordingLink
}) (*reply[v1.RecordingLink], error) {
	source, err := h.films.source(ctx, in.id())
	if err != nil {
		return nil, err
	}
	until, err := linkExpiry(in.Body.Until, h.now(), defaultRecordingLinkLifetime)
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
	secret := linkSecretPrefix + rand.Text()
	link := store.RecordingLink{ID: store.NewRecordingLinkID(), CustomerID: source.Recording.CustomerID, RecordingID: in.id(),
		Hash: auth.HashToken(secret), CreatedAt: h.now(), ExpiresAt: until}
	view := recordingLinkView(link)
	view.Path = weblink.WatchPath + "#" + secret
	if h.portalURL != "" {
		view.URL = h.portalURL + view.Path
	}
	return &reply[v1.RecordingLink]{view}, h.links.Create(ctx, link)
}

func (h recordingLinks) checkScope(ctx context.Context, id store.RecordingID) error {
	_, _, err := h.films.store.Recording(ctx, auth.CallerOf(ctx).Scope, id)
	return err
}

func (h recordingLinks) list(ctx context.Context, in *struct {
	InRecording
	Paging
}) (*reply[v1.Page[v1.RecordingLink]], error) {
	if err := h.checkScope(ctx, in.id()); err != nil {
		return nil, err
	}
	rows, err := h.links.List(ctx, in.id(), h.now(), in.page())
	if err != nil {
		return nil, err
	}
	return pageOf(in.page(), rows, func(l store.RecordingLink) string { return string(l.ID) }, recordingLinkView), nil
}

func (h recordingLinks) revoke(ctx context.Context, in *struct {
	InRecording
	Link string `path:"link" maxLength:"64" doc:"Id"`
}) (*empty, error) {
	if err := h.checkScope(ctx, in.id()); err != nil {
		return nil, err
	}
	return &empty{}, h.links.Revoke(ctx, in.id(), store.RecordingLinkID(in.Link))
}
