package api

import (
	"context"
	"io"
	"mime"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/subtitles"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// transcripts has the operations on captions and their transcripts. The text needs the same access as the audio of a recording.
type transcripts struct {
	store            store.Transcripts
	database         *Database
	now              func() time.Time
	logger           hclog.Logger
	checkRecognition func() error
	control          conferenceControl
}

func registerTranscripts(s *server) {
	h := transcripts{
		store: s.Store, database: s.Database, now: s.now, logger: s.Logger, checkRecognition: s.checkRecognition,
		control: newConferenceControl(s),
	}
	const tag, one = "Transcripts", "/transcripts/{transcript}"
	notFound, refused := []int{http.StatusNotFound}, []int{http.StatusNotFound, http.StatusConflict}
	register(s, endpoint{method: http.MethodPost, path: "/conferences/{conference}/captions", id: "start-captions", tag: tag,
		summary: "Start the captions of a conference",
		doc:     "They are announced like a recording. If they are already running, only another language starts them anew.",
		access:  auth.Manager, status: http.StatusNoContent, errors: refused, asks: true}, h.start)
	register(s, endpoint{method: http.MethodDelete, path: "/conferences/{conference}/captions", id: "stop-captions", tag: tag,
		summary: "Stop the captions of a conference", access: auth.Manager, errors: refused, asks: true}, h.stop)
	register(s, endpoint{method: http.MethodGet, path: "/transcripts", id: "list-transcripts", tag: tag, summary: "List transcripts",
		doc: "search covers the room's name and, unless the token is read-only, the text and its speakers.", access: auth.Reader},
		withScope(h.list))
	register(s, endpoint{method: http.MethodGet, path: one, id: "get-transcript", tag: tag, summary: "Show a transcript without its text",
		access: auth.Reader, errors: notFound}, h.get)
	register(s, endpoint{method: http.MethodGet, path: one + "/lines", id: "list-transcript-lines", tag: tag,
		summary: "List the lines of a transcript", doc: "The earliest is first. search covers their text and speaker.",
		access: auth.Manager, audited: true, errors: notFound}, h.lines)
	register(s, endpoint{method: http.MethodGet, path: one + "/file", id: "download-transcript", tag: tag,
		summary: "Download a transcript as WebVTT or text", doc: "Times count from its start.",
		access: auth.Manager, streaming: true, asks: true, audited: true, errors: notFound}, h.download)
	register(s, endpoint{method: http.MethodDelete, path: one, id: "remove-transcript", tag: tag, summary: "Remove a transcript",
		doc: "If its captions are still running, their further lines are not stored.", access: auth.Manager, errors: notFound}, h.remove)
}

// checkRecognition returns an error unless this node can recognize speech.
func (c *Config) checkRecognition() error {
	if c.Captions == nil {
		return conference.ErrNoRecognizer
	}
	return c.Captions()
}

// InTranscript is a transcript in a path.
type InTranscript struct {
	Transcript string `path:"transcript" maxLength:"64" doc:"Id"`
}

func (in InTranscript) id() store.TranscriptID { return store.TranscriptID(in.Transcript) }

func transcriptView(t store.Transcript) v1.Transcript {
	return v1.Transcript{ID: string(t.ID), CustomerID: string(t.CustomerID), RoomID: string(t.RoomID), RoomName: t.RoomName,
		ConferenceID: string(t.ConferenceID), Language: t.Language, RetentionDays: t.Retention, StartedAt: t.StartedAt, StartedBy: t.StartedBy,
		EndedAt: t.EndedAt}
}

func transcriptLineView(l store.TranscriptLine) v1.TranscriptLine {
	return v1.TranscriptLine{
		ID: l.ID, ParticipantID: string(l.ParticipantID), Speaker: l.Speaker, StartedAt: l.StartedAt, EndedAt: l.EndedAt, Text: l.Text,
	}
}

func (h transcripts) start(ctx context.Context, in *struct {
	InConference
	Body v1.NewCaptions
}) (*empty, error) {
	return h.command(ctx, in.id(), conference.Command{On: true, Language: in.Body.Language})
}

func (h transcripts) stop(ctx context.Context, in *InConference) (*empty, error) {
	return h.command(ctx, in.id(), conference.Command{})
}

func (h transcripts) command(ctx context.Context, id store.ConferenceID, k conference.Command) (*empty, error) {
	c, err := h.control.running(ctx, id)
	if err != nil {
		return nil, err
	}
	if k.On {
		if err := h.checkRecognition(); err != nil {
			return nil, err
		}
	}
	k.Verb, k.Conference = conference.SetCaptions, c.ID
	return &empty{}, h.control.command(ctx, c.Focus, k)
}

func (h transcripts) list(ctx context.Context, scope store.Scope, in *struct {
	Tenant
	Recent
	SearchPaging
	Room       string `query:"room" maxLength:"64" doc:"Only those of this room: its id"`
	Conference string `query:"conference" maxLength:"64" doc:"Only those of this conference: its id"`
}) (*reply[v1.Page[v1.Transcript]], error) {
	who := auth.CallerOf(ctx)
	f := store.TranscriptFilter{
		RoomID: store.RoomID(in.Room), ConferenceID: store.ConferenceID(in.Conference), SearchLines: auth.Manager.Allows(who.Role),
	}
	page := in.page()
	page.Newest = in.Newest
	rows, err := h.store.ListTranscripts(ctx, scope, f, page)
	if err != nil {
		return nil, err
	}
	return pageOf(page, rows, func(t store.Transcript) string { return string(t.ID) }, transcriptView), nil
}

func (h transcripts) get(ctx context.Context, in *InTranscript) (*reply[v1.Transcript], error) {
	t, err := h.store.Transcript(ctx, auth.CallerOf(ctx).Scope, in.id())
	return &reply[v1.Transcript]{transcriptView(t)}, err
}

// read returns a transcript with a page of its lines, and names it for the audit trail.
func (h transcripts) read(ctx context.Context, id store.TranscriptID, p store.Page) (store.Transcript, []store.TranscriptLine, error) {
	scope := auth.CallerOf(ctx).Scope
	t, err := h.store.Transcript(ctx, scope, id)
	if err != nil {
		return t, nil, err
	}
	setAuditObject(ctx, store.Object{Kind: "transcript", ID: string(t.ID), Name: t.RoomName}, t.CustomerID)
	lines, err := h.store.TranscriptLines(ctx, scope, id, p)
	return t, lines, err
}

func (h transcripts) lines(ctx context.Context, in *struct {
	InTranscript
	SearchPaging
}) (*reply[v1.Page[v1.TranscriptLine]], error) {
	_, lines, err := h.read(ctx, in.id(), in.page())
	if err != nil {
		return nil, err
	}
	return pageOf(in.page(), lines, func(l store.TranscriptLine) string { return l.ID }, transcriptLineView), nil
}

func (h transcripts) download(ctx context.Context, in *struct {
	InTranscript
	Format string `query:"format" enum:"vtt,txt" default:"vtt"`
}) (*huma.StreamResponse, error) {
	var lines []store.TranscriptLine
	page, format := store.Page{Limit: maxPage}, subtitles.Formats[in.Format]
	// The first page is read before the response begins, so that an error has a status.
	t, err := queryDatabase(ctx, h.database, func(ctx context.Context) (t store.Transcript, err error) {
		t, lines, err = h.read(ctx, in.id(), page)
		return t, err
	})
	if err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		hc.SetHeader("Content-Type", format.MediaType)
		hc.SetHeader("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": string(t.ID) + "." + in.Format}))
		hc.SetHeader("Cache-Control", "no-store")
		_, err := io.WriteString(hc.BodyWriter(), format.Header(t))
		for ; err == nil; lines, err = h.store.TranscriptLines(ctx, auth.CallerOf(ctx).Scope, t.ID, page) {
			for _, l := range lines {
				_, _ = io.WriteString(hc.BodyWriter(), format.Line(t, l)) // a client that has left ends ctx
			}
			if len(lines) < page.Limit {
				return
			}
			page.After = lines[len(lines)-1].ID
		}
		if ctx.Err() == nil {
			h.logger.Error("download of a transcript failed", "transcript", t.ID, "error", err)
		}
		panic(http.ErrAbortHandler) // cuts the connection, so that nobody takes the file for whole
	}}, nil
}

func (h transcripts) remove(ctx context.Context, in *InTranscript) (*empty, error) {
	return &empty{}, h.store.RemoveTranscript(ctx, auth.CallerOf(ctx).Scope, in.id(), h.now())
}
