package personaldata

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/accounts"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/conferences"
	"github.com/conclave-voice/conclave/api/recordings"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/api/traces"
	"github.com/conclave-voice/conclave/api/usage"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/office/personaldata"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// outsider is the reader for whom an export is written, whoever requests it: it is handed on, so it must not have what only
// operators may see.
var outsider = auth.Caller{Role: store.TokenCustomer, Scope: store.Scope{CustomerID: "outsider"}}

type personalExporter struct {
	store    backend.PersonalStore
	accounts backend.Accounts
	subjects subjects
	database *backend.Database
	files    backend.Files
	office   *officestate.State
	boxes    *mailbox.Mailboxes
	history  *history.Finder // may be nil
	now      func() time.Time
	logger   hclog.Logger
}

func registerPersonalExport(s *rest.Server) {
	h := personalExporter{store: s.PersonalData.Store, accounts: s.Store, subjects: newSubjects(s), database: s.Database, files: s.Files,
		office: s.OfficeState, boxes: s.Mailboxes, history: s.Phones.History, now: s.Now, logger: s.Logger}
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/personal-data/export", ID: "export-personal-data",
		Tag:     rest.PersonalDataTag,
		Summary: "Export the data of a number, a user or a customer",
		Doc: "The response is a ZIP file with JSON Lines and audio. Its missing.jsonl lists the files that are absent or incomplete. " +
			"The subject is in the body, so that no log of URLs has it.",
		Access: auth.Manager, Streaming: true, Export: true, Asks: true, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.export)
}

func (h personalExporter) export(ctx context.Context, in *struct{ Body v1.PersonalExport }) (*huma.StreamResponse, error) {
	subject, err := backend.Query(ctx, h.database, func(ctx context.Context) (resolvedSubject, error) {
		return h.subjects.resolve(ctx, in.Body.Subject)
	})
	if err != nil {
		return nil, err
	}
	rest.SetAuditObject(ctx, store.Object{Kind: "personal-data"}, subject.Customer)
	rest.ChangedOutsideStore(ctx, nil, map[string]any{"kind": subject.Kind})
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		hc.SetHeader("Content-Type", "application/zip")
		hc.SetHeader("Content-Disposition", `attachment; filename="personal-data.zip"`)
		hc.SetHeader("Cache-Control", "no-store")
		a := personalArchive{personalExporter: h, subject: subject, zip: zip.NewWriter(hc.BodyWriter()),
			currencies: map[store.AccountID]string{}}
		err := a.write(ctx)
		if err != nil && ctx.Err() == nil {
			h.logger.Error("export of personal data failed", "who", auth.CallerOf(ctx).Name, "error", err)
			panic(http.ErrAbortHandler) // abort, so that the export cannot pass for complete
		}
	}}, nil
}

// personalArchive writes one export.
type personalArchive struct {
	personalExporter
	subject    resolvedSubject
	zip        *zip.Writer
	name       string // of the file that is being written
	file       io.Writer
	missing    []string
	currencies map[store.AccountID]string
}

func (a *personalArchive) write(ctx context.Context) error {
	now := a.now()
	uses, err := a.store.Uses(ctx, a.subject.Subject, rest.MaxUses)
	if err != nil {
		return err
	}
	about := map[string]any{"kind": a.subject.Kind, "exportedAt": now, "profile": a.subject.profile,
		"inUse": rest.Unpaged(uses, subjectUseView).Body.Items}
	if err := a.line("subject.json", about); err != nil {
		return err
	}
	err = a.store.Export(ctx, a.subject.Subject, now, func(kind string, record any) error {
		if e, audited := record.(store.TrailEntry); audited && e.Object.Kind == personal.HoldKind { // the subject must not learn of it
			return nil
		}
		return a.record(ctx, kind+".jsonl", record)
	})
	if err != nil {
		return err
	}
	for _, r := range personaldata.Find(a.office, personal.NewSet(personal.Tombstone{Subject: a.subject.Subject, Until: now})) {
		if err := a.officeRecord(ctx, r); err != nil {
			return err
		}
	}
	if err := a.registrations(ctx); err != nil {
		return err
	}
	for _, name := range a.missing {
		if err := a.line("missing.jsonl", map[string]string{"file": name}); err != nil {
			return err
		}
	}
	return a.zip.Close()
}

// append adds to the current file, or begins the next.
func (a *personalArchive) append(name string, method uint16, content io.Reader) (err error) {
	if name != a.name {
		a.name = name
		a.file, err = a.zip.CreateHeader(&zip.FileHeader{Name: name, Method: method, Modified: a.now()})
	}
	if err == nil {
		_, err = io.Copy(a.file, content)
	}
	return err
}

func (a *personalArchive) line(name string, view any) error {
	text, err := json.Marshal(view)
	if err != nil {
		return err
	}
	return a.append(name, zip.Deflate, bytes.NewReader(append(text, '\n')))
}

