package peers

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// The methods.
const (
	methodReserve     = "seat.reserve"
	methodCancel      = "seat.cancel"
	methodKey         = "seat.key"
	methodHold        = "seat.hold"
	methodSay         = "seat.say"
	methodSeatCommand = "seat.command"
	methodTransfer    = "seat.transfer"
	methodPeerReport  = "bridge.peer"
	methodLoseParty   = "bridge.lost-party"
	methodHangup      = "bridge.hangup"
	methodState       = "caller.standing"
	methodMedia       = "seat.media"
	methodQualities   = "caller.quality"
	methodMediaEnded  = "caller.media-ended"
	methodCommand     = "conference.command"
	methodRoster      = "conference.news"
	methodEarlyMedia  = "conference.early-media"
	methodGreet       = "voices.greet"
	methodPassOn      = "voices.pass"
	methodSpeakers    = "conference.speakers"
	methodRunning     = "conference.running"
	methodOrigins     = "caller.origin"
	methodWhereIs     = "room.where-is"
	methodReroute     = "call.reroute"
	methodCallResult  = "call.fate"
	methodProgress    = "call.progress"
	methodEarlyKey    = "call.early-key"
	methodCount       = "calls.count"
	methodMessage     = "call.message"
	methodOfferFax    = "call.fax"
	methodReplace     = "call.replace"
	methodFile        = "recording.read"
	methodCopy        = "recording.read-copy"
)

// Codes are the errors that keep their identity across RPC. A code never changes its meaning, because nodes of two
// releases talk during an upgrade.
func Codes() rpc.Codes {
	return rpc.Codes{
		"locked": roster.ErrLocked, "room-full": roster.ErrFull, "ended": roster.ErrEnded, "banned": roster.ErrBanned,
		"account-full": conference.ErrAccountFull, "node-full": conference.ErrNodeFull, "gone": conference.ErrGone,
		"epoch-over": conference.ErrEpochOver,
		"not-in":     roster.ErrNotIn, "forbidden": roster.ErrForbidden, "hard-muted": roster.ErrHardMuted, "no-such": conference.ErrNoSuch,
		"stale-epoch": store.ErrStaleEpoch, "not-home": sites.ErrNotHome, "no-such-caller": focus.ErrNoSuchCaller,
		"taken-over": focus.ErrTaken,
		"behind":     conference.ErrBehind, "no-recording": roster.ErrNoRecording, "no-recorder": conference.ErrNoRecorder,
		"no-opus": recording.ErrNoOpus, "to-itself": roster.ErrWhisperToSelf, "old-node": conference.ErrOldNode,
		"not-in-lobby": roster.ErrNotInLobby, "waiting": conference.ErrWaiting, "chat-busy": textlog.ErrBusy,
		"no-end": roster.ErrNoEnd, "overlong": roster.ErrOverlong,
		"no-group": roster.ErrNoGroup, "no-language": roster.ErrNoLanguage, "unsuitable": roster.ErrUnsuitable,
		"no-captions": conference.ErrNoCaptions, "no-recognizer": conference.ErrNoRecognizer, "chat-files-full": textlog.ErrFilesFull,
	}
}

// reserveRequest is a focus.Reservation. Samples are 16 bits, little endian.
type reserveRequest struct {
	Admission conference.Admission `json:"Admission"`
	Name      []byte               `json:"Name,omitempty"`
	Term      uint64               `json:"Term,omitempty"`
	Mixes     bool                 `json:"Mixes,omitempty"`
}

type reserveResponse struct {
	Conference store.ConferenceID       `json:"Conference"`
	Row        store.Conference         `json:"Row,omitzero"`
	Expected   *roster.ParticipantState `json:"Expected,omitempty"`
	Mixed      bool                     `json:"Mixed,omitempty"`
}

// seatRequest concerns a caller whose seat is at the receiving node.
type seatRequest struct {
	Participant store.ParticipantID `json:"Participant"`
	Digit       byte                `json:"Digit,omitempty"`
	Held        bool                `json:"Held,omitempty"`
	Prompts     []prompt.ID         `json:"Prompts,omitempty"`
	To          conference.Transfer `json:"To,omitzero"`
}

// seatCommand is a command of a caller whom the sending node mixes.
type seatCommand struct {
	Participant store.ParticipantID `json:"Participant"`
	Command     conference.Command  `json:"Command"`
}

// rosterUpdate is a conference.Update. A full snapshot may be large.
type rosterUpdate struct {
	conference.Update
	Names map[store.ParticipantID][]byte `json:"Names,omitempty"`
	All   packed                         `json:"All,omitempty"` // the events, if they are Whole
}

type earlyMediaRequest struct {
	Room store.RoomID `json:"Room"`
	Call store.CallID `json:"Call"`
}

type stateRequest struct {
	Participant store.ParticipantID     `json:"Participant"`
	State       roster.ParticipantState `json:"Standing"`
}

type mediaRequest struct {
	Callers []store.ParticipantID `json:"Callers"`
}

type (
	mediaReports   = map[store.ParticipantID]mediastats.Report
	qualityReports = map[store.ParticipantID]mediastats.Quality
)

type mediaEndedRequest struct {
	Participant store.ParticipantID `json:"Participant"`
	Report      mediastats.Report   `json:"Report"`
}

type whereRequest struct {
	Room store.RoomID `json:"Room"`
	Home string       `json:"Home"`
	Over uint64       `json:"Over,omitempty"`
	// Mixers have callers of the conference that is over.
	Mixers []store.Place `json:"Mixers,omitempty"`
}

type callResult struct {
	Call store.CallID `json:"Call"`
	store.Ending
}

type empty struct{}

// packed is gzipped JSON. A message may have 1 MiB, and a large node has more to report.
type packed []byte

func compress(v any) (packed, error) {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if err := errors.Join(json.NewEncoder(w).Encode(v), w.Close()); err != nil {
		return nil, fmt.Errorf("compress an RPC message: %w", err)
	}
	return b.Bytes(), nil
}

func expand[T any](p packed) (v T, err error) {
	r, err := gzip.NewReader(bytes.NewReader(p))
	if err == nil {
		err = json.NewDecoder(r).Decode(&v)
	}
	if err != nil {
		return v, fmt.Errorf("decompress an RPC message: %w", err)
	}
	return v, nil
}

func pack(samples []int16) []byte {
	b, _ := binary.Append([]byte{}, binary.LittleEndian, samples) // samples have a fixed size
	return b
}

func unpack(b []byte) []int16 {
	samples := make([]int16, len(b)/2)
	_, _ = binary.Decode(b, binary.LittleEndian, samples) // b is long enough
	return samples
}
