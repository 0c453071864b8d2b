package conference

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

// Verb is the operation of a Command. The values are part of the wire format between releases.
type Verb string

const (
	Mute          Verb = "mute"           // Participant, On, Soft
	MuteAll       Verb = "mute-all"       // On
	Lock          Verb = "lock"           // On
	Reschedule    Verb = "reschedule"     // Schedule, RoomVersion; On: the room lets conferences run over
	Extend        Verb = "extend"         // Until
	SetRole       Verb = "role"           // Participant, Role
	Eject         Verb = "eject"          // Participant; On: also ban it
	Unban         Verb = "unban"          // To: the banned participant
	RestrictShare Verb = "restrict-share" // On: only moderators may share a screen
	Record        Verb = "record"         // Recording
	StopRecording Verb = "stop-recording" //
	End           Verb = "end"            //
	Hold          Verb = "hold"           // On: the participant's phone has put the call on hold
	RaiseHand     Verb = "hand"           // On
	LowerHands    Verb = "lower-hands"    // Participant, empty for all
	ReportStatus  Verb = "status"         // Status
	Leave         Verb = "leave"          // by an in-call key
	Stay          Verb = "stay"           // answers the question to a participant who is alone
	Whisper       Verb = "talk-aside"     // Participant, To: the only listener, empty for all; On: private
	PassKey       Verb = "pass-key"       // Digit, for the other party of a bridge
	Represent     Verb = "represent"      // Party, as which the other party of a bridge is to know the participant
	SetLobby      Verb = "lobby"          // On
	Admit         Verb = "admit"          // Participant, from the lobby
	Deny          Verb = "deny"           // Participant, in the lobby
	Chat          Verb = "chat"           // Messages
	RestoreChat   Verb = "restore-chat"   // Messages of the conference that this one continues
	Signal        Verb = "signal"         // Signals
	OpenBreakout  Verb = "open-breakout"  // Breakout
	CloseBreakout Verb = "close-breakout" //
	MoveTo        Verb = "move-to"        // Participant, Group
	Broadcast     Verb = "broadcast"      // Participant, On
	AskForHelp    Verb = "help"           // On
	SetLanguage   Verb = "language"       // Participant, Language; On: as an interpreter
	SetCaptions   Verb = "captions"       // On, Language
	Batch         Verb = "batch"          // Commands: all take effect, or none
)

// Command is a request of a participant or of the API to a conference. It states the desired result rather than a change, so it
// is idempotent. PassKey is the exception.
type Command struct {
	Verb        Verb                `json:"Verb"`
	Conference  store.ConferenceID  `json:"Conference"`
	Participant store.ParticipantID `json:"Participant,omitempty"`
	To          store.ParticipantID `json:"To,omitempty"`
	On          bool                `json:"On,omitempty"`
	Digit       byte                `json:"Digit,omitempty"`
	Role        store.Role          `json:"Role,omitempty"`
	Recording   RecordingOptions    `json:"Recording,omitzero"`
	Schedule    schedule.Schedule   `json:"Schedule,omitzero"`
	RoomVersion int64               `json:"RoomVersion,omitempty"`
	Until       time.Time           `json:"Until,omitzero"`
	Messages    []textlog.Message   `json:"Messages,omitempty"`
	Signals     []textlog.Signal    `json:"Signals,omitempty"`
	Breakout    roster.BreakoutPlan `json:"Breakout,omitzero"`
	Group       roster.Group        `json:"Group,omitempty"`
	Language    string              `json:"Language,omitempty"`
	Party       roster.Party        `json:"Party,omitzero"`
	Status      Status              `json:"Status,omitzero"`
	Commands    []Command           `json:"Commands,omitempty"`
	By          By                  `json:"By"`
	// Soft lets the participant undo a mute. An older focus mutes it firmly.
	Soft bool `json:"Soft,omitempty"`
	// Application is set if the command comes from the application that controls the call of By.Participant.
	Application bool `json:"Application,omitempty"`
}

// Refuses reports whether err is a conference's final answer to a command, so that the command must not be tried elsewhere.
func Refuses(err error) bool {
	for _, refusal := range []error{
		roster.ErrEnded, roster.ErrNotIn, roster.ErrForbidden, roster.ErrHardMuted, roster.ErrNoRecording, roster.ErrWhisperToSelf,
		roster.ErrNotInLobby, ErrOldNode, ErrNoRecorder, ErrWaiting, recording.ErrNoOpus, textlog.ErrBusy,
		roster.ErrNoGroup, roster.ErrNoLanguage, roster.ErrUnsuitable, roster.ErrNoEnd, roster.ErrOverlong,
		ErrNoRecognizer, ErrNoCaptions,
	} {
		if errors.Is(err, refusal) {
			return true
		}
	}
	return false
}