func (a *personalArchive) record(ctx context.Context, name string, record any) error {
	switch r := record.(type) {
	case store.Call:
		return a.line(name, traces.CallView(traces.ShownCall(outsider.Scope, a.withoutOthers(r))))
	case personal.Step:
		if !traces.IsForPeople(r.CallStep) { // it has only technical figures, and the addresses of nodes and carriers, to add
			return nil
		}
		return a.line(name, map[string]any{"callId": r.CallID, "at": r.At, "step": r.Step, "outcome": r.Outcome,
			"detail": traces.ShownDetail(outsider.Scope, r.Call, r.CallStep)})
	case store.Conference:
		return a.line(name, conferences.View(r))
	case store.ConferenceEvent:
		return a.line(name, map[string]any{"conferenceId": r.ConferenceID, "event": conferences.EventView(r)})
	case store.XDR:
		return a.line(name, usage.XDRFor(outsider)(r))
	case store.LedgerEntry:
		return a.entry(ctx, name, r)
	case store.Transcript:
		return a.line(name, recordings.TranscriptView(r))
	case store.TranscriptLine:
		return a.line(name, map[string]any{"conferenceId": r.ConferenceID, "line": recordings.TranscriptLineView(r)})
	case store.TrailEntry:
		if a.subject.HasKey(string(r.By.TokenID)) { // the address is the subject's
			return a.line(name, rest.TrailView(r, auth.CallerOf(ctx)))
		}
		return a.line(name, rest.TrailView(r, outsider))
	case personal.Recording:
		return a.recording(ctx, r)
	}
	return fmt.Errorf("%s has a %T, which has no view", name, record)
}

// withoutOthers removes the address of a call's remote party, unless that is the subject.
func (a *personalArchive) withoutOthers(c store.Call) store.Call {
	remote := c.From
	if c.Direction == "out" {
		remote = c.To
	}
	if !a.subject.Is(remote) && !a.subject.HasKey(c.User) {
		c.Source, c.SIPCallID = "", ""
	}
	return c
}

// entry shows the balance only to the customer whose it is.
func (a *personalArchive) entry(ctx context.Context, name string, e store.LedgerEntry) error {
	if a.subject.Kind != personal.Customer {
		return a.line(name, map[string]any{"id": e.ID, "at": e.At, "xdrId": e.XDR, "reason": e.Reason})
	}
	if a.currencies[e.AccountID] == "" {
		account, err := a.accounts.Account(ctx, store.Scope{}, e.AccountID)
		if err != nil {
			return err
		}
		a.currencies[e.AccountID] = account.Currency
	}
	return a.line(name, accounts.EntryView(a.currencies[e.AccountID])(e))
}

// recording writes the subject's own tracks. A recording without tracks has only the mix, which the requester may download anyway.
func (a *personalArchive) recording(ctx context.Context, r personal.Recording) error {
	if err := a.line("recordings/"+string(r.ID)+"/recording.json", recordings.View(r.Recording)); err != nil {
		return err
	}
	for _, g := range r.Segments {
		tracks := []store.ParticipantID{""}
		if r.Tracks && len(r.Stays) > 0 {
			tracks = slices.DeleteFunc(g.Tracks, func(id store.ParticipantID) bool { return !slices.Contains(r.Stays, id) })
		}
		for _, track := range tracks {
			if err := a.track(ctx, r.Format, g, track); err != nil {
				return err
			}
		}
	}
	return nil
}

func (a *personalArchive) track(ctx context.Context, f store.RecordingFormat, g store.RecordingSegment, track store.ParticipantID) error {
	name := fmt.Sprintf("recordings/%s/%03d-%s/%s.%s", g.RecordingID, g.Number, g.ID, cmp.Or(track, "mix"), f)
	file, err := a.files.Open(ctx, g, f, track)
	if err != nil {
		a.missing = append(a.missing, name)
		return ctx.Err()
	}
	defer file.Close()
	return a.append(name, zip.Store, file)
}

func (a *personalArchive) officeRecord(ctx context.Context, r personaldata.Record) error {
	box := mailbox.Box{Customer: r.Customer, Owner: r.Owner}
	switch r.Label {
	case "":
		return nil
	case personaldata.Greetings:
		greeting, _ := a.boxes.Greeting(box)
		return a.clip(ctx, r.Label, greeting)
	case personaldata.VoiceMail:
		m, err := a.boxes.Message(box, r.ID)
		if err != nil {
			return nil // it has just been deleted
		}
		return cmp.Or(a.line(r.Label+"/"+string(m.Audio.ID)+".json", sipusers.VoiceMessageView(m)), a.clip(ctx, r.Label, m.Audio))
	}
	return a.line(r.Label+".jsonl", map[string]any{"kind": r.Kind, "customerId": r.Customer, "userId": r.Owner, "id": r.ID,
		"value": json.RawMessage(r.Value)})
}

func (a *personalArchive) registrations(ctx context.Context) error {
	const name = "registrations.jsonl"
	if a.history == nil {
		return nil
	}
	existingUser := a.subject.Kind == personal.User && a.subject.profile != nil
	found := sipusers.RegistrationsView(a.history.Export(ctx, a.subject.Subject, existingUser))
	if len(found.Silent) > 0 {
		a.missing = append(a.missing, name)
	}
	for _, e := range found.Items {
		if err := a.line(name, e); err != nil {
			return err
		}
	}
	return nil
}

func (a *personalArchive) clip(ctx context.Context, folder string, audio clips.Ref) error {
	name := folder + "/" + string(audio.ID) + ".wav"
	pcm, err := a.boxes.Audio(ctx, audio)
	if err != nil {
		a.missing = append(a.missing, name)
		return ctx.Err()
	}
	return a.append(name, zip.Store, bytes.NewReader(soundfile.WAV(pcm, clips.Rate, true)))
}
