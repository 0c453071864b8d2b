package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/store"
)

// mailboxes has the handlers of voice mail. All but the list of mailboxes work without the database.
type mailboxes struct {
	boxes   *mailbox.Mailboxes
	store   Store
	replica Copy
	realm   string
	workers *isolate.Workers
}

func registerMailboxes(s *server) {
	h := mailboxes{boxes: s.Mailboxes, store: s.Store, replica: s.Copy, realm: s.Realm, workers: s.Workers}
	const tag, box = "Voice mail", "/sip-users/{username}/mailbox"
	const message = box + "/messages/{message}"
	reading, writing := []int{http.StatusNotFound}, []int{http.StatusNotFound, http.StatusConflict}
	playing := []int{http.StatusNotFound, http.StatusRequestedRangeNotSatisfiable}
	register(s, endpoint{method: http.MethodGet, path: "/mailboxes", id: "list-mailboxes", tag: tag,
		summary: "List the mailboxes of SIP users", access: auth.Reader}, withScope(h.list))
	register(s, endpoint{method: http.MethodGet, path: box, id: "get-mailbox", tag: tag,
		summary: "Show a mailbox", access: auth.Reader, asks: true, errors: reading}, h.get)
	register(s, endpoint{method: http.MethodGet, path: box + "/messages", id: "list-voice-messages", tag: tag,
		summary: "List a mailbox's messages", doc: "The oldest is first.", access: auth.Reader, asks: true, errors: reading}, h.listMessages)
	register(s, endpoint{method: http.MethodGet, path: message + "/audio", id: "download-voice-message", tag: tag,
		summary: "Download a message", access: auth.Manager, asks: true, audited: true, errors: playing,
		doc: "The response is a WAV file. The message stays new. 503: its audio is only at nodes that are unreachable."}, h.download)
	register(s, endpoint{method: http.MethodPatch, path: message, id: "edit-voice-message", tag: tag,
		summary: "Mark a message as heard or new", access: auth.Manager, asks: true, errors: writing}, h.editMessage)
	register(s, endpoint{method: http.MethodDelete, path: message, id: "remove-voice-message", tag: tag,
		summary: "Delete a message", doc: "Each node deletes the audio at once, or when it is reachable again.",
		access: auth.Manager, asks: true, errors: writing}, h.removeMessage)
	register(s, endpoint{method: http.MethodPut, path: box + "/pin", id: "put-mailbox-pin", tag: tag,
		summary: "Set a mailbox's PIN", access: auth.Manager, asks: true, errors: writing}, h.putPIN)
	register(s, endpoint{method: http.MethodDelete, path: box + "/pin", id: "remove-mailbox-pin", tag: tag,
		summary: "Remove a mailbox's PIN", access: auth.Manager, asks: true, errors: writing}, h.removePIN)
	register(s, endpoint{method: http.MethodGet, path: box + "/greeting", id: "download-greeting", tag: tag,
		summary: "Download a mailbox's own greeting", doc: "The response is a WAV file.",
		access: auth.Reader, asks: true, errors: playing}, h.downloadGreeting)
	register(s, endpoint{method: http.MethodPost, path: box + "/greeting", id: "add-greeting", tag: tag, summary: "Upload a greeting",
		doc:    fmt.Sprintf("The body is the file: WAV, .au, MP3 or G.711 of at most %d MiB and %v.", maxSound>>20, mailbox.MaxGreeting),
		access: auth.Manager, asks: true, file: maxSound, streaming: true,
		errors: slices.Concat(writing, []int{http.StatusRequestTimeout})}, h.addGreeting)
	register(s, endpoint{method: http.MethodDelete, path: box + "/greeting", id: "remove-greeting", tag: tag,
		summary: "Remove a mailbox's own greeting", access: auth.Manager, asks: true, errors: writing}, h.removeGreeting)
	registerSharedMailboxes(s, h)
}

// InVoiceMessage is a message in a path.
type InVoiceMessage struct {
	InUser
	Message string `path:"message" maxLength:"64" doc:"Id"`
}

// find returns a user's mailbox within the caller's scope, and names it for the audit trail.
func (h mailboxes) find(ctx context.Context, username string) (mailbox.Box, store.SIPUser, error) {
	u, customer, err := replicatedUser(ctx, h.replica, h.realm, username)
	if err == nil {
		setAuditObject(ctx, store.Object{Kind: "sip-user", ID: u.Address(), Name: u.Username}, customer)
	}
	return mailbox.Of(customer, u), u, err
}

// change applies a change to a user's mailbox, and returns the result.
func (h mailboxes) change(ctx context.Context, username string, apply func(mailbox.Box) error) (*reply[v1.Mailbox], error) {
	box, u, err := h.find(ctx, username)
	if err == nil {
		err = apply(box)
	}
	if err != nil {
		return nil, err
	}
	return &reply[v1.Mailbox]{h.view(box, u)}, nil
}

