package registrar

import (
	"hash/fnv"
	"slices"
	"strconv"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// LogRefusal adds a refused REGISTER to the history.
func (s *Service) LogRefusal(r *signaling.Register, owner history.Owner, why history.Reason) {
	flow := r.Flow()
	s.History.Add(owner, history.Entry{Event: history.Refused, Reason: why, User: call.Readable(r.User), Agent: call.Readable(r.Agent),
		Source: flow.Remote, Transport: flow.Network})
}

// logRemovals adds the bindings that a REGISTER has ended to the history.
func (s *Service) logRemovals(r *signaling.Register, owner history.Owner, user store.SIPUser, before, after []Binding) {
	event := history.Displaced
	if r.All || slices.ContainsFunc(r.Contacts, func(c signaling.Registered) bool { return c.Lasts == 0 }) {
		event = history.Unregistered
	}
	for _, old := range before {
		// A binding with another proof may be that of another customer, who had the name before.
		if !slices.ContainsFunc(after, func(b Binding) bool { return b.key() == old.key() }) && Holds(user, old.Proof) {
			s.History.Add(owner, old.historyEntry(event))
		}
	}
}

func (b *Binding) historyEntry(event history.Event) history.Entry {
	key, id := b.key(), fnv.New32a()
	for _, part := range [...]string{key.uri, key.instance, key.token, strconv.Itoa(key.regID)} {
		_, _ = id.Write([]byte(part)) // a hash never fails
	}
	return history.Entry{Event: event, User: b.User, Agent: b.Agent, Source: b.Flow.Remote, Transport: b.Flow.Network,
		Binding: id.Sum32(), Until: b.Until}
}

// disconnectLogger adds the end of a user's connection to the history.
type disconnectLogger struct {
	log   *history.Log
	owner history.Owner
}

func (d disconnectLogger) Closed(f signaling.Flow) { d.log.Disconnect(d.owner, f.Network, f.Remote) }
