package voicemail

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/store"
)

// recorder records one message or greeting at a time. A message has the id of its call.
type recorder struct {
	call  *call.Call
	boxes *mailbox.Mailboxes
	visit *Visit

	message  *mailbox.Recording
	greeting *mailbox.Tape
	finished bool // with the message
}

func (r *recorder) id() string { return string(r.call.Row.ID) }

// hasDraft reports whether a node has begun the call's message.
func (r *recorder) hasDraft() bool { return r.boxes.HasDraft(r.visit.Box, r.id()) }

// delivered reports whether a node has finished the call's message.
func (r *recorder) delivered() bool {
	_, err := r.boxes.Message(r.visit.Box, r.id())
	return err == nil
}

func (r *recorder) beginMessage() {
	v, row := r.visit, &r.call.Row
	r.message = r.boxes.Record(v.Box, mailbox.Message{
		ID: r.id(), From: *v.Caller, To: v.User, At: row.StartedAt.UTC(), Call: row.ID, Language: r.call.Audio.Language(),
	})
}

func (r *recorder) recordMessage() {
	r.beginMessage()
	r.call.Audio.Tap(r.message.Tape)
	r.call.Step(step, call.OK, "record a message")
	r.call.Flush()
}

func (r *recorder) recordGreeting() {
	r.greeting = mailbox.NewTape(mailbox.MaxGreeting)
	r.call.Audio.Tap(r.greeting)
	r.call.Step(step, call.OK, "record a greeting")
	r.call.Flush()
}

func (r *recorder) dropGreeting() {
	r.call.Audio.Tap(nil)
	r.greeting = nil
}

func (r *recorder) over() bool {
	return r.message != nil && r.message.Over() || r.greeting != nil && r.greeting.Over()
}

// save ends the recording, and reports whether it was kept.
func (r *recorder) save() bool {
	if tape := r.greeting; tape != nil {
		r.dropGreeting()
		return trace(r.call, "save the greeting", r.boxes.SetGreeting(context.Background(), r.visit.Box, tape.Samples()))
	}
	r.call.Audio.Tap(nil)
	return r.deliver()
}

func (r *recorder) deliver() bool {
	recording := r.message
	r.message, r.finished = nil, true
	m, err := recording.Deliver()
	if err != nil {
		return trace(r.call, "save the message", err)
	}
	r.call.NoteCourse(store.CourseMessage, "")
	return trace(r.call, "save a message of "+m.Audio.Duration().Round(time.Second).String(), nil)
}

// close delivers the message of a caller who has hung up, even if that was during a failover. It runs before the call's checkpoint is
// deleted, so another node does it if this one is lost meanwhile. An unfinished greeting is dropped.
func (r *recorder) close() {
	switch gone := r.call.Failover.Gone(); {
	case gone && r.message != nil:
		r.message.Abandon()
	case r.message != nil:
		r.deliver()
	case !gone && !r.finished && r.hasDraft() && !r.delivered():
		r.beginMessage()
		r.deliver()
	}
}
