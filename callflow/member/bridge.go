package member

import (
	"cmp"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// Bridge is the part that passes changes of media between a call and its other party.
type Bridge interface {
	call.Part
	// Report returns the call's media, for a message to the other party.
	Report() roster.Media
	// Codecs returns those that a party who is called for this one is offered first.
	Codecs() string
}

// RecordRequester is the part that says whether a call's bridge is to be recorded.
type RecordRequester interface {
	call.Part
	// RecordRequest returns the request for a message to the bridge.
	RecordRequest() roster.RecordRequest
}

// RecordRequestChanged tells the bridge the result of RecordRequester.RecordRequest.
func (i *Identity) RecordRequestChanged() { i.announce() }

// Codecs is Bridge.Codecs, or "" outside a bridge.
func (i *Identity) Codecs() string {
	if b, has := call.Find[Bridge](i.member.call); has {
		return b.Codecs()
	}
	return ""
}

// MediaPeer returns the party with which the caller exchanges media: Peer, or the only other participant of an ad-hoc conference. The
// latter has no identity.
func (i *Identity) MediaPeer() roster.Party {
	bridge := i.bridge.Get()
	return cmp.Or(bridge.Peer, bridge.Partner)
}

// MediaChanged tells the other party the result of Bridge.Report.
func (i *Identity) MediaChanged() { i.announce() }

func (i *Identity) reportMedia() roster.Media {
	if b, has := call.Find[Bridge](i.member.call); has {
		return b.Report()
	}
	return roster.Media{}
}

// CallOf returns the call of a participant, or nil if this node does not have it.
func (s *Service) CallOf(id store.ParticipantID) *call.Call {
	s.mu.Lock()
	defer s.mu.Unlock()
	if m := s.stays[id].member; m != nil {
		return m.call
	}
	return nil
}

// CallOf is Service.CallOf, at the member's node.
func (m *Member) CallOf(id store.ParticipantID) *call.Call { return m.service.CallOf(id) }
