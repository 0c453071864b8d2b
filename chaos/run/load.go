package run

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

const (
	answerTimeout = 30 * time.Second
	byeTimeout    = 10 * time.Second
)

// load makes the short calls of a scenario. It dials by the clock and never waits for earlier calls: a slow
// system must not lower its own load.
type load struct {
	*runner
	choose func(kind endpoint.Kind, site string, random *rand.Rand) system.Node
	mix    []scenario.Access
	phones []*caller.Phone // for each of mix, one for each of Sites
	stop   context.CancelFunc
	calls  []history.LoadCall // each written by its own goroutine
	active sync.WaitGroup
}

// startLoad begins to dial. The caller must close the load.
func (r *runner) startLoad(ctx context.Context, choose func(endpoint.Kind, string, *rand.Rand) system.Node) (*load, error) {
	l := &load{runner: r, choose: choose, mix: r.Load.Via}
	if len(l.mix) == 0 {
		l.mix = []scenario.Access{{}}
	}
	ctx, l.stop = context.WithCancel(ctx)
	for _, a := range l.mix {
		for _, site := range r.Sites {
			if err := l.openPhone(ctx, a.Location(site.Name), a.Via); err != nil {
				return nil, errors.Join(fmt.Errorf("open the phone for the load at %s: %w", site.Name, err), l.close())
			}
		}
	}
	l.calls = make([]history.LoadCall, max(int(r.Load.Rate*r.Lasts.Seconds()), 1)*len(r.Sites))
	l.active.Go(func() { l.dialAll(ctx) })
	return l, nil
}

func (l *load) openPhone(ctx context.Context, location string, kind endpoint.Kind) error {
	options, err := l.system.Phone(ctx, location, kind)
	if err != nil {
		return err
	}
	options.Log = l.Log
	phone, err := caller.Open(options)
	if err == nil {
		l.phones = append(l.phones, phone)
	}
	return err
}

// dialAll spreads the calls evenly over the run. The sites take turns, and so do the entries of the mix.
func (l *load) dialAll(ctx context.Context) {
	random := rand.New(rand.NewPCG(l.Seed, 0))
	began, interval := time.Now(), l.Lasts/time.Duration(len(l.calls))
	for i := range l.calls {
		if pass(ctx, time.Until(began.Add(time.Duration(i)*interval))); ctx.Err() != nil {
			return
		}
		phone := i % len(l.phones)
		a := l.mix[phone/len(l.Sites)]
		node := l.choose(a.Via, l.Sites[i%len(l.Sites)].Name, random)
		// Apart leaves the audio to somebody else, and nobody takes it.
		dial := caller.Dial{To: node.Target(a.Via), Number: l.loadNumber(random.IntN(l.Load.Rooms)),
			From: fmt.Sprintf("4930%07d", i+1), Apart: true}
		l.active.Go(func() {
			l.calls[i] = l.call(ctx, l.phones[phone], node.Name, dial)
			l.calls[i].Endpoint, l.calls[i].Location = string(a.Via), a.From
		})
	}
}

func (l *load) call(ctx context.Context, phone *caller.Phone, node string, dial caller.Dial) history.LoadCall {
	seen := history.LoadCall{From: dial.From, Node: node, Dialed: time.Now()}
	ringing, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	call, err := phone.Call(ringing, dial)
	if err != nil {
		seen.Ended, seen.Failure = time.Now(), err.Error()
		return seen
	}
	seen.Answered = time.Now()
	select {
	case <-call.Done():
		reason, _ := call.Ended()
		seen.Ended, seen.Failure = time.Now(), "ended by the node: "+reason
		return seen
	case <-time.After(l.Load.Stay):
	case <-ctx.Done():
	}
	seen.Ended = time.Now()
	bye, cancel := context.WithTimeout(context.WithoutCancel(ctx), byeTimeout)
	defer cancel()
	if err := call.HangUp(bye); err != nil {
		l.Log.Debug("no answer to the BYE", "call", call.ID(), "error", err)
	}
	return seen
}

// wait returns the calls when the last one has ended.
func (l *load) wait() []history.LoadCall {
	l.active.Wait()
	return l.calls
}

// close hangs up the remaining calls.
func (l *load) close() (err error) {
	l.stop()
	l.active.Wait()
	for _, phone := range l.phones {
		err = errors.Join(err, phone.Close())
	}
	return err
}
