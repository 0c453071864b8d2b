package voicemail

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/office/mailbox"
)

// Deposit delivers a message that a customer application has recorded, at clips.Rate. name is a user or an extension.
func (a *Application) Deposit(ctx context.Context, of callinfo.Call, name string, said []int16) error {
	user, found := a.Directory.Colleague(ctx, of.Customer, name)
	if !found {
		return fmt.Errorf("mailbox %.64q: write the name or extension of a SIP user of the customer", name)
	}
	box, from := mailbox.Of(of.Customer, user), mailbox.Caller{Number: of.From, Name: of.Name}
	if err := a.Mailboxes.CheckRoom(box); err != nil {
		return err
	}
	if of.Direction == call.Outbound {
		from = mailbox.Caller{Number: of.To}
	}
	if from.Number == call.Anonymous {
		from = mailbox.Caller{}
	}
	id := uuid.Must(uuid.NewV7()).String() // one call may leave several messages
	recording := a.Mailboxes.Record(box, mailbox.Message{ID: id, From: from, To: user.Username, At: of.StartedAt.UTC(), Call: of.ID})
	recording.Tape.Push(said, nil)
	_, err := recording.Deliver()
	return err
}