// remove is change without a result.
func (h mailboxes) remove(ctx context.Context, username string, apply func(mailbox.Box) error) (*empty, error) {
	_, err := h.change(ctx, username, apply)
	return &empty{}, err
}

func (h mailboxes) view(box mailbox.Box, u store.SIPUser) v1.Mailbox {
	greeting, _ := h.boxes.Greeting(box)
	v := v1.Mailbox{
		Username: u.Username, Name: u.Name, Extension: u.Extension, HasPIN: h.boxes.HasPIN(box), GreetingSeconds: greeting.Duration().Seconds(),
	}
	v.New, v.Heard = h.boxes.Counts(box)
	return v
}

func voiceMessageView(m mailbox.Message) v1.VoiceMessage {
	return v1.VoiceMessage{
		ID: m.ID, From: m.From.Number, FromName: m.From.Name, FromExtension: m.From.Extension, CallID: string(m.Call),
		ReceivedAt: m.At, LengthSeconds: m.Audio.Duration().Seconds(), Heard: m.Heard, Text: m.Text,
	}
}

func (h mailboxes) list(ctx context.Context, scope store.Scope, in *struct {
	Tenant
	Searchable
	After string `query:"after" maxLength:"300" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}) (*reply[v1.Page[v1.Mailbox]], error) {
	page := store.Page{After: in.After, Limit: in.Limit, Search: in.search()}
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
	out := pageOf(page, users, store.SIPUser.Address, func(u store.SIPUser) v1.Mailbox {
		if u.Realm != h.realm { // such a user cannot be called
			return v1.Mailbox{}
		}
		return h.view(mailbox.Of(customers[u.AccountID], u), u)
	})
	out.Body.Items = slices.DeleteFunc(out.Body.Items, func(v v1.Mailbox) bool { return v.Username == "" })
	return out, nil
}

func (h mailboxes) get(ctx context.Context, in *InUser) (*reply[v1.Mailbox], error) {
	box, u, err := h.find(ctx, in.Username)
	if err != nil {
		return nil, err
	}
	return &reply[v1.Mailbox]{h.view(box, u)}, nil
}

func (h mailboxes) listMessages(ctx context.Context, in *InUser) (*reply[v1.Page[v1.VoiceMessage]], error) {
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
	return whole(messages, voiceMessageView), nil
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
	return serveWAV(pcm, clips.Rate, string(audio.ID)), nil
}

func (h mailboxes) editMessage(ctx context.Context, in *struct {
	InVoiceMessage
	Body v1.VoiceMessageEdit
}) (*reply[v1.VoiceMessage], error) {
	var m mailbox.Message
	_, err := h.change(ctx, in.Username, func(box mailbox.Box) (err error) {
		if err = h.boxes.SetHeard(box, in.Message, in.Body.Heard); err == nil {
			m, err = h.boxes.Message(box, in.Message)
		}
		return err
	})
	return &reply[v1.VoiceMessage]{voiceMessageView(m)}, err
}

func (h mailboxes) removeMessage(ctx context.Context, in *InVoiceMessage) (*empty, error) {
	return h.remove(ctx, in.Username, func(box mailbox.Box) error { return h.boxes.Delete(box, in.Message) })
}

func (h mailboxes) putPIN(ctx context.Context, in *struct {
	InUser
	Body v1.MailboxPIN
}) (*reply[v1.Mailbox], error) {
	return h.change(ctx, in.Username, func(box mailbox.Box) error { return h.boxes.SetPIN(box, in.Body.PIN) })
}

func (h mailboxes) removePIN(ctx context.Context, in *InUser) (*empty, error) {
	return h.remove(ctx, in.Username, h.boxes.RemovePIN)
}

func (h mailboxes) downloadGreeting(ctx context.Context, in *InUser) (*huma.StreamResponse, error) {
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
	InUser
	File string `query:"file" maxLength:"255" doc:"The file name; raw G.711 is recognized by its extension"`
}) (*reply[v1.Mailbox], error) {
	return h.change(ctx, in.Username, func(box mailbox.Box) error {
		c := soundfile.Conversion{Name: in.File, Longest: mailbox.MaxGreeting, Rate: clips.Rate, Trim: true, Level: soundfile.Speech}
		sound, err := soundfile.Convert(ctx, h.workers, string(auth.CallerOf(ctx).Scope.CustomerID), c, uploaded(ctx))
		if err != nil {
			return parserProblem(err)
		}
		switch err = h.boxes.SetGreeting(ctx, box, sound.PCM); {
		case errors.Is(err, mailbox.ErrNoSpeech):
			return problem.New(http.StatusUnprocessableEntity, "%s; upload one with speech", err)
		case errors.Is(err, clips.ErrDiskFull):
			return problem.New(http.StatusServiceUnavailable, "the node's disk is nearly full; try again later")
		}
		return err
	})
}

func (h mailboxes) removeGreeting(ctx context.Context, in *InUser) (*empty, error) {
	return h.remove(ctx, in.Username, h.boxes.RemoveGreeting)
}
