package focus

import (
	"errors"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Errors of RPCs about a caller.
var (
	ErrNoSuchCaller = errors.New("no such caller at this node")
	// ErrTaken means that the call has failed over, and that its new node has asked first.
	ErrTaken = errors.New("the call has been taken over by another node")
)

const (
	// TokenHeader is the header field with the signed InviteToken.
	TokenHeader = "Conclave-Handover"
	// RPCTimeout bounds an RPC about a seated caller.
	RPCTimeout = 2 * time.Second
	// ReportTimeout bounds an RPC with media reports.
	ReportTimeout = 600 * time.Millisecond
	// RTCPInterval is how often a focus reports the relayed RTP that it has received. By these reports the ingress detects
	// loss in that direction alone.
	RTCPInterval = 500 * time.Millisecond
)

// Reservation asks for a seat for a caller whose call will be forwarded.
type Reservation struct {
	conference.Admission
	// Mixes is set if the ingress can mix the caller itself.
	Mixes bool
	// Name is the caller's recorded name at 8 kHz, if there is one.
	Name []int16
	// Term is how often the call has failed over.
	Term uint64
	// From is the ingress. The focus sets it, and accepts RPCs about the caller from that node only.
	From store.Place
}

// Reserved is the answer to a Reservation.
type Reserved struct {
	Conference store.Conference
	// Expected is the state that the participant will have.
	Expected *roster.ParticipantState
	// Mixed tells the ingress to mix the caller, and to send an INVITE without audio.
	Mixed bool
}

// PeerReport is about the call to the second party of a bridge, from the node of a first party that has left by a transfer.
type PeerReport struct {
	Conference store.ConferenceID `json:"Conference"`
	Failure    *store.Ending      `json:"Failure,omitempty"` // nil while it rings
}

// InviteToken is the content of the token in an INVITE between nodes: the ingress has reserved a seat for this call.
type InviteToken struct {
	Participant store.ParticipantID
	Call        store.CallID
	From, To    store.Place
}

// InviteTokens signs and verifies tokens. A token is bound to a Call-ID and a recipient, expires soon, and is valid once.
type InviteTokens interface {
	Sign(h InviteToken, sipCallID string) (header string, err error)
	Verify(header, sipCallID string) (InviteToken, error)
}

// NodeName returns the name of a node in SIP over TLS (signaling.Nodes).
func NodeName(node store.Place) string { return node.Site + "/" + node.Node }

// CauseOf returns the release cause in another node's BYE, or "".
func CauseOf(end signaling.End) store.ReleaseCause {
	_, text, found := strings.Cut(end.Reason, `text="`)
	if end.By != signaling.ByPeer || !found {
		return ""
	}
	cause, _, _ := strings.Cut(text, `"`)
	return store.ReleaseCause(cause)
}

// Reason returns the Reason of a BYE between nodes.
func Reason(cause store.ReleaseCause, p conference.Parting) signaling.Reason {
	r := signaling.ReasonFor(200, uint8(p.Q850), string(cause))
	r.Outage = p.Outage
	return r
}

// PartingOf returns the parting in another node's BYE.
func PartingOf(end signaling.End) conference.Parting {
	return conference.Parting{Q850: store.Q850(end.Q850()), Outage: end.Outage()}
}

// Outdated reports whether joining failed because the room's assignment had ended. The conference may also have moved or
// ended after the seat was reserved.
func Outdated(err error) bool {
	return errors.Is(err, conference.ErrEpochOver) || errors.Is(err, store.ErrStaleEpoch) || errors.Is(err, store.ErrClosed) ||
		errors.Is(err, roster.ErrEnded)
}

// Refusal is a reason not to admit a caller, with its release cause and announcement.
type Refusal struct {
	Err    error // nil for a technical failure
	Cause  store.ReleaseCause
	Prompt prompt.ID
}

var refusals = []Refusal{
	{roster.ErrLocked, store.CauseLimit, prompt.IsLocked},
	{roster.ErrBanned, store.CauseEjected, prompt.Ejected},
	{roster.ErrFull, store.CauseLimit, prompt.RoomFull},
	{conference.ErrAccountFull, store.CauseLimit, prompt.AccountFull},
	{conference.ErrNodeFull, store.CauseLimit, prompt.NodeFull},
	{conference.ErrGone, store.CauseHangup, prompt.Goodbye},
	{roster.ErrEnded, store.CauseEnded, prompt.ConferenceEnded},
	{roster.ErrClosed, store.CauseClosed, prompt.ConferenceEnded},
	{billing.ErrNotAllowed, store.CauseRefused, prompt.NotAllowed},
	{billing.ErrAdHocOff, store.CauseRefused, prompt.NotAllowed},
	{billing.ErrBlocked, store.CauseRefused, prompt.NotAllowed},
	{billing.ErrOfflineCredit, store.CauseOutage, prompt.ServiceError}, // first, because it says more
	{billing.ErrOutage, store.CauseOutage, prompt.ServiceError},
	{store.ErrInsufficientFunds, store.CauseFunds, prompt.NoFunds},
	{store.ErrCallsADay, store.CauseFunds, prompt.NoFunds},
}

// RefusalOf classifies an error of admission or authorization.
func RefusalOf(err error) Refusal {
	for _, r := range refusals {
		if errors.Is(err, r.Err) {
			return r
		}
	}
	return Refusal{Cause: store.CauseError, Prompt: prompt.ServiceError}
}
