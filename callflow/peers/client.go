package peers

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// Directory has the addresses and the liveness of other nodes; a topology.Map.
type Directory interface {
	// SIP is where a node takes forwarded calls.
	SIP(node store.Place) (addr netip.AddrPort, known bool)
	Alive(node store.Place) bool
	Cut(site string) bool
	// Elsewhere are live nodes of other sites, one of each.
	Elsewhere() []store.Place
	// Others are all other live nodes.
	Others() []store.Place
}

// Client makes RPCs to other nodes. It implements callflow.Foci and sites.Peers.
type Client struct {
	cluster string
	rpc     *rpc.Client
	Directory
}

var (
	_ callflow.Foci = (*Client)(nil)
	_ sites.Peers   = (*Client)(nil)
)

// NewClient returns a client for the named cluster.
func NewClient(cluster string, client *rpc.Client, nodes Directory) *Client {
	return &Client{cluster: cluster, rpc: client, Directory: nodes}
}

func (c *Client) identity(node store.Place) certs.Identity {
	return certs.Identity{Cluster: c.cluster, Site: node.Site, Node: node.Node}
}

// Reserve reserves a seat at the focus.
func (c *Client) Reserve(ctx context.Context, node store.Place, r focus.Reservation) (focus.Reserved, error) {
	got, err := rpc.Call[reserveRequest, reserveResponse](ctx, c.rpc, c.identity(node), methodReserve,
		reserveRequest{Admission: r.Admission, Name: pack(r.Name), Term: r.Term, Mixes: r.Mixes})
	got.Row.ID = got.Conference
	return focus.Reserved{Conference: got.Row, Expected: got.Expected, Mixed: got.Mixed}, err
}

// notifyIdempotent retries once, because a firewall may have forgotten the idle connection.
func (c *Client) notifyIdempotent(ctx context.Context, node store.Place, method string, a seatRequest) error {
	_, err := rpc.Ask[seatRequest, empty](ctx, c.rpc, c.identity(node), method, a)
	return err
}

// Cancel releases a reserved seat.
func (c *Client) Cancel(ctx context.Context, node store.Place, p store.ParticipantID) error {
	return c.notifyIdempotent(ctx, node, methodCancel, seatRequest{Participant: p})
}

// Key forwards a DTMF digit that came by SIP INFO.
func (c *Client) Key(ctx context.Context, node store.Place, p store.ParticipantID, digit byte) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodKey, seatRequest{Participant: p, Digit: digit})
}

// Hold reports that the caller's phone has put the call on hold, or has resumed it.
func (c *Client) Hold(ctx context.Context, node store.Place, p store.ParticipantID, held bool) error {
	return c.notifyIdempotent(ctx, node, methodHold, seatRequest{Participant: p, Held: held})
}

// Say plays prompts to the caller.
func (c *Client) Say(ctx context.Context, node store.Place, p store.ParticipantID, prompts []prompt.ID) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodSay, seatRequest{Participant: p, Prompts: prompts})
}

// Transfer replaces one party of a two-party bridge by a new call.
func (c *Client) Transfer(ctx context.Context, node store.Place, p store.ParticipantID, to conference.Transfer) error {
	return c.notifyIdempotent(ctx, node, methodTransfer, seatRequest{Participant: p, To: to})
}

// PeerReport tells a focus about the call to the second party of a bridge.
func (c *Client) PeerReport(ctx context.Context, node store.Place, r focus.PeerReport) (open bool, err error) {
	return rpc.Call[focus.PeerReport, bool](ctx, c.rpc, c.identity(node), methodPeerReport, r)
}

// LoseParty tells a focus that the call of a bridge's party has ended during an outage.
func (c *Client) LoseParty(ctx context.Context, node store.Place, p conference.LostParty) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodLoseParty, p)
}

// Hangup asks a focus whether a party has ended a bridge.
func (c *Client) Hangup(ctx context.Context, node store.Place, q conference.HangupQuery) (conference.Hangup, error) {
	return rpc.Call[conference.HangupQuery, conference.Hangup](ctx, c.rpc, c.identity(node), methodHangup, q)
}

// Replace asks a node to give up the transferor's other call in an attended transfer.
func (c *Client) Replace(ctx context.Context, node store.Place, r transfer.Replacement) (transfer.Replaced, error) {
	return rpc.Call[transfer.Replacement, transfer.Replaced](ctx, c.rpc, c.identity(node), methodReplace, r)
}

// UpdateState sends a participant's state to its ingress.
func (c *Client) UpdateState(ctx context.Context, node store.Place, p store.ParticipantID, st roster.ParticipantState) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodState, stateRequest{Participant: p, State: st})
}

// Media returns the media reports of callers that a node mixes.
func (c *Client) Media(ctx context.Context, node store.Place, callers []store.ParticipantID) (mediaReports, error) {
	return rpc.Call[mediaRequest, mediaReports](ctx, c.rpc, c.identity(node), methodMedia, mediaRequest{Callers: callers})
}

// Qualities returns the media quality of callers that a node mixes or has answered.
func (c *Client) Qualities(ctx context.Context, node store.Place, callers []store.ParticipantID) (qualityReports, error) {
	return rpc.Call[mediaRequest, qualityReports](ctx, c.rpc, c.identity(node), methodQualities, mediaRequest{Callers: callers})
}

// MediaEnded sends a participant's final media report to its ingress.
func (c *Client) MediaEnded(ctx context.Context, node store.Place, p store.ParticipantID, r mediastats.Report) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodMediaEnded,
		mediaEndedRequest{Participant: p, Report: r})
}

// Reroute has a node place an outbound call.
func (c *Client) Reroute(ctx context.Context, node store.Place, r outbound.Reroute) error {
	err := rpc.Send(ctx, c.rpc, c.identity(node), methodReroute, r)
	if errors.Is(err, rpc.ErrUnreachable) || errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%w: %w", outbound.ErrUnsure, err)
	}
	return err
}

// Outcome reports the result of such a call to the node that requested it.
func (c *Client) Outcome(ctx context.Context, node store.Place, call store.CallID, e store.Ending) error {
	return rpc.Send(ctx, c.rpc, c.identity(node), methodCallResult, callResult{call, e})
}

// Ping checks that a node responds.
func (c *Client) Ping(ctx context.Context, node store.Place) error {
	return c.rpc.Ping(ctx, c.identity(node))
}

// WhereIs asks a node of another site where the room's conference runs.
func (c *Client) WhereIs(ctx context.Context, node store.Place, room store.Room, over uint64,
	mixers ...store.Place) (sites.Assignment, error) {
	return rpc.Ask[whereRequest, sites.Assignment](ctx, c.rpc, c.identity(node), methodWhereIs,
		whereRequest{Room: room.ID, Home: room.HomeSite, Over: over, Mixers: mixers})
}