// Do executes a command. It returns the errors of package roster and those of recordings.
func (c *Conference) Do(k Command) error {
	if k.By.API != "" && c.Leaving() {
		return ErrNoSuch // callers keep the state that they had when the move was announced
	}
	if k.By.API != "" && c.room.Forward.Emergency().IsCall() {
		return Forbidden("it is an emergency call")
	}
	if k.By.API != "" && c.room.Forward.Intercom && (k.Verb == Record || k.Verb == SetCaptions && k.On) {
		return Forbidden("it has begun as an intercom call, which nobody else may hear")
	}
	if k.Verb == Chat || k.Verb == RestoreChat || k.Verb == Signal {
		return c.executeChat(k)
	}
	decide, err := c.decisionOn(k)
	if err != nil {
		return err
	}
	return c.command(decide)
}

// decisionOn returns the roster operation for a command.
func (c *Conference) decisionOn(k Command) (decision, error) {
	if k.Verb == PassKey {
		return func(*roster.Roster, time.Time) ([]roster.Event, error) {
			return nil, c.passKey(k.By.Participant, k.Digit)
		}, nil
	}
	if k.Verb == Represent {
		return func(*roster.Roster, time.Time) ([]roster.Event, error) {
			return nil, c.represent(k.By.Participant, k.Party)
		}, nil
	}
	if k.Verb == Eject && k.On && c.host.RestrictsGuests() {
		return func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
			return r.Ban(now, k.Participant, c.fingerprints(), k.By)
		}, nil
	}
	if k.Verb == ReportStatus {
		return c.noteStatus(k), nil
	}
	if k.Verb == Record {
		rec, err := c.newRecordingAs(k.Recording)
		return func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
			rec.Name = c.recordingName()
			ended := endCallRecording(r, now) // this one outlasts a transfer, and no party can stop it
			started, err := r.StartRecording(now, rec, k.By)
			return append(ended, started...), err
		}, err
	}
	if k.Verb == SetCaptions {
		return func(r *roster.Roster, now time.Time) ([]roster.Event, error) { return c.decideCaptions(r, now, k) }, nil
	}
	if slices.ContainsFunc(k.Steps(), func(step Command) bool { return step.Verb == End }) {
		return c.endWithExtension(k), nil
	}
	if k.Verb == Reschedule {
		k.On = k.On && c.host.KeepsTimetables()
	}
	return k.decide, nil
}

// decide applies any command but a recording to the roster.
func (k Command) decide(r *roster.Roster, now time.Time) ([]roster.Event, error) {
	switch k.Verb {
	case Mute:
		if k.Application {
			return r.SetMutedByApplication(now, k.Participant, k.On)
		}
		if k.On && k.Soft {
			return r.MuteSoftly(now, k.Participant, k.By)
		}
		return r.SetMuted(now, k.Participant, k.On, k.By)
	case MuteAll:
		return r.SetAllMuted(now, k.On, k.By)
	case Lock:
		return r.SetLocked(now, k.On, k.By)
	case SetLobby:
		return r.SetLobby(now, k.On, k.By)
	case Admit:
		return r.Admit(now, k.Participant, k.By)
	case Deny:
		return r.Deny(now, k.Participant, k.By)
	case OpenBreakout:
		return r.OpenBreakout(now, k.Breakout, k.By)
	case CloseBreakout:
		return r.CloseBreakout(now, k.By)
	case MoveTo:
		return r.MoveTo(now, k.Participant, k.Group, k.By)
	case Broadcast:
		return r.SetBroadcast(now, k.Participant, k.On, k.By)
	case AskForHelp:
		return r.AskForHelp(now, k.By.Participant, k.On)
	case SetLanguage:
		return r.SetLanguage(now, k.Participant, k.Language, k.On, k.By)
	case Reschedule:
		return r.Reschedule(now, roster.Settings{Schedule: k.Schedule, RunOver: k.On, Version: k.RoomVersion}, k.By)
	case Extend:
		return r.Extend(now, k.Until, k.By)
	case SetRole:
		return r.SetRole(now, k.Participant, k.Role, k.By)
	case Eject:
		return r.Eject(now, k.Participant, k.By)
	case Unban:
		return r.Unban(now, k.To, k.By)
	case RestrictShare:
		return r.RestrictSharing(now, k.On, k.By)
	case StopRecording:
		return r.StopRecording(now, k.By)
	case End:
		return r.End(now, k.By)
	case Hold:
		if k.Application {
			return r.HoldByApplication(now, k.Participant), nil
		}
		return r.SetHold(now, k.Participant, k.On), nil
	case Stay:
		return r.ConfirmStay(now, k.By.Participant), nil
	case RaiseHand:
		return r.SetHand(now, k.Participant, k.On), nil
	case LowerHands:
		return r.LowerHands(now, k.Participant, k.By)
	case Whisper:
		return r.SetWhisper(now, k.Participant, roster.Whisper{To: k.To, Private: k.On && k.To != ""}, k.By)
	case Batch:
		return r.Atomically(func(r *roster.Roster) ([]roster.Event, error) { return k.decideSteps(r, now) })
	case Leave:
		return r.Leave(now, k.Participant, store.CauseLeft, k.By), nil
	}
	return nil, fmt.Errorf("this node's release does not support the conference command %q", k.Verb)
}

// Forbidden is a roster.ErrForbidden that holds for moderators too, so its text is only the reason.
type Forbidden string

func (f Forbidden) Error() string { return string(f) }
func (Forbidden) Unwrap() error   { return roster.ErrForbidden }
