package mailbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// Limits of a mailbox.
const (
	MaxMessages = 100
	MaxMessage  = clips.MaxLength
	MaxGreeting = time.Minute
)

var (
	// ErrFull refuses a new message.
	ErrFull = fmt.Errorf("the mailbox has reached its limit of %d messages", MaxMessages)
	// ErrNoSpeech means that a recording was dropped.
	ErrNoSpeech = errors.New("the recording is silent or shorter than a second")
)

// Box names a mailbox.
type Box struct {
	Customer store.CustomerID `json:"Customer"`
	Owner    string           `json:"Owner"` // a store.SIPUser.Key
}

// Of returns a user's mailbox.
func Of(customer store.CustomerID, u store.SIPUser) Box { return Box{customer, u.Key()} }

func (b Box) key(id string) officestate.Key {
	return officestate.Key{Customer: b.Customer, Owner: b.Owner, ID: id}
}

// Message is a message in a mailbox. Its JSON is the stored format.
type Message struct {
	ID    string `json:"-"`
	Heard bool   `json:"-"`
	Text  string `json:"-"` // recognized; it comes a while after the message, if at all

	From  Caller       `json:"From"`
	To    string       `json:"To"` // the name that the mailbox's user had
	At    time.Time    `json:"At"`
	Call  store.CallID `json:"Call"`
	Audio clips.Ref    `json:"Audio"`
	// Language is that of the prompts that the caller has heard.
	Language string `json:"Language,omitempty"`
}

// Caller has left a message. It is the zero value if the number was withheld.
type Caller struct {
	Number string `json:"Number,omitempty"` // or the user name of a colleague
	Name   string `json:"Name,omitempty"`
	// Extension is that of a colleague.
	Extension string `json:"Extension,omitempty"`
}

// String returns the caller as a person would write it.
func (c Caller) String() string {
	number := cmp.Or(c.Extension, c.Number, "an unknown number")
	if name := cmp.Or(c.Name, c.Number); name != "" && name != number {
		return name + " (" + number + ")"
	}
	return number
}

// Config is what Mailboxes depend on.
type Config struct {
	State *officestate.State
	Clips *clips.Store
	// Delivered is called at the node that has put a message into a mailbox. It must not block, and may be nil.
	Delivered func(Box, Message)
	Clock     clockwork.Clock
	Logger    hclog.Logger
}

// Mailboxes are those of all customers. Any goroutine may use them.
type Mailboxes struct {
	Listeners Listeners

	config    Config
	messages  officestate.Table[Message]
	drafts    officestate.Table[draft]
	heard     officestate.Table[bool]
	texts     officestate.Table[string]
	greetings officestate.Table[clips.Ref]
	pins      officestate.Table[string]
	used      officestate.Table[string]
	keeper    *keeper
}

// New must be called before the state learns any records, so that it sees each deletion. Call Run.
func New(c Config) *Mailboxes {
	m := &Mailboxes{
		Listeners: NewListeners(c.State),
		config:    c,
		messages:  officestate.NewTable[Message](c.State, "mailbox.message", officestate.Durable),
		drafts:    officestate.NewTable[draft](c.State, "mailbox.draft", officestate.Durable),
		heard:     officestate.NewTable[bool](c.State, "mailbox.heard", officestate.Durable),
		texts:     officestate.NewTable[string](c.State, "mailbox.text", officestate.Durable),
		greetings: officestate.NewTable[clips.Ref](c.State, "mailbox.greeting", officestate.Durable),
		pins:      officestate.NewTable[string](c.State, "mailbox.pin", officestate.Durable),
		used:      officestate.NewTable[string](c.State, "mailbox.used", officestate.Durable),
	}
	m.keeper = newKeeper(m)
	return m
}

// Run copies and deletes audio, and delivers abandoned drafts, until ctx is done.
func (m *Mailboxes) Run(ctx context.Context) error {
	m.keeper.run(ctx)
	return nil
}

// Watch has f called when the messages of a mailbox have changed, at any node. It must not block.
func (m *Mailboxes) Watch(f func(Box)) {
	changed := func(k officestate.Key) { f(Box{k.Customer, k.Owner}) }
	m.messages.Watch(changed)
	m.heard.Watch(changed)
}

