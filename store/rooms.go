package store

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/schedule"
)

// Role defines a participant's permissions in a conference.
type Role string

const (
	RoleModerator  Role = "moderator"
	RoleSpeaker    Role = "speaker"
	RoleListenOnly Role = "listen-only"
)

// AfterCut is the policy for a room's local conferences after a partition from its home site.
type AfterCut string

const (
	AfterCutDrain  AfterCut = "drain"  // they continue until their last caller leaves
	AfterCutBridge AfterCut = "bridge" // their callers come back into the main conference
)

// EntrySound is played when a participant joins or leaves.
type EntrySound string

const (
	SoundNone EntrySound = "none"
	SoundTone EntrySound = "tone"
	SoundName EntrySound = "name" // the caller's recorded name
)

// Room is the stored record that an access code selects.
type Room struct {
	ID         RoomID     `json:"ID"`
	CustomerID CustomerID `json:"CustomerID"` // of the account; kept here so that every scoped query is one lookup
	AccountID  AccountID  `json:"AccountID"`
	Name       string     `json:"Name"`
	CodeSpace  string     `json:"CodeSpace"` // which access numbers lead here; see AccessNumber.CodeSpace
	HostCode   string     `json:"HostCode"`  // 4-12 digits, unique in the code space
	GuestCode  string     `json:"GuestCode"` // likewise, and not HostCode
	HomeSite   string     `json:"HomeSite"`  // the site where the conference runs when all is well

	Moderated bool `json:"Moderated"` // guests wait with music until a moderator is in
	// Lobby makes each guest wait until a moderator admits it.
	Lobby bool `json:"Lobby,omitzero"`
	// EndGrace is how long the conference goes on after the last moderator left
	// a moderated room; LostGrace, after the last moderator could no longer be
	// reached (which is not leaving). Both 0 to 24 h.
	EndGrace        time.Duration     `json:"EndGrace"`
	LostGrace       time.Duration     `json:"LostGrace"`
	MaxParticipants int               `json:"MaxParticipants"` // 0: no limit of the room's own
	GuestRole       Role              `json:"GuestRole"`
	EntrySound      EntrySound        `json:"EntrySound"`
	ExitSound       EntrySound        `json:"ExitSound"`
	AnnounceCount   bool              `json:"AnnounceCount"` // announce the participant count on joining
	Music           bool              `json:"Music"`         // while alone or waiting
	Keys            map[string]Action `json:"Keys"`          // nil: DefaultKeys
	Language        string            `json:"Language"`      // empty: the access number's
	Recording       RecordingSettings `json:"Recording,omitzero"`
	Captions        CaptionMode       `json:"Captions,omitzero"`
	// Calls lists the numbers, with country code, to dial when its conference begins.
	Calls []string `json:"Calls,omitempty"`
	// Interpretation lists the language channels, as BCP 47 tags.
	Interpretation []string `json:"Interpretation,omitempty"`
	// MaxVideoSenders limits the cameras and screens that send at once. 0 means DefaultVideoSenders.
	MaxVideoSenders int `json:"MaxVideoSenders,omitzero"`
	// Video allows cameras and screen sharing.
	Video bool `json:"Video,omitzero"`
	// CallBack calls dropped participants, who may rejoin with a DTMF digit.
	CallBack bool     `json:"CallBack,omitzero"`
	AfterCut AfterCut `json:"AfterCut,omitempty"` // empty: AfterCutDrain
	// Schedule is when its conferences take place.
	Schedule schedule.Schedule `json:"Schedule,omitzero"`
	// RunOver lets a conference continue past its scheduled end.
	RunOver bool `json:"RunOver,omitzero"`
	// AloneTimeout is how long a participant may be alone before it is asked whether to stay. 0 means that nobody is asked.
	AloneTimeout time.Duration `json:"AloneTimeout,omitzero"`
	// ChatHistory shows participants the chat from before they joined.
	ChatHistory bool `json:"ChatHistory,omitzero"`

	Version   int64     `json:"Version"` // grows by one with every change; updates name the version they read
	CreatedAt time.Time `json:"CreatedAt"`
	UpdatedAt time.Time `json:"UpdatedAt"`
}

// NoNumber is what users call the code space of rooms that no access number leads to.
const NoNumber = "none"

// NumberlessSpace returns that code space. Each customer has its own, so that wrong codes do not count against others.
func NumberlessSpace(c CustomerID) string { return NoNumber + ":" + string(c) }

// Numberless reports whether the room is in its customer's NumberlessSpace.
func (r Room) Numberless() bool { return r.CodeSpace == NumberlessSpace(r.CustomerID) }

// The default and the highest value of Room.MaxVideoSenders.
const (
	DefaultVideoSenders = 25
	MaxVideoSenders     = 100
)

// The limit on a customer's collisions with other customers' codes, and its period.
const (
	MaxGuesses = 5
	GuessTime  = 24 * time.Hour
)

// CodeMatch is the room and role that an access code selects.
type CodeMatch struct {
	Room Room `json:"Room"`
	Role Role `json:"Role"` // RoleModerator for the host code, else the room's GuestRole
}

// Values of Conference.EndReason for a conference that continues at another node.
const (
	EndSuperseded = "superseded" // replaced by one with a higher epoch
	EndDrain      = "drain"      // the node or its site was drained
	EndMoved      = "moved"      // its room was given to another node
	// EndNodeFailure: its node seems lost.
	EndNodeFailure = "node-failure"
)

