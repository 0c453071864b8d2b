package run

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/caller"
)

const (
	answerTimeout = 30 * time.Second
	byeTimeout    = 10 * time.Second
)

// load makes the short calls of a scenario. It dials by the clock and never waits for earlier calls: a slow
// system must not lower its own load.
type load struct {
	*runner
	choose func(site string, random *rand.Rand) system.Node
	phones []*caller.Phone // one for each of Sites
	stop   context.CancelFunc
	calls  []history.LoadCall // each written by its own goroutine
	active sync.WaitGroup
}

// startLoad begins to dial. The caller must close the load.
func (r *runner) startLoad(ctx context.Context, choose func(string, *rand.Rand) system.Node) (*load, error) {
	l := &load{runner: r, choose: choose}
	ctx, l.stop = context.WithCancel(ctx)
	for _, site := range r.Sites {
		phone, err := caller.Open(caller.Options{Address: r.system.Callers(site.Name), Log: r.Log,
			Listen: func(local netip.AddrPort) (*net.UDPConn, error) { return r.system.Listen(site.Name, local) }})
		if err != nil {
			return nil, errors.Join(fmt.Errorf("open the phone for the load at %s: %w", site.Name, err), l.close())
		}
		l.phones = append(l.phones, phone)
	}
	l.calls = make([]history.LoadCall, max(int(r.Load.Rate*r.Lasts.Seconds()), 1)*len(r.Sites))
	l.active.Go(func() { l.dialAll(ctx) })
	return l, nil
}

// dialAll spreads the calls evenly over the run. The sites take turns.
func (l *load) dialAll(ctx context.Context) {
	random := rand.New(rand.NewPCG(l.Seed, 0))
	began, interval := time.Now(), l.Lasts/time.Duration(len(l.calls))
	for i := range l.calls {
		if pass(ctx, time.Until(began.Add(time.Duration(i)*interval))); ctx.Err() != nil {
			return
		}
		site := i % len(l.Sites)
		node := l.choose(l.Sites[site].Name, random)
		// Apart leaves the audio to somebody else, and nobody takes it.
		dial := caller.Dial{To: node.SIP, Number: l.loadNumber(random.IntN(l.Load.Rooms)), From: fmt.Sprintf("4930%07d", i+1), Apart: true}
		l.active.Go(func() { l.calls[i] = l.call(ctx, l.phones[site], node.Name, dial) })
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
