package callflow

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/audiostream"
	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/verb"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/store"
)

// Programs that are participants of this node's conferences.

// maxListeners are in one conference.
const maxListeners = 4

// connectTime bounds reaching a program and seating it.
const connectTime = 5 * time.Second

type listeners struct {
	mu sync.Mutex
	in map[store.ConferenceID]map[string]*listener // by URL
}

type listener struct {
	stop        context.CancelFunc
	participant store.ParticipantID // empty: it is on its way in
}

// add notes a program; false: it is in already.
func (l *listeners) add(conf store.ConferenceID, url string, stop context.CancelFunc) (store.ParticipantID, bool, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if had := l.in[conf][url]; had != nil {
		return had.participant, false, nil
	}
	if len(l.in[conf]) >= maxListeners {
		return "", false, notNow(fmt.Sprintf("%d programs hear the conference already", maxListeners))
	}
	if l.in[conf] == nil {
		l.in[conf] = map[string]*listener{}
	}
	l.in[conf][url] = &listener{stop: stop}
	return "", true, nil
}

func (l *listeners) seated(conf store.ConferenceID, url string, as store.ParticipantID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.in[conf][url].participant = as
}

func (l *listeners) remove(conf store.ConferenceID, url string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.in[conf][url].stop()
	if delete(l.in[conf], url); len(l.in[conf]) == 0 {
		delete(l.in, conf)
	}
}

// stop has those of a conference leave; of all, if it is empty.
func (l *listeners) stop(of store.ConferenceID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for conf, programs := range l.in {
		for _, p := range programs {
			if of == "" || of == conf {
				p.stop()
			}
		}
	}
}

// conferenceFor is the one of this node that a command is about; nil: none.
func (e *Engine) conferenceFor(k control.Command) *conference.Conference {
	for _, conf := range e.config.Host.Conferences() {
		row := conf.Row()
		if row.ID == k.Conference && (k.Scope.CustomerID == "" || k.Scope.CustomerID == row.CustomerID) && (k.Account == "" || k.Account == row.AccountID) &&
			(k.By != "" || conf.Room().Made) {
			return conf
		}
	}
	return nil
}

// listenTo has a program come into a conference, once for each URL.
func (e *Engine) listenTo(ctx context.Context, conf *conference.Conference, k control.Command) (o control.Outcome, err error) {
	if len(k.Verbs) == 0 {
		e.listeners.stop(conf.ID())
		return o, nil
	}
	want, is := k.Verbs[0].Does.(*verb.Listen)
	if !is || !strings.HasPrefix(want.URL, "ws") || store.ValidateProgramURL(want.URL) != nil {
		return o, fmt.Errorf("%w URL: write wss://HOST/PATH", store.ErrInvalid)
	}
	if err := e.programs.Check(want.URL); err != nil {
		return o, err
	}
	listening, stop := context.WithCancel(context.Background())
	added := false
	if o.Participant, added, err = e.listeners.add(conf.ID(), want.URL, stop); !added {
		stop()
		return o, err
	}
	if !e.enlist() {
		e.listeners.remove(conf.ID(), want.URL)
		return o, notNow("the conference's node stops")
	}
	over := func() { e.listeners.remove(conf.ID(), want.URL); e.gone.Done() }
	seat, stream, err := e.seatProgram(ctx, conf, want)
	if err != nil {
		over()
		return o, notNow(err.Error())
	}
	e.listeners.seated(conf.ID(), want.URL, seat.Participant())
	seat.Notify(func() {
		if len(seat.Released()) > 0 {
			stop()
		}
	})
	go func() {
		defer over()
		if len(seat.Released()) > 0 {
			stop()
		}
		if err := contain.Do("audio stream", e.config.Logger, func() error { return stream.Run(listening) }); err != nil {
			e.config.Logger.Info("a program has lost its conference", "conference", conf.ID(), "error", err)
		}
		seat.Leave(store.CauseProgram)
	}()
	return control.Outcome{Participant: seat.Participant()}, nil
}

func (e *Engine) seatProgram(ctx context.Context, conf *conference.Conference, want *verb.Listen) (*conference.Seat, *audiostream.Stream, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	address, _ := url.Parse(want.URL) // it is valid
	row := conf.Row()
	about := audiostream.About{Conference: string(row.ID), Account: string(row.AccountID)}
	stream, err := audiostream.Open(ctx, e.programs.DialFor(row.CustomerID), e.programs.Audio.For(row.CustomerID), address, want, about)
	if err != nil {
		return nil, nil, err
	}
	seat, err := conf.Attend(readable(cmp.Or(want.Name, "program")), stream)
	if err != nil {
		cancel()
		_ = stream.Run(ctx) // it ends at once
	}
	return seat, stream, err
}
