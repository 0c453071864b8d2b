package backend

import (
	"context"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// LocalFocus is the Focus of the conferences that this node hosts.
type LocalFocus struct{ host *conference.Host }

// NewLocalFocus returns a LocalFocus for the node's host.
func NewLocalFocus(h *conference.Host) LocalFocus { return LocalFocus{host: h} }

var _ Focus = LocalFocus{}

// Do sends a command to its conference.
func (f LocalFocus) Do(_ context.Context, k conference.Command) error {
	c, err := f.host.Conference(k.Conference)
	if err != nil {
		return err
	}
	return c.Do(k)
}

// Running returns the node's matching conferences.
func (f LocalFocus) Running(q conference.Query) []conference.Running { return f.host.Running(q) }

// Speakers returns a conference's speakers.
func (f LocalFocus) Speakers(_ context.Context, id store.ConferenceID) ([]conference.Speaker, error) {
	c, err := f.host.Conference(id)
	if err != nil {
		return nil, err
	}
	return c.Speakers(), nil
}

// Room returns a conference's room.
func (f LocalFocus) Room(id store.ConferenceID) (*store.Room, error) {
	c, err := f.host.Conference(id)
	if err != nil {
		return nil, err
	}
	return &c.Room().Room, nil
}
