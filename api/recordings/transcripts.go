package recordings

import (
	"context"
	"io"
	"mime"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/conferences"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/subtitles"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// transcripts has the operations on captions and their transcripts. The text needs the same access as the audio of a recording.
type transcripts struct {
	store            store.Transcripts
	database         *backend.Database
	now              func() time.Time
	logger           hclog.Logger
	checkRecognition func() error
	control          conferences.Control
}

func registerTranscripts(s *rest.Server) {
	h := transcripts{
		store: s.Store, database: s.Database, now: s.Now, logger: s.Logger, checkRecognition: s.CheckRecognition,
		control: conferences.NewControl(s),
	}
	const tag, one = "Transcripts", "/transcripts/{transcript}"
	notFound, refused := []int{http.StatusNotFound}, []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/conferences/{conference}/captions", ID: "start-captions", Tag: tag,
		Summary: "Start the captions of a conference",
		Doc:     "They are announced like a recording. If they are already running, only another language starts them anew.",
		Access:  auth.Manager, Status: http.StatusNoContent, Errors: refused, Asks: true}, h.start)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/conferences/{conference}/captions", ID: "stop-captions", Tag: tag,
		Summary: "Stop the captions of a conference", Access: auth.Manager, Errors: refused, Asks: true}, h.stop)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/transcripts", ID: "list-transcripts", Tag: tag, Summary: "List transcripts",
		Doc: "search covers the room's name and, unless the token is read-only, the text and its speakers.", Access: auth.Reader},
		rest.WithScope(h.list))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: one, ID: "get-transcript", Tag: tag,
		Summary: "Show a transcript without its text",
		Access:  auth.Reader, Errors: notFound}, h.get)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: one + "/lines", ID: "list-transcript-lines", Tag: tag,
		Summary: "List the lines of a transcript", Doc: "The earliest is first. search covers their text and speaker.",
		Access: auth.Manager, Audited: true, Errors: notFound}, h.lines)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: one + "/file", ID: "download-transcript", Tag: tag,
		Summary: "Download a transcript as WebVTT or text", Doc: "Times count from its start.",
		Access: auth.Manager, Streaming: true, Asks: true, Audited: true, Errors: notFound}, h.download)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: one, ID: "remove-transcript", Tag: tag, Summary: "Remove a transcript",
		Doc: "If its captions are still running, their further lines are not stored.", Access: auth.Manager, Errors: notFound}, h.remove)
}

// InTranscript is a transcript in a path.
type InTranscript struct {
	Transcript string `path:"transcript" maxLength:"64" doc:"Id"`
}

func (in InTranscript) ID() store.TranscriptID { return store.TranscriptID(in.Transcript) }

func TranscriptView(t store.Transcript) v1.Transcript {
	return v1.Transcript{ID: string(t.ID), CustomerID: string(t.CustomerID), RoomID: string(t.RoomID), RoomName: t.RoomName,
		ConferenceID: string(t.ConferenceID), Language: t.Language, RetentionDays: t.Retention, StartedAt: t.StartedAt, StartedBy: t.StartedBy,
		EndedAt: t.EndedAt}
}

func TranscriptLineView(l store.TranscriptLine) v1.TranscriptLine {
	return v1.TranscriptLine{
		ID: l.ID, ParticipantID: string(l.ParticipantID), Speaker: l.Speaker, StartedAt: l.StartedAt, EndedAt: l.EndedAt, Text: l.Text,
	}
}

func (h transcripts) start(ctx context.Context, in *struct {
	conferences.InConference
	Body v1.NewCaptions
}) (*rest.Empty, error) {
	return h.command(ctx, in.ID(), conference.Command{On: true, Language: in.Body.Language})
}

func (h transcripts) stop(ctx context.Context, in *conferences.InConference) (*rest.Empty, error) {
	return h.command(ctx, in.ID(), conference.Command{})
}

func (h transcripts) command(ctx context.Context, id store.ConferenceID, k conference.Command) (*rest.Empty, error) {
	c, err := h.control.Running(ctx, id)
	if err != nil {
		return nil, err
	}
	if k.On {
		if err := h.checkRecognition(); err != nil {
			return nil, err
		}
	}
	k.Verb, k.Conference = conference.SetCaptions, c.ID
	return &rest.Empty{}, h.control.Command(ctx, c.Focus, k)
}

func (h transcripts) list(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.Recent
	rest.SearchPaging
	Room       string `query:"room" maxLength:"64" doc:"Only those of this room: its id"`
	Conference string `query:"conference" maxLength:"64" doc:"Only those of this conference: its id"`
}) (*rest.Reply[v1.Page[v1.Transcript]], error) {
	who := auth.CallerOf(ctx)
	f := store.TranscriptFilter{
		RoomID: store.RoomID(in.Room), ConferenceID: store.ConferenceID(in.Conference), SearchLines: auth.Manager.Allows(who.Role),
	}
	page := in.Page()
	page.Newest = in.Newest
	rows, err := h.store.ListTranscripts(ctx, scope, f, page)
	if err != nil {
		return nil, err
	}
	return rest.PageOf(page, rows, func(t store.Transcript) string { return string(t.ID) }, TranscriptView), nil
}

func (h transcripts) get(ctx context.Context, in *InTranscript) (*rest.Reply[v1.Transcript], error) {
	t, err := h.store.Transcript(ctx, auth.CallerOf(ctx).Scope, in.ID())
	return &rest.Reply[v1.Transcript]{Body: TranscriptView(t)}, err
}

// read returns a transcript with a page of its lines, and names it for the audit trail.
func (h transcripts) read(ctx context.Context, id store.TranscriptID, p store.Page) (store.Transcript, []store.TranscriptLine, error) {
	scope := auth.CallerOf(ctx).Scope
	t, err := h.store.Transcript(ctx, scope, id)
	if err != nil {
		return t, nil, err
	}
	rest.SetAuditObject(ctx, store.Object{Kind: "transcript", ID: string(t.ID), Name: t.RoomName}, t.CustomerID)
	lines, err := h.store.TranscriptLines(ctx, scope, id, p)
	return t, lines, err
}

func (h transcripts) lines(ctx context.Context, in *struct {
	InTranscript
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.TranscriptLine]], error) {
	_, lines, err := h.read(ctx, in.ID(), in.Page())
	if err != nil {
		return nil, err
	}
	return rest.PageOf(in.Page(), lines, func(l store.TranscriptLine) string { return l.ID }, TranscriptLineView), nil
}

func (h transcripts) download(ctx context.Context, in *struct {
	InTranscript
	Format string `query:"format" enum:"vtt,txt" default:"vtt"`
}) (*huma.StreamResponse, error) {
	var lines []store.TranscriptLine
	page, format := store.Page{Limit: rest.MaxPage}, subtitles.Formats[in.Format]
	// The first page is read before the response begins, so that an error has a status.
	t, err := backend.Query(ctx, h.database, func(ctx context.Context) (t store.Transcript, err error) {
		t, lines, err = h.read(ctx, in.ID(), page)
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

func (h transcripts) remove(ctx context.Context, in *InTranscript) (*rest.Empty, error) {
	return &rest.Empty{}, h.store.RemoveTranscript(ctx, auth.CallerOf(ctx).Scope, in.ID(), h.now())
}
