package store

import (
	"slices"
	"strings"
)

// Feature is a function of the office phone system that a phone reaches by dialling a code. Its values appear in the API.
type Feature string

const (
	FeaturePark                   Feature = "park"
	FeaturePickup                 Feature = "pickup"
	FeatureGroupPickup            Feature = "group-pickup"
	FeatureForwardAlways          Feature = "forward-always"
	FeatureForwardAlwaysOff       Feature = "forward-always-off"
	FeatureForwardBusy            Feature = "forward-busy"
	FeatureForwardBusyOff         Feature = "forward-busy-off"
	FeatureForwardNoAnswer        Feature = "forward-no-answer"
	FeatureForwardNoAnswerOff     Feature = "forward-no-answer-off"
	FeatureForwardUnregistered    Feature = "forward-unregistered"
	FeatureForwardUnregisteredOff Feature = "forward-unregistered-off"
	FeatureDoNotDisturb           Feature = "do-not-disturb"
	FeatureDoNotDisturbOff        Feature = "do-not-disturb-off"
	FeatureVoiceMail              Feature = "voice-mail"
	FeatureLeaveMessage           Feature = "leave-message"
	FeatureAgentLogin             Feature = "agent-login"
	FeatureAgentLogout            Feature = "agent-logout"
	FeatureNight                  Feature = "night"
	FeatureRedial                 Feature = "redial"
	FeatureSpeedDial              Feature = "speed-dial"
	FeatureHideNumber             Feature = "hide-number"
	FeatureIntercom               Feature = "intercom"
)

// The applications behind the features. No access number leads to them directly.
const (
	ApplicationPark       Application = "park"
	ApplicationPickup     Application = "pickup"
	ApplicationForwarding Application = "forwarding-codes"
	ApplicationVoiceMail  Application = "voice-mail"
	ApplicationAgents     Application = "agents"
	ApplicationQueue      Application = "queue"
	ApplicationMenu       Application = "menu"
	ApplicationNight      Application = "night-key"
)

// Argument is the kind of text that follows a feature's code.
type Argument uint8

const (
	ArgumentNone     Argument = iota
	ArgumentSlot              // one digit from 1 to 9
	ArgumentRequired          // a user, an extension or a number
	ArgumentOptional
)

// FeatureCode describes a feature.
type FeatureCode struct {
	Feature  Feature
	Default  string
	Argument Argument
	// Application is empty for a feature that the dial plan replaces by another destination.
	Application Application
	// Transferable features may be the target of a transfer or a forwarding. The others act for the user who dials them.
	Transferable bool
	Label        string
}

// FeatureCodes lists all features. Validation, the dial plan, the API and the portal use it.
var FeatureCodes = []FeatureCode{
	{FeaturePark, "*70", ArgumentSlot, ApplicationPark, true, "Park a call, or retrieve it"},
	{FeaturePickup, "**", ArgumentRequired, ApplicationPickup, false, "Pick up a colleague's call"},
	{FeatureGroupPickup, "*8", ArgumentNone, ApplicationPickup, false, "Pick up a call of the pickup group"},
	{FeatureForwardAlways, "*72", ArgumentOptional, ApplicationForwarding, false, "Forward all calls"},
	{FeatureForwardAlwaysOff, "*73", ArgumentNone, ApplicationForwarding, false, "Stop forwarding all calls"},
	{FeatureForwardBusy, "*90", ArgumentOptional, ApplicationForwarding, false, "Forward when busy"},
	{FeatureForwardBusyOff, "*91", ArgumentNone, ApplicationForwarding, false, "Stop forwarding when busy"},
	{FeatureForwardNoAnswer, "*92", ArgumentOptional, ApplicationForwarding, false, "Forward on no answer"},
	{FeatureForwardNoAnswerOff, "*93", ArgumentNone, ApplicationForwarding, false, "Stop forwarding on no answer"},
	{FeatureForwardUnregistered, "*94", ArgumentOptional, ApplicationForwarding, false, "Forward when no phone is registered"},
	{FeatureForwardUnregisteredOff, "*95", ArgumentNone, ApplicationForwarding, false, "Stop forwarding when no phone is registered"},
	{FeatureDoNotDisturb, "*78", ArgumentNone, ApplicationForwarding, false, "Turn do not disturb on; a key with its lamp also turns it off"},
	{FeatureDoNotDisturbOff, "*79", ArgumentNone, ApplicationForwarding, false, "Turn do not disturb off"},
	{FeatureVoiceMail, "*97", ArgumentOptional, ApplicationVoiceMail, false, "Listen to voice mail"},
	{FeatureLeaveMessage, "*99", ArgumentRequired, ApplicationVoiceMail, true, "Leave a message without ringing"},
	{FeatureAgentLogin, "*54", ArgumentOptional, ApplicationAgents, false, "Log in to queues"},
	{FeatureAgentLogout, "*55", ArgumentOptional, ApplicationAgents, false, "Log out of queues"},
	{FeatureNight, "*28", ArgumentRequired, ApplicationNight, false, "Turn the night key on or off"},
	{FeatureRedial, "*66", ArgumentNone, "", false, "Redial"},
	{FeatureSpeedDial, "*0", ArgumentRequired, "", false, "Speed dial"},
	{FeatureHideNumber, "*67", ArgumentRequired, "", false, "Hide the number for one call"},
	{FeatureIntercom, "*80", ArgumentRequired, "", false, "Call a colleague by intercom"},
}

// IsRecent reports whether the first release lacks the feature. An office may then use the digits of its default code for another.
func (f Feature) IsRecent() bool {
	return f == FeatureHideNumber || f == FeatureIntercom || f == FeatureNight
}

// Describe returns the feature's entry in FeatureCodes.
func (f Feature) Describe() (_ FeatureCode, known bool) {
	i := slices.IndexFunc(FeatureCodes, func(c FeatureCode) bool { return c.Feature == f })
	if i < 0 {
		return FeatureCode{}, false
	}
	return FeatureCodes[i], true
}

// Match returns the argument if a dialled text is the feature under a code.
func (c FeatureCode) Match(code, dialled string) (argument string, matches bool) {
	argument, matches = strings.CutPrefix(dialled, code)
	switch {
	case !matches || code == "":
		return "", false
	case c.Argument == ArgumentNone:
		return "", argument == ""
	case c.Argument == ArgumentSlot:
		return argument, len(argument) == 1 && argument >= "1" && argument <= "9"
	}
	return argument, argument != "" || c.Argument == ArgumentOptional
}

// FeatureCall is a feature as it was dialled.
type FeatureCall struct {
	Feature  Feature `json:"Feature"`
	Argument string  `json:"Argument,omitempty"`
}
