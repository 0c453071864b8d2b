package apitest

import (
	"context"
	"slices"
	"sync"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

// switchboard is a node with running calls, which notes the commands that they get.
type switchboard struct {
	calls []callinfo.Call

	mu       sync.Mutex
	commands []control.Command
	orders   []control.CallRequest
}

func runningCall(d tenantData) callinfo.Call {
	return callinfo.Call{ID: d.call.ID, Known: d.call.ID, Customer: d.customer.ID, Account: d.account.ID, Direction: "in", From: "1", To: d.number.Number,
		Status: callinfo.Answered, Membership: callinfo.Membership{Conference: d.conference.ID, RoomName: "standup"}}
}

func (s *switchboard) Board() *control.Board {
	return control.NewBoard(s, nil, clockwork.NewRealClock())
}

func (s *switchboard) Live(_ context.Context, f callinfo.Filter) ([]callinfo.Call, error) {
	return slices.DeleteFunc(slices.Clone(s.calls), func(c callinfo.Call) bool {
		return !f.Scope.Covers(c.Customer, c.Account) || f.Account != "" && f.Account != c.Account || f.Call != "" && f.Call != c.ID
	}), nil
}

func (*switchboard) Places(context.Context, store.AccountID, string) ([]queueing.Place, error) {
	return nil, nil
}

func (s *switchboard) Control(ctx context.Context, k control.Command) (control.Outcome, error) {
	calls, _ := s.Live(ctx, callinfo.Filter{Scope: k.Scope, Account: k.Account})
	if !slices.ContainsFunc(calls, func(c callinfo.Call) bool { return c.ID == k.Call || c.Conference == k.Conference }) {
		return control.Outcome{}, callinfo.ErrNoCall
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.commands = append(s.commands, k)
	return control.Outcome{Call: k.Call}, nil
}

func (*switchboard) Made(context.Context, control.Key) (control.Outcome, error) {
	return control.Outcome{}, callinfo.ErrNoCall
}

func (s *switchboard) Make(_ context.Context, o control.CallRequest, _ func() (control.Outcome, error)) (control.Outcome, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.orders = append(s.orders, o)
	return control.Outcome{Call: store.NewCallID()}, nil
}
