package store

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// Action is the function of an in-call key. A key is one to three DTMF digits, such as *6.
type Action string

// The actions. [KeyActions] describes them.
const (
	ActionMuteSelf    Action = "mute-self"
	ActionCount       Action = "count"
	ActionHearLouder  Action = "hear-louder"
	ActionHearSofter  Action = "hear-softer"
	ActionSpeakLouder Action = "speak-louder"
	ActionSpeakSofter Action = "speak-softer"
	ActionRaiseHand   Action = "raise-hand"
	ActionListKeys    Action = "list-keys"
	ActionLeave       Action = "leave"
	ActionMuteAll     Action = "mute-all"
	ActionLock        Action = "lock"
	ActionRecord      Action = "record"
	ActionCallOut     Action = "call-out"
	ActionPrivate     Action = "private"
	ActionCoach       Action = "coach"
	ActionAdmit       Action = "admit"
	ActionDeny        Action = "deny"
	ActionBreakout    Action = "breakout"
	ActionVisit       Action = "visit"
	ActionBroadcast   Action = "broadcast"
	ActionHelp        Action = "help"
	ActionLanguage    Action = "language"
	ActionEjectLast   Action = "eject-last"
	ActionExtend      Action = "extend"
	ActionEnd         Action = "end"
	ActionUnassigned  Action = "" // the key does nothing
)

// KeyAction describes an action for validation, the spoken menu, the API's documentation and the portal.
type KeyAction struct {
	Action     Action
	DefaultKey string // empty: only rooms with their own keys have the action
	// Moderator: it is offered to moderators only. The conference refuses the command itself.
	Moderator bool
	Prompt    string // its sentence in the spoken menu (media/prompt/menu.tsv); empty: it is not listed
	Label     string // in the portal
}

// KeyActions returns all actions, in the order of the spoken menu. The default keys follow other conference systems (*6 mute,
// *7 lock, ## end).
func KeyActions() []KeyAction {
	const anyone, moderator = false, true
	return []KeyAction{
		{ActionMuteSelf, "*6", anyone, "key-mute-self", "Mute or unmute oneself"},
		{ActionCount, "*2", anyone, "key-count", "Hear the number of participants"},
		{ActionHearLouder, "*1", anyone, "key-listen-louder", "Hear the others louder"},
		{ActionHearSofter, "*4", anyone, "key-listen-softer", "Hear the others softer"},
		{ActionSpeakLouder, "*9", anyone, "key-speak-louder", "Be heard louder"},
		{ActionSpeakSofter, "*8", anyone, "key-speak-softer", "Be heard softer"},
		{ActionRaiseHand, "*3", anyone, "key-raise-hand", "Raise or lower one’s hand"},
		{ActionHelp, "#0", anyone, "key-help", "Ask for help in a breakout room"},
		{ActionLanguage, "#9", anyone, "key-language", "Hear the next language channel"},
		{ActionListKeys, "*0", anyone, "", "Hear what the keys do"},
		{ActionLeave, "", anyone, "key-leave", "Leave"},
		{ActionMuteAll, "*5", moderator, "key-mute-all", "Mute or unmute all guests"},
		{ActionLock, "*7", moderator, "key-lock", "Lock or unlock"},
		{ActionRecord, "**", moderator, "key-record", "Start or stop recording"},
		{ActionCallOut, "#1", moderator, "key-call-out", "Dial out"},
		{ActionPrivate, "#2", moderator, "key-private", "Start or end a private talk"},
		{ActionCoach, "#3", moderator, "key-coach", "Start or end coaching"},
		{ActionAdmit, "#4", moderator, "key-admit", "Admit the next guest from the lobby"},
		{ActionDeny, "#5", moderator, "key-deny", "Turn the next guest in the lobby away"},
		{ActionBreakout, "#6", moderator, "key-breakout", "Open or close breakout rooms"},
		{ActionVisit, "#7", moderator, "key-visit", "Visit the next breakout room"},
		{ActionBroadcast, "#8", moderator, "key-broadcast", "Start or stop speaking to all rooms"},
		{ActionEjectLast, "*#", moderator, "key-eject-last", "Remove the guest who joined last"},
		{ActionExtend, "#*", moderator, "key-extend", "Extend a scheduled conference"},
		{ActionEnd, "##", moderator, "key-end", "End the conference for all"},
	}
}

// DefaultKeys returns the keys of a room that has none of its own.
func DefaultKeys() map[string]Action {
	defaults := map[string]Action{}
	for _, a := range KeyActions() {
		if a.DefaultKey != "" {
			defaults[a.DefaultKey] = a.Action
		}
	}
	return defaults
}

// ValidateNewKeys returns an error if one key is a prefix of another, as *2 is of *20. The longer one could never be pressed,
// because a key acts as soon as it is complete: muting must not wait. Rooms that already have such keys keep them.
func ValidateNewKeys(m map[string]Action) error {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		for n := 1; n < len(key); n++ {
			if m[key[:n]] != ActionUnassigned {
				return refusal.Mark(invalid("key", key,
					fmt.Sprintf("%s begins it and acts at once, so nobody could press %s; give one of the two another key", key[:n], key)),
					"keys."+key, "key-prefix", "key", key, "prefix", key[:n])
			}
		}
	}
	return nil
}

func keys(m map[string]Action) error {
	for key, action := range m {
		if key == "" || len(key) > 3 || strings.Trim(key, "0123456789*#") != "" {
			return refusal.Mark(invalid("key", key, "it must be 1 to 3 of 0-9, * and #"), "keys."+key, "keys", "max", 3)
		}
		if !slices.ContainsFunc(KeyActions(), func(a KeyAction) bool { return a.Action == action }) {
			return invalid("action of key "+key, action, "see the list of actions in the documentation of rooms")
		}
	}
	return nil
}
