package load

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"
	"golang.org/x/sync/errgroup"
)

// Commands are an application's commands per second. Each toggles a mute.
type Commands struct {
	ToCalls, ToRooms int // each has one event, and one for each speaker who stops or starts by it
}

// Commanded is the result of the commands.
type Commanded struct {
	Commands, Events float64       // each second
	Late             time.Duration // 99 % of the events were read within it
}

func (c Commanded) String() string {
	return fmt.Sprintf("%.0f commands and %.0f events a second; 99 %% of the events were read within %v", c.Commands, c.Events, c.Late.Round(time.Millisecond))
}

// connections carry the commands of each kind.
const connections = 16

// Command sends commands for a time, and reads their events.
func (t *Target) Command(ctx context.Context, rates Commands, d time.Duration) (Commanded, error) {
	calls, conferences, err := t.running(ctx)
	if err != nil {
		return Commanded{}, err
	}
	dialer := ws.Dialer{Header: ws.HandshakeHeaderHTTP(t.credentials())}
	conn, early, _, err := dialer.Dial(ctx, "ws"+strings.TrimPrefix(t.api, "http")+"/api/v1/events?type=conference,participant,speaker")
	if err != nil {
		return Commanded{}, fmt.Errorf("subscribe to events: %w", err)
	}
	if early == nil {
		early = bufio.NewReader(conn)
	}
	var reading sync.WaitGroup
	var late []time.Duration
	reading.Go(func() {
		late = lateness(struct {
			io.Reader
			io.Writer
		}{early, conn})
	})
	program := *t
	program.client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 2 * connections}}
	defer program.client.CloseIdleConnections()
	var given atomic.Int64
	all, ctx := errgroup.WithContext(ctx)
	began := time.Now()
	give := func(rate int, method, field string, paths []string) {
		var next atomic.Int64
		for range min(rate, connections) {
			all.Go(func() error {
				for n := int(next.Add(1) - 1); time.Since(began) < d; n = int(next.Add(1) - 1) {
					if err := Sleep(ctx, time.Until(began.Add(time.Duration(n)*time.Second/time.Duration(rate)))); err != nil {
						return err
					}
					if err := program.call(ctx, method, paths[n%len(paths)], map[string]bool{field: n/len(paths)%2 == 0}, nil); err != nil {
						return err
					}
					given.Add(1)
				}
				return nil
			})
		}
	}
	give(rates.ToCalls, http.MethodPost, "on", calls)
	give(rates.ToRooms, http.MethodPatch, "allMuted", conferences)
	err = all.Wait()
	seconds := time.Since(began).Seconds()
	conn.Close()
	reading.Wait()
	slices.Sort(late)
	return Commanded{float64(given.Load()) / seconds, float64(len(late)) / seconds, append(late, 0)[len(late)*99/100]}, err
}

// running returns the API paths for muting three in four conferences, and the calls of the rest.
func (t *Target) running(ctx context.Context) (calls, conferences []string, err error) {
	var live page[struct{ ID, ConferenceID string }]
	if err := t.call(ctx, http.MethodGet, "/live-calls?limit=1000", nil, &live); err != nil {
		return nil, nil, err
	}
	whole := map[string]bool{}
	for _, c := range live.Items {
		if _, known := whole[c.ConferenceID]; !known {
			nth := len(whole)
			whole[c.ConferenceID] = nth%4 != 1
			if whole[c.ConferenceID] {
				conferences = append(conferences, "/conferences/"+c.ConferenceID)
			}
		}
		if !whole[c.ConferenceID] {
			calls = append(calls, "/calls/"+c.ID+"/mute")
		}
	}
	if len(calls) == 0 || len(conferences) == 0 {
		return nil, nil, errors.New("commands need two rooms or more")
	}
	return calls, conferences, nil
}

// lateness returns each event's delivery delay, reading until the socket closes.
func lateness(events io.ReadWriter) (late []time.Duration) {
	for {
		text, err := wsutil.ReadServerText(events)
		var e struct{ Timestamp time.Time }
		if err != nil || json.Unmarshal(text, &e) != nil {
			return late
		}
		if !e.Timestamp.IsZero() {
			late = append(late, time.Since(e.Timestamp))
		}
	}
}
