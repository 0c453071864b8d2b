package mailbox

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxUntranscribed messages may wait for their text, and customerUntranscribed of one customer. Further ones get none.
	maxUntranscribed, customerUntranscribed = 256, 16
	transcribers                            = 4
	transcribeTimeout                       = 10 * time.Minute // a streaming recognizer gets a message in real time
	// maxTextBytes leaves room for JSON's escapes in a record of package officestate.
	maxTextBytes = 6000
)

// Transcriber adds the text to new messages. Its queue is in memory.
type Transcriber struct {
	recognizer *recognizer.Service
	next       func(Box, Message)
	slots      *quota.Pool[store.CustomerID]
	queue      chan untranscribed
}

type untranscribed struct {
	delivery
	release func()
}

// NewTranscriber returns a transcriber whose Queue is for Config.Delivered. It passes each message on to next, with or without
// text. r may be nil. Call Run.
func NewTranscriber(r *recognizer.Service, next func(Box, Message)) *Transcriber {
	return &Transcriber{
		r, next, quota.NewPool[store.CustomerID](maxUntranscribed, customerUntranscribed), make(chan untranscribed, maxUntranscribed),
	}
}

// Queue has a message transcribed. It does not wait.
func (t *Transcriber) Queue(b Box, message Message) {
	if t.recognizer.Check() == nil {
		if release, err := t.slots.Take(b.Customer, 1); err == nil {
			t.queue <- untranscribed{delivery{b, message}, release}
			return
		}
	}
	t.next(b, message)
}

// Run transcribes messages until ctx is done.
func (t *Transcriber) Run(ctx context.Context, boxes *Mailboxes) error {
	var workers sync.WaitGroup
	for range transcribers {
		workers.Go(func() {
			for {
				select {
				case u := <-t.queue:
					if err := t.transcribe(ctx, boxes, u.box, &u.message); err != nil && ctx.Err() == nil {
						boxes.config.Logger.Warn("voice mail gets no text", "call", u.message.Call, "error", err)
					}
					u.release()
					t.next(u.box, u.message)
				case <-ctx.Done():
					return
				}
			}
		})
	}
	workers.Wait()
	return nil
}

func (t *Transcriber) transcribe(ctx context.Context, boxes *Mailboxes, b Box, m *Message) error {
	ctx, cancel := context.WithTimeout(ctx, transcribeTimeout)
	defer cancel()
	pcm, err := boxes.Audio(ctx, m.Audio)
	if err != nil {
		return err
	}
	text, err := t.recognizer.Transcribe(ctx, recognizer.Request{Customer: b.Customer, Call: m.Call, Language: m.Language}, pcm, clips.Rate)
	if _, exists := boxes.messages.Get(b.key(m.ID)); text == "" || !exists {
		return err
	}
	m.Text = strings.ToValidUTF8(text[:min(len(text), maxTextBytes)], "")
	return boxes.texts.Put(b.key(m.ID), m.Text, time.Time{})
}
