package store

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// Group is a ring group, a queue, opening hours or a menu of a customer. The JSON of GroupSettings is the stored format.
type Group struct {
	ID         GroupID
	CustomerID CustomerID
	AccountID  AccountID // pays as for calls to a user
	// Name and Extension can be dialled, and are unique within the customer. Extension may be empty.
	Name, Extension string
	GroupSettings
	CreatedAt time.Time
}

// GroupSettings define how a group takes calls. A duration of 0 selects its default.
type GroupSettings struct {
	Kind     GroupKind
	Strategy Strategy
	// Members are the names of SIP users, in the order in which they ring.
	Members []string `json:",omitempty"`
	// RingTime is how long the members ring, together or each.
	RingTime time.Duration `json:",omitzero"`
	// Fallback is dialled for a call that no member takes, or whose caller chooses nothing in a menu. Empty ends such a call.
	Fallback string `json:",omitempty"`

	// Hours and Menu are nil for the other kinds.
	Hours *OpeningHours `json:",omitempty"`
	Menu  *Menu         `json:",omitempty"`

	// The following fields are for queues.

	MaxWait    time.Duration `json:",omitzero"`
	MaxWaiting int           `json:",omitzero"` // callers; 0 is the default
	// WrapUp is how long an agent gets no call after one has ended.
	WrapUp time.Duration `json:",omitzero"`
	// RecordCalls records the calls that agents take, while Office.Recording allows it.
	RecordCalls bool `json:",omitzero"`
	// AnnouncePosition tells callers their position while they wait.
	AnnouncePosition bool `json:",omitzero"`
	// Callback lets a caller hang up and keep its place. The group's account pays for calling it back.
	Callback bool `json:",omitzero"`
	// FallbackWithoutAgents does not let callers wait while no agent is there.
	FallbackWithoutAgents bool `json:",omitzero"`
}

// GroupKind says what a group does with a call.
type GroupKind string

const (
	GroupRing  GroupKind = "ring"  // the caller hears ringing, and all members take calls
	GroupQueue GroupKind = "queue" // the caller waits in line for a member who has logged in
	GroupHours GroupKind = "hours" // the time selects a destination
	GroupMenu  GroupKind = "menu"  // the caller selects one
)

// HasMembers reports whether such a group rings phones itself.
func (k GroupKind) HasMembers() bool { return k == GroupRing || k == GroupQueue }

// Strategy selects the members who ring.
type Strategy string

const (
	RingAll         Strategy = "all"
	RingInOrder     Strategy = "order"
	RingLongestIdle Strategy = "longest-idle"
)

// Defaults and limits of a group.
const (
	DefaultQueueWait    = 10 * time.Minute
	DefaultQueueWaiting = 100
	MaxGroups           = 1000 // of a customer
	MaxGroupMembers     = 200
	MaxQueueWait        = 2 * time.Hour
	MaxQueueWaiting     = 1000
	MaxWrapUp           = 10 * time.Minute
)

// LongestWait returns MaxWait or its default.
func (s GroupSettings) LongestWait() time.Duration { return cmp.Or(s.MaxWait, DefaultQueueWait) }

// MostWaiting returns MaxWaiting or its default.
func (s GroupSettings) MostWaiting() int { return cmp.Or(s.MaxWaiting, DefaultQueueWaiting) }

func (g Group) Validate() error {
	switch {
	case !slices.Contains([]Strategy{RingAll, RingInOrder, RingLongestIdle}, g.Strategy):
		return invalid("strategy", g.Strategy, "write all, order or longest-idle")
	case len(g.Members) > MaxGroupMembers:
		return refusal.Mark(invalid("number of members", len(g.Members), fmt.Sprintf("a group has at most %d", MaxGroupMembers)),
			"members", "max-items", "max", MaxGroupMembers)
	case g.MaxWaiting < 0 || g.MaxWaiting > MaxQueueWaiting:
		return refusal.Mark(invalid("limit of waiting callers", g.MaxWaiting, fmt.Sprintf("write a number up to %d", MaxQueueWaiting)),
			"maxWaiting", "maximum", "max", MaxQueueWaiting)
	case len(g.Name) > MaxDisplayName || strings.Trim(g.Name, "0123456789+*#") == "":
		return refusal.Mark(invalid("group name", g.Name,
			fmt.Sprintf("write up to %d characters, with at least one letter", MaxDisplayName)), "", "group-name", "max", MaxDisplayName)
	case strings.ContainsAny(g.Name, "*#:;@"):
		return refusal.Mark(invalid("group name", g.Name,
			"leave out * # : ; and @, which have a meaning in feature codes and SIP addresses"), "", "group-name", "max", MaxDisplayName)
	}
	for field, to := range g.Destinations() {
		if err := ValidateDestination(field, to); err != nil {
			return err
		}
	}
	return first(g.validateKind(), identified("group id", g.ID), identified("customer of the group", g.CustomerID),
		identified("account of the group", g.AccountID), clean("group name", g.Name), validateExtension(g.Extension),
		optionalSeconds("ring time", g.RingTime, MaxRingTime), optionalSeconds("longest wait", g.MaxWait, MaxQueueWait),
		optionalSeconds("wrap-up time", g.WrapUp, MaxWrapUp))
}

// validateKind checks the settings that only some kinds have.
func (s GroupSettings) validateKind() error {
	const field = "kind of group"
	switch {
	case !s.Kind.HasMembers() && s.Kind != GroupHours && s.Kind != GroupMenu:
		return invalid(field, s.Kind, "write ring, queue, hours or menu")
	case s.Kind != GroupQueue && (s.MaxWait != 0 || s.MaxWaiting != 0 || s.WrapUp != 0):
		return invalid(field, s.Kind, "only a queue has a longest wait, a limit of waiting callers and a wrap-up time")
	case s.Kind != GroupQueue && (s.AnnouncePosition || s.Callback):
		return invalid(field, s.Kind, "only a queue announces positions and calls back")
	case s.Kind != GroupQueue && s.RecordCalls:
		return invalid(field, s.Kind, "only a queue records its calls")
	case s.Kind != GroupQueue && s.FallbackWithoutAgents:
		return invalid(field, s.Kind, "only a queue has agents, and a fallback without them")
	case s.Kind != GroupHours && s.Hours != nil:
		return invalid(field, s.Kind, "only the kind hours has opening hours")
	case s.Kind != GroupMenu && s.Menu != nil:
		return invalid(field, s.Kind, "only the kind menu has a greeting and choices")
	case s.Kind.HasMembers():
		return nil
	case len(s.Members) > 0 || s.RingTime != 0 || s.Strategy != RingAll:
		return invalid(field, s.Kind, "only a ring group or a queue has members, a strategy and a ring time")
	case s.Kind == GroupMenu:
		return cmp.Or(s.Menu, &Menu{}).validate()
	case s.Fallback != "":
		return invalid(FallbackField, s.Fallback, "opening hours have none; set the destination when closed")
	}
	return cmp.Or(s.Hours, &OpeningHours{}).validate()
}
