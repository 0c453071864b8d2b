package sipusers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/prompts"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/store"
)

// mailboxes has the handlers of voice mail. All but the list of mailboxes work without the database.
type mailboxes struct {
	boxes   *mailbox.Mailboxes
	store   backend.Store
	replica backend.Copy
	realm   string
	workers *isolate.Workers
}

func registerMailboxes(s *rest.Server) {
	h := mailboxes{boxes: s.Mailboxes, store: s.Store, replica: s.Copy, realm: s.Realm, workers: s.Workers}
	const tag, box = "Voice mail", "/sip-users/{username}/mailbox"
	const message = box + "/messages/{message}"
	reading, writing := []int{http.StatusNotFound}, []int{http.StatusNotFound, http.StatusConflict}
	playing := []int{http.StatusNotFound, http.StatusRequestedRangeNotSatisfiable}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/mailboxes", ID: "list-mailboxes", Tag: tag,
		Summary: "List the mailboxes of SIP users", Access: auth.Reader}, rest.WithScope(h.list))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: box, ID: "get-mailbox", Tag: tag,
		Summary: "Show a mailbox", Access: auth.Reader, Asks: true, Errors: reading}, h.get)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: box + "/messages", ID: "list-voice-messages", Tag: tag,
		Summary: "List a mailbox's messages", Doc: "The oldest is first.", Access: auth.Reader, Asks: true, Errors: reading}, h.listMessages)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: message + "/audio", ID: "download-voice-message", Tag: tag,
		Summary: "Download a message", Access: auth.Manager, Asks: true, Audited: true, Errors: playing,
		Doc: "The response is a WAV file. The message stays new. 503: its audio is only at nodes that are unreachable."}, h.download)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: message, ID: "edit-voice-message", Tag: tag,
		Summary: "Mark a message as heard or new", Access: auth.Manager, Asks: true, Errors: writing}, h.editMessage)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: message, ID: "remove-voice-message", Tag: tag,
		Summary: "Delete a message", Doc: "Each node deletes the audio at once, or when it is reachable again.",
		Access: auth.Manager, Asks: true, Errors: writing}, h.removeMessage)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: box + "/pin", ID: "put-mailbox-pin", Tag: tag,
		Summary: "Set a mailbox's PIN", Access: auth.Manager, Asks: true, Errors: writing}, h.putPIN)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: box + "/pin", ID: "remove-mailbox-pin", Tag: tag,
		Summary: "Remove a mailbox's PIN", Access: auth.Manager, Asks: true, Errors: writing}, h.removePIN)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: box + "/greeting", ID: "download-greeting", Tag: tag,
		Summary: "Download a mailbox's own greeting", Doc: "The response is a WAV file.",
		Access: auth.Reader, Asks: true, Errors: playing}, h.downloadGreeting)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: box + "/greeting", ID: "add-greeting", Tag: tag,
		Summary: "Upload a greeting",
		Doc: fmt.Sprintf("The body is the file: WAV, .au, MP3 or G.711 of at most %d MiB and %v.",
			prompts.MaxSound>>20, mailbox.MaxGreeting),
		Access: auth.Manager, Asks: true, File: prompts.MaxSound, Streaming: true,
		Errors: slices.Concat(writing, []int{http.StatusRequestTimeout})}, h.addGreeting)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: box + "/greeting", ID: "remove-greeting", Tag: tag,
		Summary: "Remove a mailbox's own greeting", Access: auth.Manager, Asks: true, Errors: writing}, h.removeGreeting)
	registerSharedMailboxes(s, h)
}

// InVoiceMessage is a message in a path.
type InVoiceMessage struct {
	lookup.InUser
	Message string `path:"message" maxLength:"64" doc:"Id"`
}

// find returns a user's mailbox within the caller's scope, and names it for the audit trail.
func (h mailboxes) find(ctx context.Context, username string) (mailbox.Box, store.SIPUser, error) {
	u, customer, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, username)
	if err == nil {
		rest.SetAuditObject(ctx, store.Object{Kind: "sip-user", ID: u.Address(), Name: u.Username}, customer)
	}
	return mailbox.Of(customer, u), u, err
}

// change applies a change to a user's mailbox, and returns the result.
func (h mailboxes) change(ctx context.Context, username string, apply func(mailbox.Box) error) (*rest.Reply[v1.Mailbox], error) {
	box, u, err := h.find(ctx, username)
	if err == nil {
		err = apply(box)
	}
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Mailbox]{Body: h.view(box, u)}, nil
}

// remove is change without a result.
func (h mailboxes) remove(ctx context.Context, username string, apply func(mailbox.Box) error) (*rest.Empty, error) {
	_, err := h.change(ctx, username, apply)
	return &rest.Empty{}, err
}

func (h mailboxes) view(box mailbox.Box, u store.SIPUser) v1.Mailbox {
	greeting, _ := h.boxes.Greeting(box)
	v := v1.Mailbox{
		Username: u.Username, Name: u.Name, Extension: u.Extension, HasPIN: h.boxes.HasPIN(box), GreetingSeconds: greeting.Duration().Seconds(),
	}
	v.New, v.Heard = h.boxes.Counts(box)
	return v
}

func VoiceMessageView(m mailbox.Message) v1.VoiceMessage {
	return v1.VoiceMessage{
		ID: m.ID, From: m.From.Number, FromName: m.From.Name, FromExtension: m.From.Extension, CallID: string(m.Call),
		ReceivedAt: m.At, LengthSeconds: m.Audio.Duration().Seconds(), Heard: m.Heard, Text: m.Text,
	}
}

