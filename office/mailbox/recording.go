package mailbox

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/replication/officestate"
)

const (
	// saveInterval is the most audio that is lost with a node.
	saveInterval = 250 * time.Millisecond
	// abandonedAfter is the age at which a draft cannot belong to a live call any more.
	abandonedAfter = MaxMessage + 2*time.Minute
)

// errSuperseded means that the draft is no longer this recording's.
var errSuperseded = errors.New("another node has continued the message, or its mailbox was deleted")

// draft is a message that is being recorded. Its audio has no size yet.
type draft struct {
	Message
	Started time.Time `json:"Started"`
}

// Recording is a message that a caller is leaving. Attach its Tape to the call, and call Deliver or Abandon once in the end.
type Recording struct {
	Tape *Tape

	boxes   *Mailboxes
	box     Box
	message Message
	stop    chan struct{}
	stopped chan struct{}
	over    atomic.Bool

	// The goroutine owns the following fields until it has stopped.

	writer   *clips.Writer
	audio    []byte
	salvaged int // bytes at the start of audio that are not from the tape
	err      error
}

// HasDraft reports whether a message is being recorded, or was when its node was lost.
func (m *Mailboxes) HasDraft(b Box, id string) bool {
	_, found := m.drafts.Get(b.key(id))
	return found
}

// Record begins a message, or continues its draft. It does not wait.
func (m *Mailboxes) Record(b Box, message Message) *Recording {
	r := &Recording{
		Tape: NewTape(MaxMessage), boxes: m, box: b, message: message, writer: m.config.Clips.Create(),
		stop: make(chan struct{}), stopped: make(chan struct{}),
	}
	r.message.Audio = clips.Ref{ID: r.writer.ID}
	go func() {
		defer close(r.stopped)
		r.err = contain.Do("voice mail", m.config.Logger, r.run)
		r.over.Store(true)
	}()
	return r
}

// Over reports whether the recording should end: the caller is silent, the limit is reached, or it cannot be stored.
func (r *Recording) Over() bool { return r.over.Load() || r.Tape.Over() }

func (r *Recording) key() officestate.Key { return r.box.key(r.message.ID) }

func (r *Recording) run() error {
	if err := r.begin(); err != nil {
		return err
	}
	tick := r.boxes.config.Clock.NewTicker(saveInterval)
	defer tick.Stop()
	for len(r.audio) < clips.Size(MaxMessage) {
		select {
		case <-tick.Chan():
		case <-r.stop:
			return nil
		}
		if err := r.save(false); err != nil {
			return err
		}
	}
	return nil
}

// begin writes the draft. An earlier one's audio is copied first, because its clip is deleted with it.
func (r *Recording) begin() error {
	m := r.boxes
	if earlier, found := m.drafts.Get(r.key()); found {
		r.audio = m.config.Clips.Salvage(context.Background(), earlier.Audio.ID)
		r.salvaged = len(r.audio)
		if err := r.writer.Save(context.Background(), r.audio, false); err != nil {
			return err
		}
	}
	return m.drafts.Put(r.key(), draft{r.message, m.config.Clock.Now().UTC()}, time.Time{})
}

func (r *Recording) ownsDraft() bool {
	d, _ := r.boxes.drafts.Get(r.key())
	return d.Audio.ID == r.writer.ID
}

// save stores the tape's new audio.
func (r *Recording) save(last bool) error {
	if !r.ownsDraft() {
		return errSuperseded
	}
	fresh := r.Tape.bytes()[len(r.audio)-r.salvaged:]
	r.audio = append(r.audio, fresh[:min(len(fresh), clips.Size(MaxMessage)-len(r.audio))]...)
	return r.writer.Save(context.Background(), r.audio, last)
}

// Abandon leaves the draft to the node that continues the call.
func (r *Recording) Abandon() {
	close(r.stop)
	<-r.stopped
}

// Deliver ends the recording, and puts the message into its mailbox. It returns when the audio is on the disk and, if any other
// node is reachable, at a second one. A message without speech is dropped with ErrNoSpeech.
func (r *Recording) Deliver() (Message, error) {
	r.Abandon()
	if r.err == nil {
		r.err = r.save(true)
	}
	if r.err != nil { // the part that was stored is delivered later, as an abandoned draft
		return Message{}, fmt.Errorf("record a message: %w", r.err)
	}
	_, end, found := findSpeech(r.audio)
	if !found {
		return Message{}, errors.Join(ErrNoSpeech, r.boxes.drafts.Delete(r.key()))
	}
	r.message.Audio.Size = end
	if err := r.boxes.deliver(r.box, r.message); err != nil {
		return Message{}, err
	}
	return r.message, r.boxes.drafts.Delete(r.key())
}

// deliverAbandoned delivers the old drafts of which this node has audio.
func (m *Mailboxes) deliverAbandoned(ctx context.Context) {
	for _, e := range m.drafts.List("", "") {
		age := m.config.Clock.Since(e.Value.Started)
		own, _ := m.config.Clips.Read(clips.Range{ID: e.Value.Audio.ID})
		if age < abandonedAfter || own.Size == 0 && age < orphanLifetime {
			continue
		}
		if err := m.deliverDraft(ctx, e.Key, e.Value.Message); err != nil {
			m.config.Logger.Warn("delivering an abandoned voice mail message failed", "call", e.Value.Call, "error", err)
		}
	}
}

// deliverDraft gives the message an id of its own. Its node may only be cut off, and have the whole message under the draft's id,
// which must not be overwritten. All nodes that deliver the draft choose the same id.
func (m *Mailboxes) deliverDraft(ctx context.Context, k officestate.Key, message Message) error {
	audio := m.config.Clips.Salvage(ctx, message.Audio.ID)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	_, end, found := findSpeech(audio)
	if _, delivered := m.messages.Get(k); found && !delivered {
		w := m.config.Clips.Create()
		if err := w.Save(ctx, audio[:end], true); err != nil {
			return err
		}
		message.ID, message.Audio = uuid.NewSHA1(uuid.Nil, []byte(k.ID)).String(), clips.Ref{ID: w.ID, Size: end}
		if err := m.deliver(Box{k.Customer, k.Owner}, message); err != nil {
			return err
		}
	}
	return m.drafts.Delete(k)
}
