package admin

import (
	"context"
	"slices"
)

// Breakout opens breakout rooms in a room's conference. With 0 it closes them.
func (c Client) Breakout(ctx context.Context, room string, rooms int) error {
	id, err := c.conference(ctx, room)
	if err != nil {
		return err
	}
	path := Path("/conferences/%s/breakout", id)
	if rooms == 0 {
		return c.Do(ctx, Delete(path))
	}
	return c.Do(ctx, Put(path, Fields{"rooms": rooms}))
}

// EditParticipant changes the participant of a room's conference who has called from a number.
func (c Client) EditParticipant(ctx context.Context, room, caller string, f Fields) error {
	id, err := c.participant(ctx, room, caller)
	if err != nil {
		return err
	}
	return c.Do(ctx, Patch(Path("/participants/%s", id), f))
}

// TalkInPrivate lets two callers of a room's conference hear only each other.
func (c Client) TalkInPrivate(ctx context.Context, room, caller, other string) error {
	id, err := c.participant(ctx, room, other)
	if err != nil {
		return err
	}
	return c.EditParticipant(ctx, room, caller, Fields{"talksTo": id, "private": true})
}

// conference returns the ID of a room's active conference.
func (c Client) conference(ctx context.Context, room string) (string, error) {
	found, err := c.list(ctx, "/conferences", Path("&roomName=%s", room), func(i item) bool { return i.RoomName == room })
	if err != nil {
		return "", err
	}
	if len(found) > 1 { // a lost site's conference stays listed beside the one that continues it
		var nodes []struct {
			Node  string
			Alive bool
		}
		if err := c.Decode(ctx, Get("/nodes"), &nodes); err != nil {
			return "", err
		}
		for _, n := range nodes {
			found = slices.DeleteFunc(found, func(i item) bool { return !n.Alive && i.Focus.Node == n.Node })
		}
	}
	return onlyID(found, "active conferences", room)
}

// participant reads the conference's roster, because the database's list of participants may lag behind it.
func (c Client) participant(ctx context.Context, room, caller string) (string, error) {
	conference, err := c.conference(ctx, room)
	if err != nil {
		return "", err
	}
	var state struct {
		Participants []struct{ ParticipantID, Caller string }
	}
	if err := c.Decode(ctx, Get(Path("/conferences/%s", conference)), &state); err != nil {
		return "", err
	}
	var found []item
	for _, p := range state.Participants {
		if p.Caller == caller {
			found = append(found, item{ID: p.ParticipantID})
		}
	}
	return onlyID(found, "participants", caller)
}