// The length of access codes, in digits.
const minCode, maxCode = 4, 12

// maxGrace bounds the graces of a moderated room, and Room.AloneTimeout.
const maxGrace = 24 * time.Hour

// Validate returns ErrInvalid if the room is invalid.
func (r Room) Validate() error {
	return first(code("moderator code", r.HostCode), code("guest code", r.GuestCode), r.validateBesidesCodes())
}

// ValidateNew is Validate for a room whose empty codes will be random ones, of
// codeDigits digits.
func (r Room) ValidateNew(codeDigits int) error {
	if codeDigits < minCode || codeDigits > maxCode {
		return invalid("length of random codes", codeDigits, fmt.Sprintf("it must be %d to %d digits", minCode, maxCode))
	}
	if r.HostCode != "" {
		if err := code("moderator code", r.HostCode); err != nil {
			return err
		}
	}
	if r.GuestCode != "" {
		if err := code("guest code", r.GuestCode); err != nil {
			return err
		}
	}
	return r.validateBesidesCodes()
}

func (r Room) validateBesidesCodes() error {
	switch {
	case r.HostCode == r.GuestCode && r.HostCode != "":
		return refusal.Mark(invalid("guest code", "(the moderator's)", "the two codes must differ"), "guestCode", "same-codes")
	case r.EndGrace < 0 || r.EndGrace > maxGrace:
		return invalid("end grace", r.EndGrace, "it must be 0 to 24h")
	case r.LostGrace < 0 || r.LostGrace > maxGrace:
		return invalid("lost grace", r.LostGrace, "it must be 0 to 24h")
	case r.AloneTimeout < 0 || r.AloneTimeout > maxGrace:
		return invalid("alone timeout", r.AloneTimeout, "it must be 0 (nobody is asked) to 24h")
	case r.MaxParticipants < 0:
		return invalid("participant limit", r.MaxParticipants, "it must be 0 (no limit) or more")
	case r.MaxVideoSenders < 0 || r.MaxVideoSenders > MaxVideoSenders:
		return invalid("limit of video senders", r.MaxVideoSenders, fmt.Sprintf("it must be 1 to %d, or 0 for the default", MaxVideoSenders))
	case r.GuestRole != RoleSpeaker && r.GuestRole != RoleListenOnly && r.GuestRole != RoleModerator:
		return invalid("guest role", r.GuestRole, "write speaker, listen-only or moderator")
	}
	return first(
		identified("room id", r.ID),
		identified("customer of the room", r.CustomerID),
		identified("account of the room", r.AccountID),
		needed("room name", r.Name),
		needed("code space", r.CodeSpace),
		sound("entry sound", r.EntrySound),
		sound("exit sound", r.ExitSound),
		afterCut(r.AfterCut),
		keys(r.Keys),
		called(r.Calls),
		interpreted(r.Interpretation),
		r.Recording.validate(),
		r.Captions.validate(),
		scheduled(r.Schedule))
}

// The limits of Room.Interpretation.
const maxChannels, maxLanguageTag = 9, 35

func interpreted(languages []string) error {
	if len(languages) > maxChannels {
		return refusal.Mark(invalid("number of language channels", len(languages), fmt.Sprintf("a room has at most %d", maxChannels)),
			"interpretation", "max-items", "max", maxChannels)
	}
	for i, tag := range languages {
		if len(tag) > maxLanguageTag || !languageTag.MatchString(tag) {
			return refusal.Mark(invalid("language channel", tag, "write a language tag, such as es for Spanish, or pt-BR"),
				"interpretation", "language")
		}
		if slices.ContainsFunc(languages[:i], func(other string) bool { return strings.EqualFold(other, tag) }) {
			return refusal.Mark(invalid("language channel", tag, "it is listed twice; leave one out"), "interpretation", "duplicate")
		}
	}
	return nil
}

func scheduled(s schedule.Schedule) error {
	if err := s.Validate(); err != nil {
		return fmt.Errorf("%w schedule: %w", ErrInvalid, err)
	}
	return nil
}

func code(field, c string) error {
	if len(c) < minCode || len(c) > maxCode || strings.Trim(c, "0123456789") != "" {
		// The value stays out of the message: codes are secrets.
		return invalid(field, fmt.Sprint(len(c), " characters"), fmt.Sprintf("it must be %d to %d digits", minCode, maxCode))
	}
	return nil
}

func afterCut(a AfterCut) error {
	switch a {
	case "", AfterCutDrain, AfterCutBridge:
		return nil
	}
	return invalid("after cut", a, "write drain or bridge")
}

func sound(field string, s EntrySound) error {
	switch s {
	case SoundNone, SoundTone, SoundName:
		return nil
	}
	return invalid(field, s, "write none, tone or name")
}

// maxCalled is how many people a room may call.
const maxCalled = 100

func called(numbers []string) error {
	if len(numbers) > maxCalled {
		return refusal.Mark(invalid("numbers that the room calls", len(numbers), fmt.Sprintf("name at most %d", maxCalled)),
			"calls", "max-items", "max", maxCalled)
	}
	for _, n := range numbers {
		if n == "" {
			return invalid("number that the room calls", n, "write its digits")
		}
		if err := digits("number that the room calls", n); err != nil {
			return err
		}
	}
	return nil
}
