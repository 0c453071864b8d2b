package lab

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// CallRequest has a caller at a site call a node.
type CallRequest struct {
	ID       string         `json:"id,omitempty"` // unique among active calls, for HangUp
	Site     string         `json:"site"`
	Endpoint endpoint.Kind  `json:"endpoint,omitempty"`
	Node     string         `json:"node"` // by name
	Number   string         `json:"number"`
	From     string         `json:"from,omitempty"`
	Keys     string         `json:"keys,omitempty"`
	Tone     int            `json:"tone,omitempty"` // Hz; 0: silence
	User     string         `json:"user,omitempty"`
	Password string         `json:"password,omitempty"`
	Hold     time.Duration  `json:"hold"`
	To       netip.AddrPort `json:"to,omitzero"` // instead of Node
}

// CallReport is the result of a call.
type CallReport struct {
	Ended    string          `json:"ended"` // why
	Timeline caller.Timeline `json:"timeline"`
}

// CallStatus describes an active, answered call.
type CallStatus struct {
	ID     string         `json:"id,omitempty"`
	Site   string         `json:"site"`
	Node   string         `json:"node,omitempty"`
	Number string         `json:"number"`
	From   string         `json:"from,omitempty"`
	Keys   string         `json:"keys,omitempty"`
	Tone   int            `json:"tone,omitempty"` // sent tone in Hz
	Since  time.Time      `json:"since"`          // of the answer
	Media  netip.AddrPort `json:"media"`          // where its audio goes
	Hears  []int          `json:"hears"`          // Hz: the tones of the last second
	// Silent is how long no audio packet has arrived; 0 while they arrive.
	Silent time.Duration `json:"silent,omitempty"`
}

// heldCall is an active call.
type heldCall struct {
	CallRequest
	*caller.Call
	since time.Time
	over  chan struct{} // closed when it is to be hung up
}

// call calls, holds and hangs up.
func (s *server) call(ctx context.Context, r CallRequest) (CallReport, error) {
	if !r.To.IsValid() {
		p, err := s.lab.Node(r.Node)
		if err != nil {
			return CallReport{}, err
		}
		r.To = p.SIP(r.Endpoint)
	}
	phone, err := s.lab.Endpoint(ctx, r.Site, r.Endpoint)
	if err != nil {
		return CallReport{}, err
	}
	if r.Tone > 0 {
		s.lab.ListenFor(r.Tone)
	}
	c, err := phone.Call(ctx, caller.Dial{To: r.To, Number: r.Number, From: r.From, Keys: r.Keys, Tone: r.Tone, User: r.User, Password: r.Password})
	if err != nil {
		return CallReport{}, err
	}
	held := &heldCall{r, c, time.Now(), make(chan struct{})}
	s.mu.Lock()
	s.calls = append(s.calls, held)
	s.mu.Unlock()
	hold := time.NewTimer(r.Hold)
	defer hold.Stop()
	select {
	case <-hold.C:
	case <-held.over:
	case <-c.Done():
	case <-ctx.Done():
	}
	s.forget(held)
	heard := c.Timeline() // silence after the BYE is no gap
	bounded, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	// Some tests expect the node not to answer the BYE.
	if err := c.HangUp(bounded); err != nil {
		s.lab.spec.Log.Info("no answer to the BYE", "error", err)
	}
	reason, _ := c.Ended()
	return CallReport{reason, heard}, nil
}

// forget removes an active call, and reports whether it was still listed.
func (s *server) forget(c *heldCall) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.Index(s.calls, c)
	if i < 0 {
		return false
	}
	s.calls = slices.Delete(s.calls, i, i+1)
	return true
}

// callChange names a call.
type callChange struct {
	ID string `json:"id"`
}

// hangUp has a call end as if its time were over.
func (s *server) hangUp(_ context.Context, c callChange) (none, error) {
	s.mu.Lock()
	i := slices.IndexFunc(s.calls, func(h *heldCall) bool { return h.CallRequest.ID == c.ID })
	var held *heldCall
	if i >= 0 {
		held = s.calls[i]
	}
	s.mu.Unlock()
	if held == nil || !s.forget(held) { // whoever takes it out closes over
		return none{}, fmt.Errorf("there is no active call %q", c.ID)
	}
	close(held.over)
	return none{}, nil
}

func (s *server) list(context.Context, none) ([]CallStatus, error) { return s.statuses(), nil }

// statuses returns the status of all active calls.
func (s *server) statuses() []CallStatus {
	s.mu.Lock()
	calls := slices.Clone(s.calls)
	s.mu.Unlock()
	all := []CallStatus{}
	for _, c := range calls {
		now, t := time.Now(), c.Timeline()
		all = append(all, CallStatus{ID: c.CallRequest.ID, Site: c.Site, Node: c.Node, Number: c.Number, From: c.From, Keys: c.Keys,
			Tone: c.Tone, Since: c.since, Media: c.Remote(), Hears: hearing(t, now), Silent: silent(t, now)})
	}
	return all
}

// hearing returns the tones present for half of the last second, which excludes prompts that briefly resemble one. That second ends
// slightly before now, because only full windows are analysed.
func hearing(t caller.Timeline, now time.Time) []int {
	const judged = 150 * time.Millisecond
	tones := []int{}
	to := now.Add(-judged)
	from := to.Add(-time.Second)
	for _, span := range t.Heard {
		if span.To.After(from) && !slices.Contains(tones, span.Tone) && t.Share(span.Tone, from, to) >= 0.5 {
			tones = append(tones, span.Tone)
		}
	}
	slices.Sort(tones)
	return tones
}

// silent returns the length of the current gap.
func silent(t caller.Timeline, now time.Time) time.Duration {
	if len(t.Gaps) == 0 {
		return 0
	}
	last := t.Gaps[len(t.Gaps)-1]
	if last.To.Before(now) { // an open gap ends when the timeline was requested
		return 0
	}
	return last.To.Sub(last.From)
}
