package prompts

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/office"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
)

// Limits of an uploaded sound file.
const (
	MaxSound        = 32 << 20 // octets
	maxPromptLength = 2 * time.Minute
	maxMusicLength  = 10 * time.Minute
)

type promptResource struct {
	store interface {
		lookup.Store
		store.Prompts
		store.Rooms
		store.Offices
	}
	workers *isolate.Workers
	now     func() time.Time
}

// Register adds the package's operations.
func Register(s *rest.Server) {
	h := promptResource{store: s.Store, workers: s.Workers, now: s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/prompts", ID: "list-prompts", Tag: "Prompts",
		Summary: "List custom prompts", Access: auth.Reader}, rest.WithScope(h.listPrompts))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/prompts", ID: "add-prompt", Tag: "Prompts",
		Summary: "Upload a prompt",
		Doc: fmt.Sprintf("The body is the file: WAV, .au, MP3, G.711 or G.729 of at most %d MiB, and %v of speech or %v of music. "+
			"It replaces the customer's prompt with the same name, language and room. Callers hear it within seconds.", MaxSound>>20,
			maxPromptLength, maxMusicLength),
		Access: auth.Manager, Status: http.StatusCreated, File: MaxSound, Streaming: true, Errors: []int{http.StatusRequestTimeout}},
		h.addPrompt)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/prompts/trials", ID: "try-prompt", Tag: "Prompts",
		Summary: "Preview a file as callers would hear it", Doc: "The body is the file, and the response is a WAV file. Nothing is stored.",
		Access: auth.Manager, File: MaxSound, Streaming: true, Errors: []int{http.StatusRequestTimeout}}, h.tryPrompt)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sentences", ID: "list-sentences", Tag: "Prompts",
		Summary: "List the built-in prompts that customers can replace", Access: auth.Reader}, h.listSentences)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/prompts/{prompt}", ID: "get-prompt", Tag: "Prompts",
		Summary: "Show a prompt", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, h.getPrompt)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/prompts/{prompt}/sound", ID: "hear-prompt", Tag: "Prompts",
		Summary: "Download a prompt as callers hear it", Doc: "The response is a WAV file.", Access: auth.Reader,
		Errors: []int{http.StatusNotFound, http.StatusRequestedRangeNotSatisfiable}}, h.hearPrompt)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/prompts/{prompt}", ID: "remove-prompt", Tag: "Prompts",
		Summary: "Remove a prompt", Doc: "Callers hear the built-in prompt again. The greeting of a menu cannot be removed.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.removePrompt)
}

// InPrompt is a prompt in a path.
type InPrompt struct {
	Prompt string `path:"prompt" maxLength:"64" doc:"Id"`
}

func (in InPrompt) ID() store.PromptID { return store.PromptID(in.Prompt) }

func View(p store.Prompt) v1.Prompt {
	return v1.Prompt{ID: string(p.ID), CustomerID: string(p.CustomerID), Name: p.Name, RoomID: string(p.RoomID), Language: p.Language,
		File: p.File, LengthSeconds: p.Length.Seconds(), CreatedAt: p.CreatedAt}
}

func promptLabels(p *v1.Prompt) []lookup.Label {
	return []lookup.Label{{ID: p.CustomerID, Name: &p.CustomerName}, {ID: p.RoomID, Name: &p.RoomName}}
}

func (h promptResource) listPrompts(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Prompt]], error) {
	rows, err := h.store.ListPrompts(ctx, scope, in.Page())
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(p store.Prompt) string { return string(p.ID) }, View)
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, promptLabels)
}

func (h promptResource) getPrompt(ctx context.Context, in *InPrompt) (*rest.Reply[v1.Prompt], error) {
	p, err := h.store.Prompt(ctx, auth.CallerOf(ctx).Scope, in.ID())
	if err != nil {
		return nil, err
	}
	return lookup.Labelled(ctx, h.store, View(p), promptLabels)
}

