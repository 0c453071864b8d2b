package jambonz

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/audiostream"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxListeners audio streams may be in one conference.
	maxListeners = 4
	// connectTimeout bounds connecting a stream and seating it.
	connectTimeout = 5 * time.Second
)

// listeners are the customer applications' audio streams that take part in this node's conferences.
type listeners struct {
	mu           sync.Mutex
	byConference map[store.ConferenceID]map[string]*listener // by URL
}

type listener struct {
	stop        context.CancelFunc
	participant store.ParticipantID // empty until it is seated
}

// errUnseated refuses to report a stream as moved while its first attempt to connect may still fail.
var errUnseated = notNow("the stream is being connected")

// add returns the participant and false if the URL is connected already.
func (l *listeners) add(conf store.ConferenceID, address string, stop context.CancelFunc) (store.ParticipantID, bool, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if had := l.byConference[conf][address]; had != nil {
		return had.participant, false, nil
	}
	if len(l.byConference[conf]) >= maxListeners {
		return "", false, notNow(fmt.Sprintf("the conference has reached its limit of %d audio streams", maxListeners))
	}
	if l.byConference[conf] == nil {
		l.byConference[conf] = map[string]*listener{}
	}
	l.byConference[conf][address] = &listener{stop: stop}
	return "", true, nil
}

func (l *listeners) seated(conf store.ConferenceID, address string, as store.ParticipantID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.byConference[conf][address].participant = as
}

func (l *listeners) remove(conf store.ConferenceID, address string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.byConference[conf][address].stop()
	delete(l.byConference[conf], address)
	if len(l.byConference[conf]) == 0 {
		delete(l.byConference, conf)
	}
}

// stop disconnects the streams of a conference.
func (l *listeners) stop(of store.ConferenceID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.byConference[of] {
		s.stop()
	}
}

// conferenceOf returns the conference of this node that a command names and may address, or nil.
func (a *Application) conferenceOf(k control.Command) *conference.Conference {
	for _, conf := range a.config.Host.Conferences() {
		row := conf.Row()
		visible := k.Scope.Covers(row.CustomerID, row.AccountID) && (k.Account == "" || k.Account == row.AccountID)
		if row.ID == k.Conference && visible && (k.By != "" || conference.PolicyOf(*conf.Room()).AppControlled) {
			return conf
		}
	}
	return nil
}

// listen connects a stream to a conference, once for each URL. A command without verbs disconnects all.
func (a *Application) listen(ctx context.Context, conf *conference.Conference, k control.Command) (o control.Outcome, err error) {
	if err := decide(rights.Request{Actor: k.Actor, Action: k.Action(), Call: rights.Call{Account: conf.Row().AccountID}}); err != nil {
		return o, err
	}
	if len(k.Verbs) == 0 {
		a.listeners.stop(conf.ID())
		return o, nil
	}
	return a.connect(ctx, conf, SavedStream{Verb: k.Verbs[0], Participant: store.NewParticipantID(), Token: k.Token})
}

// relisten returns the work of a Reattend command, or nil if the stream's conference does not continue at this node.
func (a *Application) relisten(ctx context.Context, k control.Command) func() (control.Outcome, error) {
	var saved SavedStream
	if json.Unmarshal(k.Data, &saved) != nil {
		return nil
	}
	for _, conf := range a.config.Host.Conferences() {
		if conf.Row().RoomID == saved.Room && conf.ID() != saved.Conference && conf.Continues() {
			return func() (control.Outcome, error) {
				o, err := a.connect(ctx, conf, saved)
				if err == nil && o.Participant == "" {
					err = errUnseated
				}
				return o, err
			}
		}
	}
	return nil
}

// connect opens a stream and seats it, unless the conference has one with its URL.
func (a *Application) connect(ctx context.Context, conf *conference.Conference, saved SavedStream) (o control.Outcome, err error) {
	want, is := saved.Verb.Does.(*verb.Listen)
	if !is || !strings.HasPrefix(want.URL, "ws") || store.ValidateProgramURL(want.URL) != nil {
		return o, fmt.Errorf("%w URL: write wss://HOST/PATH", store.ErrInvalid)
	}
	if err := a.config.Sessions.Check(want.URL); err != nil {
		return o, err
	}
	if err := conference.PolicyOf(*conf.Room()).CheckStreams(); err != nil { // before the receiver learns of the call
		return o, notNow(err.Error())
	}
	listening, stop := context.WithCancel(context.Background())
	added := false
	if o.Participant, added, err = a.listeners.add(conf.ID(), want.URL, stop); !added {
		stop()
		return o, err
	}
	if !a.node.Tasks.TryAdd() {
		a.listeners.remove(conf.ID(), want.URL)
		return o, notNow("the conference's node stops")
	}
	defer a.node.Tasks.Done()
	seat, stream, err := a.seatStream(ctx, conf, want, saved)
	if err != nil {
		a.listeners.remove(conf.ID(), want.URL)
		return o, notNow(err.Error())
	}
	a.listeners.seated(conf.ID(), want.URL, seat.Participant())
	saved.Room, saved.Conference = conf.Row().RoomID, conf.ID()
	a.node.Tasks.Go("audio stream", func() {
		f := a.newFollower(store.NewCallID(), saved)
		f.accompany(listening, seat, stream, func() { a.listeners.remove(conf.ID(), want.URL) })
	})
	return control.Outcome{Participant: seat.Participant()}, nil
}

func (a *Application) seatStream(
	ctx context.Context, conf *conference.Conference, want *verb.Listen, saved SavedStream,
) (*conference.Seat, *audiostream.Stream, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	address, _ := url.Parse(want.URL) // validated by listen
	row, sessions := conf.Row(), &a.config.Sessions
	about := audiostream.About{Conference: string(row.ID), Account: string(row.AccountID)}
	stream, err := audiostream.Open(ctx, sessions.DialFor(row.CustomerID), sessions.Audio.For(row.CustomerID), address, want, about)
	if err != nil {
		return nil, nil, err
	}
	seat, err := conf.Attend(saved.Participant, call.Readable(cmp.Or(want.Name, "program")), saved.ParticipantState, stream)
	if err != nil {
		cancel()
		_ = stream.Run(ctx) // closes the connection at once
	}
	return seat, stream, err
}
