package outbound

import (
	"context"
	"crypto/rand"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/registrar/push"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// A mobile app is called over its last flow like any phone, so one that is awake needs no gateway. If it does not ring, the fork's node
// has it woken, and holds the failure of that call back. When the app has registered again, a new call takes the first one's place.
// An app that has just woken often changes its socket or its network, so the new call is held and replaced in the same way.

const (
	// awakeTime is how long an app may take to ring without a push.
	awakeTime = 500 * time.Millisecond
	// resumeTime is how long an app that wakes with its old flow may take to find the first INVITE there.
	resumeTime = 2 * time.Second
	// maxRecalls bounds the calls that replace the first one to an app.
	maxRecalls = 4
)

// unreachableStatuses are no response at all, and those of a proxy that has lost a phone's flow.
var unreachableStatuses = []int{0, 408, 430, 477, 500, 503, 504}

// sleeper is one call to a mobile app.
type sleeper struct {
	request Ringing
	next    store.CallID // of the call after its REGISTER
	pushed  bool         // the app has been woken for an earlier call
	asleep  context.Context
	stop    context.CancelFunc // ends asleep
	failed  call.Latch

	// The results of wake.
	woken    *registrar.Binding
	hopeless bool

	failure  Rung
	replaced bool
}

// sleepers are those of a fork. The zero value has none. Only wake and rings run outside the fork's goroutine.
type sleepers struct {
	dialer  *Dialer
	fork    *fork
	began   time.Time
	byCall  map[store.CallID]*sleeper // also of the calls that are yet to be made, so that it never changes
	results chan *sleeper             // has room for one of each app
}

// sleepersOf prepares the requests to mobile apps. Call it before the fork is shared, and stop in the end.
func (d *Dialer) sleepersOf(f *fork, requests []Ringing) (all sleepers) {
	for i := range requests {
		r := &requests[i]
		if d.Waker == nil || r.Phone == nil || r.Phone.Push == nil {
			continue
		}
		if all.byCall == nil {
			all = sleepers{d, f, d.node.Clock.Now(), map[store.CallID]*sleeper{}, make(chan *sleeper, len(requests))}
		}
		r.SIPCallID, r.RingTime = rand.Text(), f.in.Waiting.ringTime()
		request := *r
		for n := range maxRecalls {
			s := &sleeper{request: request, next: store.NewCallID(), pushed: n > 0}
			s.asleep, s.stop = context.WithCancel(context.Background())
			all.byCall[request.Call], f.users[s.next] = s, r.Phone.User
			request.Call = s.next
		}
	}
	return all
}

func (all *sleepers) start() {
	for _, s := range all.byCall {
		if !s.pushed {
			all.attend(s)
		}
	}
}

// attend runs wake for a call that begins. The fork passes the result to resume.
func (all *sleepers) attend(s *sleeper) {
	all.dialer.node.Tasks.Go("push", func() {
		defer func() { all.results <- s }()
		s.woken, s.hopeless = all.wake(s)
	})
}

func (all *sleepers) stop() {
	for _, s := range all.byCall {
		s.stop()
	}
}

// rings notes a provisional response.
func (all *sleepers) rings(id store.CallID) {
	if s := all.byCall[id]; s != nil {
		s.stop()
	}
}

// wake returns the new binding of an app, or nil if that rings without one or cannot be woken. It is hopeless if it gets no push,
// and has had its time to ring.
func (all *sleepers) wake(s *sleeper) (_ *registrar.Binding, hopeless bool) {
	d, r := all.dialer, s.request
	if all.fork.in.Waiting.intercom { // it would open a microphone in somebody's pocket
		return nil, all.staysSilent(s, push.ResponseTime)
	}
	if !all.staysSilent(s, awakeTime) {
		return nil, false
	}
	woken, err := all.nextBinding(s)
	if err != nil && s.asleep.Err() == nil {
		d.node.Logger.Info("waking an app failed", "call", r.Call, "user", r.Phone.User, "error", err)
	}
	if err != nil || woken.Flow == r.Phone.Flow && !all.staysSilent(s, resumeTime) {
		return nil, push.IsRefusal(err)
	}
	return &woken, false
}

// nextBinding waits for the app's next REGISTER. Only the first call sends a push.
func (all *sleepers) nextBinding(s *sleeper) (registrar.Binding, error) {
	waker, r := all.dialer.Waker, s.request
	if s.pushed {
		return waker.AwaitReturn(s.asleep, *r.Phone)
	}
	all.fork.in.Waiting.report(180) // or a carrier may give up
	shown := push.Call{SIPCallID: r.SIPCallID}
	if r.Shown.Number != "" {
		shown.Caller, shown.CallerName = r.Shown.Number, r.Shown.Name
	}
	return waker.Wake(s.asleep, *r.Phone, shown, s.failed.Done())
}

// staysSilent reports whether the call fails, or does not ring within a time.
func (all *sleepers) staysSilent(s *sleeper, within time.Duration) bool {
	timer := all.dialer.node.Clock.NewTimer(within)
	defer timer.Stop()
	select {
	case <-timer.Chan():
	case <-s.failed.Done():
	case <-s.asleep.Done():
	}
	return s.asleep.Err() == nil
}

// holds reports whether the fork must ignore a report, because its app may yet wake or has another call.
func (all *sleepers) holds(r Rung, ringing map[store.CallID]store.Place) bool {
	if r.Answered {
		all.stop()
	}
	s := all.byCall[r.Call]
	if s == nil {
		return false
	}
	_, wanted := ringing[r.Call]
	lost := r.Cause == store.CauseNodeFailure || r.Cause == store.CauseShutdown ||
		r.Cause == store.CauseError && slices.Contains(unreachableStatuses, r.Status)
	if !wanted || s.asleep.Err() != nil || !lost && !s.failed.IsSet() {
		s.stop()
		return s.replaced
	}
	if !s.failed.IsSet() {
		s.failure, ringing[r.Call] = r, all.dialer.node.Place // no other site can answer it now
		s.failed.Set()
	}
	return true
}

// resume takes a result of wake. It calls the app, or else passes the held failure on.
func (all *sleepers) resume(s *sleeper, ringing map[store.CallID]store.Place, timeIsUp bool) {
	d, r, first := all.dialer, s.request, s.request.Call
	r.Call, r.Phone, r.RingTime = s.next, s.woken, r.RingTime-d.node.Clock.Since(all.began)
	former, wanted := ringing[first]
	if wanted && s.hopeless && s.asleep.Err() == nil {
		all.giveUp(s, ringing)
		return
	}
	if wanted && !timeIsUp && r.RingTime > 0 && s.woken != nil && s.asleep.Err() == nil {
		s.replaced = d.forks.replace(all.fork, first, r.Call, d.config.Registrar.NodeOf(*s.woken))
	}
	s.stop()
	if !s.replaced {
		if s.failed.IsSet() {
			d.Rung(s.failure)
		}
		return
	}
	d.unringAt(former, first, answeredElsewhere)
	delete(ringing, first)
	ringing[r.Call] = all.fork.nodes[r.Call]
	if next := all.byCall[r.Call]; next != nil {
		next.request.Phone = s.woken
		all.attend(next)
	}
	all.fork.ring(context.Background(), d, r)
}

// giveUp ends the call to an app as unreachable. The failure is reported for the next call, because the first may be answered just now.
func (all *sleepers) giveUp(s *sleeper, ringing map[store.CallID]store.Place) {
	d, first := all.dialer, s.request.Call
	s.stop()
	s.replaced = d.forks.replace(all.fork, first, s.next, d.node.Place)
	if !s.replaced {
		return
	}
	d.unringAt(ringing[first], first, signaling.Reason{})
	delete(ringing, first)
	ringing[s.next] = d.node.Place
	d.Rung(Rung{Call: s.next, Cause: store.CauseError, Status: 480})
}

// replace exchanges a call of a fork, unless that is decided.
func (all *forks) replace(f *fork, old, next store.CallID, node store.Place) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	if f.winner != "" {
		return false
	}
	delete(all.byCall, old)
	delete(f.nodes, old)
	all.byCall[next], f.nodes[next] = f, node
	return true
}

// withWakeTimeout ends the call to an app that does not begin to ring. A sleeping one may keep its connection, and never respond.
func (a *attempt) withWakeTimeout(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := a.call.Node.Clock.AfterFunc(push.WakeTime, func() {
		if !a.alerting.begun.IsSet() {
			cancel(signaling.ErrTimeout)
		}
	})
	return ctx, func() { timer.Stop(); cancel(nil) }
}