func (h mailboxes) list(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.Searchable
	After string `query:"after" maxLength:"300" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}) (*rest.Reply[v1.Page[v1.Mailbox]], error) {
	page := store.Page{After: in.After, Limit: in.Limit, Search: in.Text()}
	users, err := h.store.SIPUsersOf(ctx, scope, page)
	if err != nil {
		return nil, err
	}
	customers := map[store.AccountID]store.CustomerID{}
	for _, u := range users {
		if customers[u.AccountID] == "" {
			account, err := h.replica.Account(ctx, scope, u.AccountID)
			if err != nil {
				return nil, err
			}
			customers[u.AccountID] = account.CustomerID
		}
	}
	out := rest.PageOf(page, users, store.SIPUser.Address, func(u store.SIPUser) v1.Mailbox {
		if u.Realm != h.realm { // such a user cannot be called
			return v1.Mailbox{}
		}
		return h.view(mailbox.Of(customers[u.AccountID], u), u)
	})
	out.Body.Items = slices.DeleteFunc(out.Body.Items, func(v v1.Mailbox) bool { return v.Username == "" })
	return out, nil
}

func (h mailboxes) get(ctx context.Context, in *lookup.InUser) (*rest.Reply[v1.Mailbox], error) {
	box, u, err := h.find(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Mailbox]{Body: h.view(box, u)}, nil
}

func (h mailboxes) listMessages(ctx context.Context, in *lookup.InUser) (*rest.Reply[v1.Page[v1.VoiceMessage]], error) {
	box, _, err := h.find(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	messages := h.boxes.Messages(box)
	if auth.CallerOf(ctx).Role == store.TokenReadOnly { // it may not hear them either
		for i := range messages {
			messages[i].Text = ""
		}
	}
	return rest.Unpaged(messages, VoiceMessageView), nil
}

func (h mailboxes) download(ctx context.Context, in *InVoiceMessage) (*huma.StreamResponse, error) {
	box, _, err := h.find(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	m, err := h.boxes.Message(box, in.Message)
	if err != nil {
		return nil, err
	}
	return h.play(ctx, m.Audio)
}

func (h mailboxes) play(ctx context.Context, audio clips.Ref) (*huma.StreamResponse, error) {
	pcm, err := h.boxes.Audio(ctx, audio)
	if err != nil {
		return nil, problem.New(http.StatusServiceUnavailable, "%s; try again later", err)
	}
	return prompts.ServeWAV(pcm, clips.Rate, string(audio.ID)), nil
}

func (h mailboxes) editMessage(ctx context.Context, in *struct {
	InVoiceMessage
	Body v1.VoiceMessageEdit
}) (*rest.Reply[v1.VoiceMessage], error) {
	var m mailbox.Message
	_, err := h.change(ctx, in.Username, func(box mailbox.Box) (err error) {
		if err = h.boxes.SetHeard(box, in.Message, in.Body.Heard); err == nil {
			m, err = h.boxes.Message(box, in.Message)
		}
		return err
	})
	return &rest.Reply[v1.VoiceMessage]{Body: VoiceMessageView(m)}, err
}

func (h mailboxes) removeMessage(ctx context.Context, in *InVoiceMessage) (*rest.Empty, error) {
	return h.remove(ctx, in.Username, func(box mailbox.Box) error { return h.boxes.Delete(box, in.Message) })
}

func (h mailboxes) putPIN(ctx context.Context, in *struct {
	lookup.InUser
	Body v1.MailboxPIN
}) (*rest.Reply[v1.Mailbox], error) {
	return h.change(ctx, in.Username, func(box mailbox.Box) error { return h.boxes.SetPIN(box, in.Body.PIN) })
}

func (h mailboxes) removePIN(ctx context.Context, in *lookup.InUser) (*rest.Empty, error) {
	return h.remove(ctx, in.Username, h.boxes.RemovePIN)
}

func (h mailboxes) downloadGreeting(ctx context.Context, in *lookup.InUser) (*huma.StreamResponse, error) {
	box, _, err := h.find(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	greeting, found := h.boxes.Greeting(box)
	if !found {
		return nil, problem.New(http.StatusNotFound, "the mailbox of %s has the default greeting", in.Username)
	}
	return h.play(ctx, greeting)
}

func (h mailboxes) addGreeting(ctx context.Context, in *struct {
	lookup.InUser
	File string `query:"file" maxLength:"255" doc:"The file name; raw G.711 is recognized by its extension"`
}) (*rest.Reply[v1.Mailbox], error) {
	return h.change(ctx, in.Username, func(box mailbox.Box) error {
		c := soundfile.Conversion{Name: in.File, Longest: mailbox.MaxGreeting, Rate: clips.Rate, Trim: true, Level: soundfile.Speech}
		sound, err := soundfile.Convert(ctx, h.workers, string(auth.CallerOf(ctx).Scope.CustomerID), c, rest.Uploaded(ctx))
		if err != nil {
			return rest.ParserProblem(err)
		}
		switch err = h.boxes.SetGreeting(ctx, box, sound.PCM); {
		case errors.Is(err, mailbox.ErrNoSpeech):
			return refusal.Mark(problem.New(http.StatusUnprocessableEntity, "%s; upload one with speech", err), "file", "file")
		case errors.Is(err, clips.ErrDiskFull):
			return problem.New(http.StatusServiceUnavailable, "the node's disk is nearly full; try again later")
		}
		return err
	})
}

func (h mailboxes) removeGreeting(ctx context.Context, in *lookup.InUser) (*rest.Empty, error) {
	return h.remove(ctx, in.Username, h.boxes.RemoveGreeting)
}
