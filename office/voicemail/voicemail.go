package voicemail

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// Application is the call.Factory of store.ApplicationVoiceMail.
type Application struct {
	Mailboxes *mailbox.Mailboxes
	Directory directory.Directory
	// Guard counts wrong PINs.
	Guard *screening.Guard
}

// Saved is the application's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Mailbox *Visit `json:"Mailbox"`
}

// Visit is the state of a call to a mailbox.
type Visit struct {
	mailbox.Box
	// User and Extension are those of the mailbox.
	User      string `json:"User"`
	Extension string `json:"Extension,omitempty"`
	// Caller is set for a caller who is to leave a message.
	Caller *mailbox.Caller `json:"Caller,omitempty"`
	// Open is set once the caller may hear the messages.
	Open    bool              `json:"Open,omitempty"`
	Guesser screening.Guesser `json:"Guesser"`
}

// Accept finds the mailbox among those of the dialling customer.
func (a *Application) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	ctx, cancel := c.Node.StoreContext(ctx)
	defer cancel()
	customer, feature := c.Target.CustomerID, c.Target.Feature
	c.Row.CustomerID = customer
	name := cmp.Or(feature.Argument, c.Party.User)
	user, found := a.Directory.Colleague(ctx, customer, name)
	if !found {
		return call.Acceptance{}, &call.Rejection{Status: 404, Step: step, Detail: fmt.Sprintf("no user or extension %.64q", name)}
	}
	colleague := ""
	if c.Party.Customer == customer {
		colleague = c.Party.User
	}
	v := Visit{Box: mailbox.Of(customer, user), User: user.Username, Extension: user.ShortNumber()}
	v.Guesser = c.Party.Guesser.AtMailbox(string(customer), v.Owner, colleague)
	switch {
	case feature.Feature == store.FeatureLeaveMessage:
		v.Caller = new(a.callerOf(ctx, c, colleague))
		c.NoteCourse(store.CourseUser, user.Key())
	case a.Mailboxes.HasPIN(v.Box):
	case colleague == user.Username, a.isListener(ctx, v.Box, colleague):
		v.Open = true
	default:
		rejection := &call.Rejection{Status: 403, Step: step, Detail: "a mailbox without a PIN opens only for its own user and its listeners"}
		return call.Acceptance{}, rejection.WithWarning("That mailbox has no PIN, and is not shared with you.")
	}
	c.Step(step, call.OK, "mailbox of "+user.Username)
	return call.Acceptance{App: a.newSession(c, v)}, nil
}

func (a *Application) isListener(ctx context.Context, b mailbox.Box, name string) bool {
	user, customer := a.Directory.User(ctx, name)
	return customer == b.Customer && a.Mailboxes.Listeners.Admit(b, user.Key())
}

// callerOf returns the caller as the mailbox's user may see it.
func (a *Application) callerOf(ctx context.Context, c *call.Call, colleague string) mailbox.Caller {
	if c.Row.Withheld {
		return mailbox.Caller{}
	}
	if user, customer := a.Directory.User(ctx, colleague); customer == c.Target.CustomerID {
		return mailbox.Caller{Number: user.LocalName(), Name: user.Name, Extension: user.ShortNumber()}
	}
	contact := a.Directory.ContactName(ctx, c.Target.CustomerID, c.Node.Country.Read(c.Row.From))
	return mailbox.Caller{Number: c.Row.From, Name: cmp.Or(contact, c.Party.Name)}
}

// Restore needs neither the database nor its replica.
func (a *Application) Restore(c *call.Call, cp *call.Checkpoint) (call.App, error) {
	var saved Saved
	if err := cp.Decode(&saved); err != nil {
		return nil, err
	}
	if saved.Mailbox == nil {
		return nil, errors.New("the checkpoint names no mailbox")
	}
	return a.newSession(c, *saved.Mailbox), nil
}