// Messages returns a mailbox's messages, the oldest first.
func (m *Mailboxes) Messages(b Box) (list []Message) {
	for _, e := range m.messages.List(b.Customer, b.Owner) {
		e.Value.ID = e.ID
		e.Value.Heard, _ = m.heard.Get(e.Key)
		e.Value.Text, _ = m.texts.Get(e.Key)
		list = append(list, e.Value)
	}
	slices.SortStableFunc(list, func(a, b Message) int { return a.At.Compare(b.At) })
	return list
}

// Message returns one message, or store.ErrNotFound.
func (m *Mailboxes) Message(b Box, id string) (Message, error) {
	message, found := m.messages.Get(b.key(id))
	if !found {
		return Message{}, fmt.Errorf("message %.64q: %w", id, store.ErrNotFound)
	}
	message.ID = id
	message.Heard, _ = m.heard.Get(b.key(id))
	message.Text, _ = m.texts.Get(b.key(id))
	return message, nil
}

// Counts returns the numbers of new and of heard messages.
func (m *Mailboxes) Counts(b Box) (fresh, heard int) {
	messages := m.Messages(b)
	for _, message := range messages {
		if message.Heard {
			heard++
		}
	}
	return len(messages) - heard, heard
}

// LastRecipient returns the user name in the latest message of a mailbox, if it has ever had one.
func (m *Mailboxes) LastRecipient(b Box) (user string, used bool) { return m.used.Get(b.key("")) }

// CheckRoom returns an error if a mailbox takes no message now. Callers who are speaking already may exceed the limit.
func (m *Mailboxes) CheckRoom(b Box) error {
	if len(m.messages.List(b.Customer, b.Owner)) >= MaxMessages {
		return ErrFull
	}
	return m.config.Clips.CheckSpace()
}

// SetHeard marks a message as heard, or as new.
func (m *Mailboxes) SetHeard(b Box, id string, heard bool) error {
	if message, err := m.Message(b, id); err != nil || message.Heard == heard {
		return err
	}
	return m.heard.Put(b.key(id), heard, time.Time{})
}

// Delete deletes a message. Each node deletes its copy of the audio when it learns of that.
func (m *Mailboxes) Delete(b Box, id string) error {
	if _, err := m.Message(b, id); err != nil {
		return err
	}
	var batch officestate.Batch
	m.deleteIn(&batch, b.key(id))
	return batch.Write()
}

func (m *Mailboxes) deleteIn(batch *officestate.Batch, message officestate.Key) {
	m.messages.DeleteIn(batch, message)
	m.heard.DeleteIn(batch, message)
	m.texts.DeleteIn(batch, message)
}

// Audio returns the samples of a message or a greeting, at clips.Rate. Its error is clips.ErrUnavailable.
func (m *Mailboxes) Audio(ctx context.Context, ref clips.Ref) ([]int16, error) {
	audio, err := m.config.Clips.Load(ctx, ref)
	return decode(audio), err
}

// Greeting returns the user's own greeting.
func (m *Mailboxes) Greeting(b Box) (_ clips.Ref, found bool) { return m.greetings.Get(b.key("")) }

// SetGreeting stores samples at clips.Rate as the greeting, without the silence around them. ErrNoSpeech leaves the old one.
func (m *Mailboxes) SetGreeting(ctx context.Context, b Box, pcm []int16) error {
	audio := encode(pcm[:min(len(pcm), clips.Size(MaxGreeting))])
	from, to, found := findSpeech(audio)
	if !found {
		return ErrNoSpeech
	}
	w := m.config.Clips.Create()
	if err := w.Save(ctx, audio[from:to], true); err != nil {
		return fmt.Errorf("save the greeting: %w", err)
	}
	return m.greetings.Put(b.key(""), clips.Ref{ID: w.ID, Size: to - from}, time.Time{})
}

// RemoveGreeting restores the default greeting.
func (m *Mailboxes) RemoveGreeting(b Box) error { return m.greetings.Delete(b.key("")) }

// deliver puts a message, whose audio is stored, into a mailbox.
func (m *Mailboxes) deliver(b Box, message Message) error {
	if user, _ := m.LastRecipient(b); user != message.To { // first, because watchers of the message ask for it
		if err := m.used.Put(b.key(""), message.To, time.Time{}); err != nil {
			return err
		}
	}
	if err := m.messages.Put(b.key(message.ID), message, time.Time{}); err != nil {
		return err
	}
	if m.config.Delivered != nil {
		m.config.Delivered(b, message)
	}
	return nil
}
