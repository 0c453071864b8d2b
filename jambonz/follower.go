package jambonz

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/jambonz/audiostream"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

const (
	// followTimeout is how long a stream looks for the conference that continues its own. Browsers are the last callers to come back.
	followTimeout = call.RecoveryTimeout + 15*time.Second
	// The pause between two attempts doubles from firstFollowPause to lastFollowPause.
	firstFollowPause, lastFollowPause = 50 * time.Millisecond, time.Second
	// giveTimeout bounds the wait for another node to take the stream of a node that stops.
	giveTimeout = 5 * time.Second
)

var (
	errStopping = errors.New("the node stops")
	errTaken    = errors.New("another node has taken the stream over")
)

// SavedStream is what the next conference needs to connect a stream again. Its JSON is the format between nodes.
type SavedStream struct {
	Verb             verb.Verb                `json:"Verb,omitzero"`
	Room             store.RoomID             `json:"Room"`
	Conference       store.ConferenceID       `json:"Conference"` // that it is in, or was in last
	Participant      store.ParticipantID      `json:"Participant"`
	ParticipantState *roster.ParticipantState `json:"Standing,omitempty"` // nil for a new stream
	Token            string                   `json:"Token,omitempty"`    // as in control.Command
}

// follower takes a conference's stream along when the conference moves. It has a checkpoint, like a call. If its node is lost, the
// node that adopts the checkpoint looks for the next conference, whose focus starts a follower of its own.
type follower struct {
	app   *Application
	id    store.CallID // of the checkpoint
	saved SavedStream
	ctx   context.Context // ends with errStopping or errTaken
}

// followers are those of a node.
type followers struct {
	mu      sync.Mutex
	cancels map[store.CallID]context.CancelCauseFunc
	stopped bool
}

// stop ends all followers, and those that start later.
func (fs *followers) stop() {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	fs.stopped = true
	for _, cancel := range fs.cancels {
		cancel(errStopping)
	}
}

func (fs *followers) remove(id store.CallID, why error) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	if cancel := fs.cancels[id]; cancel != nil {
		cancel(why)
		delete(fs.cancels, id)
	}
}

// newFollower returns a follower. Either accompany or adopt must be called.
func (a *Application) newFollower(id store.CallID, saved SavedStream) *follower {
	ctx, cancel := context.WithCancelCause(context.Background())
	a.followers.mu.Lock()
	defer a.followers.mu.Unlock()
	a.followers.cancels[id] = cancel
	if a.followers.stopped {
		cancel(errStopping)
	}
	return &follower{app: a, id: id, saved: saved, ctx: ctx}
}

// clustered reports whether other nodes can continue the stream.
func (f *follower) clustered() bool {
	return f.app.node.Replication.Custody != nil
}

// accompany runs a seated stream until it ends or has moved. ctx ends it for good. unseated is called when it has left its seat.
func (f *follower) accompany(ctx context.Context, seat *conference.Seat, stream *audiostream.Stream, unseated func()) {
	ctx, stop := context.WithCancel(ctx)
	streamed := make(chan struct{})
	f.app.node.Tasks.Go("audio stream", func() {
		defer close(streamed)
		if err := f.app.config.Sessions.RunStream(ctx, stream, f.saved.Token); err != nil {
			f.app.node.Logger.Info("a conference's audio stream failed", "conference", f.saved.Conference, "error", err)
		}
	})
	leave := func(cause store.ReleaseCause) {
		stop()
		<-streamed
		seat.Leave(cause)
		unseated()
	}
	for {
		select {
		case st := <-seat.StateUpdates():
			f.keep(*st)
			if !st.Leaving {
				continue
			}
			unfinished := f.follow() // the stream has audio from this conference meanwhile
			leave(store.CauseMoved)
			f.finish(unfinished)
		case r := <-seat.Released():
			leave(r.Cause)
			f.finish((roster.Lost(r.Cause) || r.Cause == store.CauseShutdown) && f.follow())
		case <-streamed:
			leave(store.CauseProgram)
			f.finish(false)
		case <-f.ctx.Done():
			leave(store.CauseMoved)
			f.finish(true)
		}
		return
	}
}

// adopt continues the stream of a lost node.
func (f *follower) adopt() { f.finish(f.follow()) }

// keep replicates the stream with the part of its state that is its own. Callers restore that of the conference.
func (f *follower) keep(st roster.ParticipantState) {
	own := roster.ParticipantState{
		Role: st.Role, Muted: st.Muted, MutedByModerator: st.MutedByModerator, AllMuted: st.AllMuted, Traits: st.Traits, Consent: st.Consent,
	}
	f.saved.ParticipantState = &own
	if f.clustered() && f.ctx.Err() == nil {
		s := call.Snapshot{Call: store.Call{ID: f.id}}
		if standby := f.app.node.Replication.Standby; standby != nil {
			s.Migration.Standby = standby.Site()
		}
		state, _ := call.EncodeCheckpoint(s, Saved{Stream: &f.saved}) // it was JSON before
		f.app.node.Replication.Custody.Keep(f.id, state)
	}
}

// follow has the conference that continues the stream's own connect it. It reports whether it was interrupted.
func (f *follower) follow() (unfinished bool) {
	if !f.clustered() {
		return false
	}
	node := f.app.node
	data, _ := json.Marshal(f.saved) // it was JSON before
	deadline := node.Clock.Now().Add(followTimeout)
	for n := 1; f.ctx.Err() == nil; n++ {
		_, err := f.app.Board().Do(f.ctx, control.Command{Verb: control.Reattend, Data: data})
		if err == nil {
			return false
		}
		if node.Clock.Now().After(deadline) {
			node.Logger.Info("an audio stream has not followed its conference", "conference", f.saved.Conference, "error", err)
			return false
		}
		pacing.Sleep(f.ctx, node.Clock, pacing.Backoff(firstFollowPause, lastFollowPause, n))
	}
	return true
}

// finish deletes the checkpoint. That of an unfinished stream goes to another node instead, at the latest when this one is gone.
func (f *follower) finish(unfinished bool) {
	defer f.app.followers.remove(f.id, nil)
	switch replicas := f.app.node.Replication.Custody; {
	case replicas == nil || errors.Is(context.Cause(f.ctx), errTaken):
	case unfinished:
		ctx, cancel := context.WithTimeout(context.Background(), giveTimeout)
		defer cancel()
		replicas.Give(ctx, f.id)
	default:
		replicas.Release(f.id)
	}
}