func (h promptResource) removePrompt(ctx context.Context, in *InPrompt) (*rest.Empty, error) {
	p, err := h.store.Prompt(ctx, auth.CallerOf(ctx).Scope, in.ID())
	if err == nil {
		err = office.CheckUnused(ctx, h.store, p.CustomerID, p.Name, func(g store.Group) bool { return office.Greets(p, g) })
	}
	if err != nil {
		return nil, err
	}
	return &rest.Empty{}, h.store.DeletePrompt(ctx, auth.CallerOf(ctx).Scope, in.ID())
}

func (h promptResource) hearPrompt(ctx context.Context, in *InPrompt) (*huma.StreamResponse, error) {
	p, err := h.store.Prompt(ctx, auth.CallerOf(ctx).Scope, in.ID())
	if err != nil {
		return nil, err
	}
	law, err := h.store.PromptSound(ctx, p.ID)
	if err != nil {
		return nil, err
	}
	return playable(law, string(p.ID)), nil
}

// playable is a prompt's sound for browsers.
func playable(law []byte, version string) *huma.StreamResponse {
	return ServeWAV(samplesOf(law), prompt.Wideband, version)
}

func samplesOf(law []byte) []int16 {
	pcm := make([]int16, len(law))
	_, _ = g711.MuLaw().Decode(pcm, law) // it fails only where the destination is shorter
	return pcm
}

// downloaded recognizes a file that playable has served, and returns its sound. Trimming and levelling it again would change it with each
// export and import.
func downloaded(file []byte) (law []byte, is bool) {
	data := file[min(len(file), len(soundfile.WAV(nil, prompt.Wideband, true))):]
	pcm := make([]int16, len(data)/2)
	law = make([]byte, len(pcm))
	_, _ = binary.Decode(data, binary.LittleEndian, pcm) // the sizes fit
	_, _ = g711.MuLaw().Encode(law, pcm)
	return law, bytes.Equal(file, soundfile.WAV(samplesOf(law), prompt.Wideband, true))
}

// ServeWAV answers with a sound, or the requested range of it. version is its entity tag.
func ServeWAV(pcm []int16, rate int, version string) *huma.StreamResponse {
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		request, w := humachi.Unwrap(hc)
		w.Header().Set("Content-Type", "audio/wav")
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("ETag", `"`+version+`"`)
		http.ServeContent(w, request, "", time.Time{}, bytes.NewReader(soundfile.WAV(pcm, rate, true)))
	}}
}

func (h promptResource) tryPrompt(ctx context.Context, in *struct {
	Name string `query:"name" maxLength:"64" doc:"The prompt that it would replace; music may be longer than speech"`
	File string `query:"file" maxLength:"255" doc:"The file name; raw G.711 and G.729 are recognized by their extensions"`
}) (*huma.StreamResponse, error) {
	rest.SkipAudit(ctx)
	law, _, err := h.convertUpload(ctx, store.Prompt{Name: in.Name, File: in.File})
	if err != nil {
		return nil, err
	}
	return playable(law, "trial"), nil
}

func (h promptResource) listSentences(_ context.Context, in *struct {
	Language string `query:"language" maxLength:"35" default:"en"`
}) (*rest.Reply[v1.Page[v1.Sentence]], error) {
	return rest.Unpaged(prompt.Texts(in.Language), func(t prompt.Text) v1.Sentence {
		return v1.Sentence{Name: string(t.ID), Text: t.Text}
	}), nil
}

