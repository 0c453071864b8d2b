package conferenceevent

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/callflow/notifier/conferenceinfo"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// searchInterval is the time between two searches for a conference.
	searchInterval = 5 * time.Second
	queryTimeout   = 5 * time.Second
	// failoverTime is how long the conference of a silent focus is expected at another one.
	failoverTime = time.Minute
)

// Package is a notifier.PolledPackage whose resources are rooms.
type Package struct {
	Node      *call.Node
	Focus     *focus.Service
	Directory directory.Directory
}

func (Package) Event() string       { return signaling.ConferenceEvent }
func (Package) ContentType() string { return signaling.ConferenceType }

// Resolve finds only the rooms that the subscriber may watch.
func (p Package) Resolve(ctx context.Context, subscriber store.SIPUser, _ store.CustomerID, target string) (string, bool) {
	room, found := p.Directory.RoomAt(ctx, target)
	if !found {
		return "", false
	}
	owner, err := p.Directory.OwnerOf(ctx, room)
	if err == nil {
		_, err = rights.Decide(rights.Request{
			Actor: rights.OfUser(subscriber), Action: rights.Watch, Target: rights.Target{Reach: rights.Room, Account: room.AccountID, Owner: owner},
		})
	}
	return string(room.ID), err == nil
}

// NewPoller follows a room's conference from its beginning to its end.
func (p Package) NewPoller(room, entity string) notifier.Poller {
	documents := conferenceinfo.Encoder{Entity: entity}
	var at location
	var nextSearch, seen time.Time
	return func(ctx context.Context, usedVersions uint32, full bool) (document []byte, gone bool) {
		clock := p.Node.Clock
		if !full && clock.Now().Before(nextSearch) {
			return nil, false
		}
		conf, answered := p.read(ctx, at)
		if conf == nil { // it has not begun, or has ended or moved
			found := p.search(ctx, store.RoomID(room))
			if conf, _ = p.read(ctx, found); conf == nil {
				nextSearch = clock.Now().Add(searchInterval)
				return nil, !seen.IsZero() && (answered || clock.Since(seen) > failoverTime)
			}
			at = found
		}
		seen, nextSearch = clock.Now(), time.Time{}
		documents.Skip(int(usedVersions))
		return documents.Next(conf, full), false
	}
}

// location names a conference at its focus, by its id or by a participant.
type location struct {
	focus      store.Place
	conference store.ConferenceID
	viewer     store.ParticipantID
}

// search queries all nodes for a room's conference. It prefers the main conference to a local one.
func (p Package) search(ctx context.Context, room store.RoomID) (at location) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	nodes := p.Focus.Nodes()
	running := fanout.All(nodes, func(node store.Place) []conference.Running {
		found := p.Focus.Running(ctx, node, conference.Query{Room: room})
		if slices.ContainsFunc(found, func(c conference.Running) bool { return c.Row.Kind == store.KindMain }) {
			cancel() // no other node has a better answer
		}
		return found
	})
	for i, node := range nodes {
		for _, c := range running[i] {
			if c.Row.Kind == store.KindMain || at.conference == "" {
				at = location{focus: node, conference: c.Row.ID}
			}
		}
	}
	return at
}

// read returns nil if there is no such conference, or its focus does not answer.
func (p Package) read(ctx context.Context, at location) (_ *conferenceinfo.Conference, answered bool) {
	if at.conference == "" && at.viewer == "" {
		return nil, false
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	found, answered := p.Focus.Query(ctx, at.focus, conference.Query{Conference: at.conference, Participant: at.viewer})
	if len(found) != 1 {
		return nil, answered
	}
	history, err := conference.History(found[0].Events)
	if err != nil {
		p.Node.Logger.Error("decoding a conference's roster failed", "node", at.focus.Node, "error", err)
		return nil, answered
	}
	row := found[0].Row
	return &conferenceinfo.Conference{ID: row.ID, Room: row.RoomName, Roster: roster.Replay(history), Viewer: at.viewer}, true
}
