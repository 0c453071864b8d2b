package codes

import (
	"context"
	"errors"
	"strconv"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/store"
)

// Night is a call.Factory.
type Night struct {
	Keys      groups.NightKeys
	Directory directory.Directory
	Trail     Trail
}

// Accept refuses a code that names no opening hours.
func (a Night) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	c.Row.CustomerID = c.Target.CustomerID
	s, err := a.newSession(ctx, c)
	switch {
	case errors.Is(err, store.ErrNotFound):
		rejection := &call.Rejection{Status: 404, Step: "night key", Detail: "the customer has no such opening hours"}
		return call.Acceptance{}, rejection.WithWarning("There are no such opening hours.")
	case err != nil:
		return call.Acceptance{}, c.StoreFailed("night key", err)
	}
	return call.Acceptance{App: s}, nil
}

// Restore begins again.
func (a Night) Restore(c *call.Call, _ *call.Checkpoint) (call.App, error) {
	return a.newSession(context.Background(), c)
}

func (a Night) newSession(ctx context.Context, c *call.Call) (call.App, error) {
	ctx, cancel := c.Node.StoreContext(ctx)
	defer cancel()
	hours, err := a.Directory.Hours(ctx, c.Target.CustomerID, c.Target.Feature.Argument)
	return &nightSession{app: a, call: c, hours: hours}, err
}

// nightSession is the call.App of one call.
type nightSession struct {
	call.NopPart
	app   Night
	call  *call.Call
	hours store.Group
}

func (s *nightSession) Start() {
	c := s.call
	on, err := s.app.Keys.Toggle(s.hours, c.Row.ID)
	if err != nil {
		c.Step("night key", call.Failed, err.Error())
		c.Log().Error("saving a night key failed", "group", s.hours.Name, "error", err)
		c.Release(store.CauseError, prompt.ServiceError)
		return
	}
	change, tone := "off for ", prompt.ToneJoin
	if on {
		change, tone = "on for ", prompt.ToneLeave
	}
	c.Step("night key", call.OK, change+s.hours.Name)
	audit(c, s.app.Trail, "put-night-key", store.Object{Kind: "group", ID: string(s.hours.ID), Name: s.hours.Name},
		store.FieldChange{Name: "night", Old: strconv.FormatBool(!on), New: strconv.FormatBool(on)})
	c.Release(store.CauseLeft, tone, prompt.MailSaved)
}