func (h promptResource) addPrompt(ctx context.Context, in *struct {
	Name     string `query:"name" required:"true" maxLength:"64" doc:"The prompt to replace: a built-in name (conclave prompts texts), music, or room-name. For menus and ad-hoc conferences: custom-NAME or music-NAME" example:"welcome"`
	Language string `query:"language" maxLength:"35" doc:"Default: all languages"`
	Room     string `query:"room" maxLength:"255" doc:"With room-name: the room, by id or name"`
	Customer string `query:"customer" maxLength:"255" doc:"The customer, by id or name. Default: that of the token or of the room"`
	File     string `query:"file" maxLength:"255" doc:"The file name; raw G.711 and G.729 are recognized by their extensions"`
}) (*rest.Reply[v1.Prompt], error) {
	p := store.Prompt{ID: store.NewPromptID(), Name: strings.TrimSpace(in.Name), Language: store.Language(in.Language),
		File: path.Base(strings.ReplaceAll(in.File, `\`, "/")), CreatedAt: h.now()}
	if in.File == "" {
		p.File = ""
	}
	if err := h.ownerOfPrompt(ctx, &p, in.Customer, in.Room); err != nil {
		return nil, err
	}
	law, note, err := h.convertUpload(ctx, p)
	if err != nil {
		return nil, err
	}
	p.Length = time.Duration(len(law)) * time.Second / prompt.Wideband
	if err := h.store.PutPrompt(ctx, p, law); err != nil {
		return nil, problem.Reference(err, "customer or room of the prompt")
	}
	view := View(p)
	view.Note = note
	return lookup.Labelled(ctx, h.store, view, promptLabels)
}

// ownerOfPrompt finds out whose callers hear it, and checks for what.
func (h promptResource) ownerOfPrompt(ctx context.Context, p *store.Prompt, customer, room string) (err error) {
	scope := auth.CallerOf(ctx).Scope
	switch {
	case p.Name == store.PromptRoomName && room == "":
		return problem.New(http.StatusUnprocessableEntity, "room: required for room-name")
	case p.Name != store.PromptRoomName && room != "":
		return problem.New(http.StatusUnprocessableEntity, "name %q: a room's only own prompt is room-name; use that, or omit the room",
			problem.Excerpt(p.Name))
	case prompt.IsMusic(prompt.ID(p.Name)) && p.Language != "":
		return problem.New(http.StatusUnprocessableEntity, "language: music has no language; omit it")
	case prompt.IsCustom(prompt.ID(p.Name)):
	case p.Name != store.PromptRoomName && p.Name != store.PromptMusic && prompt.CheckID(prompt.ID(p.Name)) != nil:
		return problem.New(http.StatusUnprocessableEntity,
			"unknown prompt %q; use music, room-name, custom-NAME, music-NAME, or a name from conclave prompts texts",
			problem.Excerpt(p.Name))
	}
	if p.RoomID, err = lookup.RoomIn(ctx, h.store, room); err != nil {
		return err
	}
	if p.CustomerID, err = lookup.CustomerIn(ctx, h.store, customer); err != nil {
		return err
	}
	if p.RoomID != "" {
		r, err := h.store.Room(ctx, scope, p.RoomID)
		if err != nil {
			return problem.Reference(err, "room")
		}
		if p.CustomerID != "" && p.CustomerID != r.CustomerID {
			return problem.New(http.StatusUnprocessableEntity, "customer: room %q belongs to another customer", r.Name)
		}
		p.CustomerID = r.CustomerID
	}
	if p.CustomerID == "" {
		p.CustomerID = scope.Customer()
	}
	if p.CustomerID == "" {
		return problem.New(http.StatusUnprocessableEntity, "customer: required with an operator or reseller token")
	}
	return nil
}

// convertUpload returns the request's file as callers are to hear it, in mu-law at 16 kHz.
func (h promptResource) convertUpload(ctx context.Context, p store.Prompt) (law []byte, note string, err error) {
	c := soundfile.Conversion{Name: p.File, Longest: maxPromptLength, Rate: prompt.Wideband, Trim: true, Level: soundfile.Speech}
	if prompt.IsMusic(prompt.ID(p.Name)) {
		c.Longest, c.Loop, c.Trim, c.Level = maxMusicLength, true, false, soundfile.Music
	}
	sound, err := soundfile.Convert(ctx, h.workers, string(auth.CallerOf(ctx).Scope.CustomerID), c, rest.Uploaded(ctx))
	if err != nil {
		return nil, "", rest.ParserProblem(err)
	}
	if sound.Wanted > sound.Found {
		note = fmt.Sprintf("The file is truncated: its header says %.1f s, but it has %.1f s.", sound.Wanted.Seconds(), sound.Found.Seconds())
	}
	if stored, is := downloaded(rest.Uploaded(ctx)); is {
		return stored, note, nil
	}
	law = make([]byte, len(sound.PCM))
	_, err = g711.MuLaw().Encode(law, sound.PCM)
	return law, note, err
}
