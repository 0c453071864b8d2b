package peers

import (
	"context"

	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

// Hosting serves the RPCs about calls. HostingOf returns that of an engine.
type Hosting interface {
	Focus
	Ingress
	Dialer
	Transfers
	Counter
	Bridges
}

// Counter has the calls that count toward a limit; a concurrency.Counter.
type Counter interface {
	Count(q concurrency.Query) []int
}

// HostingOf combines the services of an engine.
func HostingOf(e *callflow.Engine) Hosting {
	return struct {
		Focus
		Ingress
		Dialer
		Transfers
		Counter
		Bridges
	}{e.Focus, e.Members, e.Dialer, e.Transfers, e.Limits, e.Bridges}
}

// Focus serves callers whom other nodes have answered; a focus.Service.
type Focus interface {
	Reserve(ctx context.Context, r focus.Reservation) (focus.Reserved, error)
	Cancel(from store.Place, p store.ParticipantID)
	Key(from store.Place, p store.ParticipantID, digit byte) error
	Hold(from store.Place, p store.ParticipantID, held bool) error
	Say(from store.Place, p store.ParticipantID, prompts []prompt.ID) error
	Command(ctx context.Context, from store.Place, p store.ParticipantID, k conference.Command) error
	Transfer(from store.Place, p store.ParticipantID, to conference.Transfer) error
	PeerReport(r focus.PeerReport) (open bool)
	LoseParty(p conference.LostParty) error
	Hangup(q conference.HangupQuery) conference.Hangup
	EarlyKey(key focus.EarlyKey)
	Media(from store.Place, callers []store.ParticipantID) mediaReports
}

// Ingress has this node's own callers; a member.Service.
type Ingress interface {
	UpdateState(from store.Place, p store.ParticipantID, st roster.ParticipantState) error
	Qualities(ctx context.Context, callers []store.ParticipantID) qualityReports
	MediaEnded(from store.Place, p store.ParticipantID, r mediastats.Report) error
	Message(ctx context.Context, m member.Message) (status int)
	Origins
}

// Dialer makes calls for other nodes; an outbound.Dialer.
type Dialer interface {
	Reroute(ctx context.Context, from store.Place, r outbound.Reroute) error
	Outcome(call store.CallID, e store.Ending)
	Progress(p outbound.Progress)
}

// Transfers completes attended transfers; a transfer.Service.
type Transfers interface {
	Replace(ctx context.Context, r transfer.Replacement) transfer.Replaced
}

// Locator knows where the conferences of its site run; a sites.Cluster.
type Locator interface {
	WhereIs(ctx context.Context, room store.Room, over uint64, mixers ...store.Place) (sites.Assignment, error)
}

// Serve registers the methods that Client calls. A request about a caller is accepted only from that caller's ingress.
func Serve(s *rpc.Server, h Hosting, l Locator) {
	rpc.Handle(s, methodReserve, func(ctx context.Context, peer certs.Identity, r reserveRequest) (reserveResponse, error) {
		got, err := h.Reserve(ctx, focus.Reservation{Admission: r.Admission, Name: unpack(r.Name), Term: r.Term, Mixes: r.Mixes,
			From: topology.PlaceOf(peer)})
		return reserveResponse{got.Conference.ID, got.Conference, got.Expected, got.Mixed}, err
	})
	handle := func(method string, do func(from store.Place, a seatRequest) error) {
		rpc.Handle(s, method, func(_ context.Context, peer certs.Identity, a seatRequest) (empty, error) {
			return empty{}, do(topology.PlaceOf(peer), a)
		})
	}
	handle(methodCancel, func(from store.Place, a seatRequest) error { h.Cancel(from, a.Participant); return nil })
	handle(methodKey, func(from store.Place, a seatRequest) error { return h.Key(from, a.Participant, a.Digit) })
	handle(methodHold, func(from store.Place, a seatRequest) error { return h.Hold(from, a.Participant, a.Held) })
	handle(methodTransfer, func(from store.Place, a seatRequest) error { return h.Transfer(from, a.Participant, a.To) })
	handle(methodSay, func(from store.Place, a seatRequest) error { return h.Say(from, a.Participant, a.Prompts) })
	rpc.Handle(s, methodSeatCommand, func(ctx context.Context, peer certs.Identity, w seatCommand) (empty, error) {
		return empty{}, h.Command(ctx, topology.PlaceOf(peer), w.Participant, w.Command)
	})
	rpc.Handle(s, methodPeerReport, func(_ context.Context, _ certs.Identity, r focus.PeerReport) (bool, error) {
		return h.PeerReport(r), nil
	})
	rpc.Handle(s, methodLoseParty, func(_ context.Context, _ certs.Identity, p conference.LostParty) (empty, error) {
		return empty{}, h.LoseParty(p)
	})
	rpc.Handle(s, methodHangup, func(_ context.Context, _ certs.Identity, q conference.HangupQuery) (conference.Hangup, error) {
		return h.Hangup(q), nil
	})
	rpc.Handle(s, methodState, func(_ context.Context, peer certs.Identity, r stateRequest) (empty, error) {
		return empty{}, h.UpdateState(topology.PlaceOf(peer), r.Participant, r.State)
	})
	rpc.Handle(s, methodMedia, func(_ context.Context, peer certs.Identity, r mediaRequest) (mediaReports, error) {
		return h.Media(topology.PlaceOf(peer), r.Callers), nil
	})
	rpc.Handle(s, methodQualities, func(ctx context.Context, _ certs.Identity, r mediaRequest) (qualityReports, error) {
		return h.Qualities(ctx, r.Callers), nil
	})
	rpc.Handle(s, methodOrigins, func(_ context.Context, _ certs.Identity, r mediaRequest) (packed, error) {
		return compress(h.Origins(r.Callers))
	})
	rpc.Handle(s, methodMediaEnded, func(_ context.Context, peer certs.Identity, r mediaEndedRequest) (empty, error) {
		return empty{}, h.MediaEnded(topology.PlaceOf(peer), r.Participant, r.Report)
	})
	rpc.Handle(s, methodReroute, func(ctx context.Context, peer certs.Identity, r outbound.Reroute) (empty, error) {
		return empty{}, h.Reroute(ctx, topology.PlaceOf(peer), r)
	})
	rpc.Handle(s, methodCallResult, func(_ context.Context, _ certs.Identity, f callResult) (empty, error) {
		h.Outcome(f.Call, f.Ending)
		return empty{}, nil
	})
	rpc.Handle(s, methodReplace, func(ctx context.Context, _ certs.Identity, r transfer.Replacement) (transfer.Replaced, error) {
		return h.Replace(ctx, r), nil
	})
	serveTwoParties(s, h)
	serveCounts(s, h)
	rpc.Handle(s, methodWhereIs, func(ctx context.Context, _ certs.Identity, r whereRequest) (sites.Assignment, error) {
		return l.WhereIs(ctx, store.Room{ID: r.Room, HomeSite: r.Home}, r.Over, r.Mixers...)
	})
}
