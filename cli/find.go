package cli

import (
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/nearest"
	"github.com/conclave-voice/conclave/store"
)

// maxListedIDs is how many IDs an error lists.
const maxListedIDs = 10

// maxCompared is how many items are searched for the nearest name.
const maxCompared = 5000

// unknownName is the error for a name that no item has.
type unknownName struct{ error }

// pick finds a list item by name, preferring an exact match to similar ones. what names the kind of item.
func pick[T any](list iter.Seq2[T, error], what, name string, id, called func(T) string) (string, error) {
	var found, alike, others []string
	for item, err := range list {
		switch {
		case err != nil:
			return "", err
		case called(item) == name:
			found = append(found, id(item))
		case store.SameName(called(item), name):
			alike = append(alike, id(item))
		default:
			others = append(others, called(item))
		}
		if len(found) > maxListedIDs {
			break
		}
	}
	if len(found) == 0 {
		found = alike
	}
	switch n := len(found); {
	case n == 0:
		return "", unknownName{fmt.Errorf("no %s is called %q%s", what, name, nearest.Hint(name, others))}
	case n == 1:
		return found[0], nil
	case n > maxListedIDs:
		return "", fmt.Errorf("more than %d of them are called %q: give the id of the %s, such as %s", maxListedIDs, name, what,
			strings.Join(found[:maxListedIDs], ", "))
	}
	return "", fmt.Errorf("%d of them are called %q: give the id of the %s, one of %s", len(found), name, what, strings.Join(found, ", "))
}

// lookUp has the node resolve a name, by a list parameter.
func lookUp[T any](t task, path, parameter, what, name string, id, called func(T) string) (string, error) {
	found, err := pick(client.List[T](t, t.node, path, url.Values{parameter: {name}}), what, name, id, called)
	var refused *client.Error
	if errors.As(err, &refused) && refused.Status == http.StatusUnprocessableEntity {
		// A node of an earlier release does not know the parameter.
		return pick(client.List[T](t, t.node, path, longPages()), what, name, id, called)
	}
	if errors.As(err, new(unknownName)) { // the node has sent no names to suggest
		return pick(limited[T](t, path, newQuery(), maxCompared), what, name, id, called)
	}
	return found, err
}

// longPages requests the largest page size.
func longPages() url.Values { return url.Values{"limit": {"1000"}} }

func isID(s string) bool { return uuid.Validate(s) == nil }

// room resolves a room's ID or name to its ID.
func (t task) room(name string) (string, error) {
	if isID(name) {
		return name, nil
	}
	return lookUp(t, "/rooms", "name", "room", name,
		func(r v1.Room) string { return r.ID }, func(r v1.Room) string { return r.Name })
}

// conference returns the ID of a conference, given by ID or by its room.
func (t task) conference(name string) (string, error) {
	if isID(name) {
		return name, nil
	}
	find := func(down map[string]bool) (string, error) {
		return lookUp(t, "/conferences", "roomName", "active conference", name, func(c v1.Conference) string { return c.ID },
			func(c v1.Conference) string {
				if down[c.Focus.Node] {
					return ""
				}
				return c.RoomName
			})
	}
	id, err := find(nil)
	if err != nil { // a lost site's conference stays listed beside the one that continues it
		if id, err := find(t.nodesDown()); err == nil {
			return id, nil
		}
	}
	return id, err
}

// nodesDown is empty for a user who may not list nodes.
func (t task) nodesDown() map[string]bool {
	down := map[string]bool{}
	nodes, _ := client.Get[[]v1.Node](t, t.node, "/nodes", nil)
	for _, n := range nodes {
		down[n.Node] = !n.Alive
	}
	return down
}

// participant returns the ID of a participant, given by ID or caller.
func (t task) participant(conference, name string) (string, error) {
	if isID(name) {
		return name, nil
	}
	id, err := t.conference(conference)
	if err != nil {
		return "", err
	}
	found, err := pick(client.List[v1.Participant](t, t.node, client.Path("conferences", id, "participants"), longPages()), "participant", name,
		func(p v1.Participant) string { return p.ID }, func(p v1.Participant) string { return p.Caller })
	if err == nil {
		return found, nil
	}
	// An application has no stay, so it is not in that list. If the conference cannot be shown either, the first error explains why.
	state, _ := client.Get[v1.ConferenceState](t, t.node, client.Path("conferences", id), nil)
	if named := slices.DeleteFunc(state.Participants, func(m v1.Member) bool { return !store.SameName(m.Caller, name) }); len(named) == 1 {
		return named[0].ParticipantID, nil
	}
	return "", err
}

// customer resolves a customer's ID or name to its ID.
func (t task) customer(name string) (string, error) {
	if isID(name) || name == "" {
		return name, nil
	}
	return lookUp(t, "/customers", "name", "customer", name,
		func(c v1.Customer) string { return c.ID }, func(c v1.Customer) string { return c.Name })
}

// limited returns at most limit items of a list, and requests no more.
func limited[T any](t task, path string, q query, limit int) iter.Seq2[T, error] {
	q.Set("limit", "1000")
	if limit > 0 && limit < 1000 {
		q.Set("limit", fmt.Sprint(limit))
	}
	return func(yield func(T, error) bool) {
		n := 0
		for item, err := range client.List[T](t, t.node, path, url.Values(q.Values)) {
			if !yield(item, err) {
				return
			}
			n++
			if n == limit {
				return
			}
		}
	}
}
