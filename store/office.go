package store

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
)

// Offices stores the phone system of each customer.
type Offices interface {
	// Office returns a customer's settings. It is ErrNotFound if they have never been changed.
	Office(ctx context.Context, c CustomerID) (Office, error)
	// ListOffices returns the settings that have been changed, by the ids of their customers.
	ListOffices(ctx context.Context, s Scope, p Page) ([]Office, error)
	// EditOffice changes the settings atomically, and returns them. edit may run more than once.
	EditOffice(ctx context.Context, c CustomerID, edit func(*Office) error) (Office, error)
	// SIPUserByExtension finds a user of a customer.
	SIPUserByExtension(ctx context.Context, c CustomerID, extension string) (SIPUser, error)
	// SearchSIPUsers returns the first matching users, sorted by display name or else user name.
	SearchSIPUsers(ctx context.Context, s UserSearch) ([]SIPUser, error)

	// PutGroup adds or replaces a group. ErrConflict: its name or extension is taken within the customer.
	PutGroup(ctx context.Context, g Group) error
	// Group finds a customer's group by its id, its extension, or its name in any letter case.
	Group(ctx context.Context, c CustomerID, key string) (Group, error)
	// FindGroups is Group for a scope, which may have several customers. It returns one or two groups, or ErrNotFound.
	FindGroups(ctx context.Context, s Scope, key string) ([]Group, error)
	ListGroups(ctx context.Context, s Scope, p Page) ([]Group, error)
	DeleteGroup(ctx context.Context, s Scope, id GroupID) error
}

// UserSearch selects users of one customer.
type UserSearch struct {
	Customer CustomerID
	Realm    string
	// Text is a part of the user name, the display name or the extension. The case of ASCII letters does not matter.
	Text string
	// Key, unless it is empty, selects the user with this SIPUser.Key.
	Key string
	// Limit is as in Page.
	Limit int
}

// Office is a customer's settings of the phone system. The zero value has the defaults. Its JSON is the stored format.
type Office struct {
	CustomerID CustomerID `json:"-"`
	// Codes replace the defaults of FeatureCodes. An empty one turns its feature off.
	Codes map[Feature]string `json:",omitempty"`
	// VoiceMail sends unanswered calls to the mailbox, for the users without a setting of their own.
	VoiceMail bool `json:",omitzero"`
	// Intercom lets users ask a colleague's phone to answer by itself.
	Intercom bool `json:",omitzero"`
	// RingTime is how long a user's phones ring before a call is forwarded or goes to the mailbox. 0 means DefaultRingTime.
	RingTime time.Duration `json:",omitzero"`
	// ParkTime is how long a call stays parked before it rings back. 0 means DefaultParkTime.
	ParkTime time.Duration `json:",omitzero"`
	// Emergency has the locations of the phones, and the front desk.
	Emergency EmergencySettings `json:",omitzero"`
	Recording CallRecording     `json:",omitzero"`
	// SpeedDials are the destinations that all users share, by their digits.
	SpeedDials map[string]string `json:",omitempty"`
	// CallLinkVersion is that of the valid call links. Raising it revokes them.
	CallLinkVersion int `json:",omitzero"`
}

// Defaults and limits of an Office.
const (
	DefaultRingTime = 20 * time.Second
	MaxRingTime     = 45 * time.Second
	DefaultParkTime = 2 * time.Minute
	MaxParkTime     = time.Hour
	MaxSpeedDials   = 1000
	// MaxExtension is the limit of digits in an extension. Anything longer is a telephone number.
	MaxExtension = 6
	// MaxDestination is the limit in bytes of a stored number or user name that is dialled later.
	MaxDestination = 128
	maxFeatureCode = 5
)

// Clone returns a copy that shares no map.
func (o Office) Clone() Office {
	o.Emergency.Locations = maps.Clone(o.Emergency.Locations)
	o.Codes, o.SpeedDials = maps.Clone(o.Codes), maps.Clone(o.SpeedDials)
	return o
}

// Code returns a feature's code, or "" if it is turned off or its default yields to another code. custom reports whether the customer
// has chosen it.
func (o Office) Code(f Feature) (code string, custom bool) {
	if code, custom = o.Codes[f]; !custom {
		c, _ := f.Describe()
		if !f.IsRecent() || !o.overlapsCustom(c.Default) {
			code = c.Default
		}
	}
	return code, custom
}

// overlapsCustom reports whether a text that begins with a code may also select a feature by the customer's own code.
func (o Office) overlapsCustom(code string) bool {
	for f, own := range o.Codes {
		c, _ := f.Describe()
		if strings.HasPrefix(own, code) || own != "" && c.Argument != ArgumentNone && strings.HasPrefix(code, own) {
			return true
		}
	}
	return false
}

// Match returns the feature that a dialled text selects. The longest code wins.
func (o Office) Match(dialled string) (call FeatureCall, found bool) {
	longest := 0
	for _, c := range FeatureCodes {
		code, _ := o.Code(c.Feature)
		if argument, matches := c.Match(code, dialled); matches && len(code) > longest {
			call, longest = FeatureCall{c.Feature, argument}, len(code)
		}
	}
	return call, longest > 0
}

func (o Office) Validate() error {
	if err := o.Emergency.validate(); err != nil {
		return err
	}
	if len(o.SpeedDials) > MaxSpeedDials {
		return refusal.Mark(invalid("speed dials", len(o.SpeedDials), fmt.Sprintf("keep at most %d", MaxSpeedDials)),
			"speedDials", "max-items", "max", MaxSpeedDials)
	}
	for _, key := range slices.Sorted(maps.Keys(o.SpeedDials)) {
		if err := ValidateSpeedDial(key, o.SpeedDials[key]); err != nil {
			return err
		}
	}
	return first(identified("customer of the office", o.CustomerID), o.validateCodes(), o.Recording.validate(),
		optionalSeconds("ring time", o.RingTime, MaxRingTime), optionalSeconds("park time", o.ParkTime, MaxParkTime))
}

func (o Office) validateCodes() error {
	for _, f := range slices.Sorted(maps.Keys(o.Codes)) {
		c, known := f.Describe()
		code, field := o.Codes[f], "code of "+string(f)
		takesText := c.Argument == ArgumentRequired || c.Argument == ArgumentOptional
		switch {
		case !known:
			return invalid("feature", f, "write one of "+featureNames())
		case len(code) > maxFeatureCode || strings.Trim(code, "0123456789*#") != "":
			return refusal.Mark(invalid(field, code, fmt.Sprintf("write up to %d of the keys 0 to 9, * and #", maxFeatureCode)),
				"", "keys", "max", maxFeatureCode)
		case code != "" && code[0] != '*' && code[0] != '#' && (takesText || strings.ContainsAny(code, "*#")):
			return refusal.Mark(invalid(field, code, "begin it with * or #, so that it hides no telephone number"), "", "feature-code-start")
		}
		for _, other := range FeatureCodes {
			if taken, _ := o.Code(other.Feature); code != "" && taken == code && other.Feature != f {
				return refusal.Mark(invalid(field, code, "it is also the code of "+string(other.Feature)+"; change one of them"), "", "taken")
			}
		}
	}
	return nil
}

func featureNames() string {
	var names []string
	for _, c := range FeatureCodes {
		names = append(names, string(c.Feature))
	}
	return strings.Join(names, ", ")
}

// ValidateSpeedDial checks one entry of a list of speed dials.
func ValidateSpeedDial(key, destination string) error {
	if key == "" || len(key) > 3 || strings.Trim(key, "0123456789") != "" {
		return refusal.Mark(invalid("speed dial", key, "write one to three digits"), "speedDials", "speed-dial")
	}
	return ValidateDestination("destination of speed dial "+key, destination)
}

// ValidateDestination checks the form of a number, an extension or a name that is stored to be dialled later.
func ValidateDestination(field, text string) error {
	if len(text) > MaxDestination {
		return refusal.Mark(invalid(field, text[:32]+"…", fmt.Sprintf("write at most %d characters", MaxDestination)),
			"", "max-length", "max", MaxDestination)
	}
	if err := telephone.CheckExtensionParameter(text); err != nil {
		return refusal.At(fmt.Errorf("%w %s: %w", ErrInvalid, field, err), FieldPath(field))
	}
	return cmp.Or(needed(field, text), clean(field, text))
}

// optionalSeconds checks a duration that is 0 for its default.
func optionalSeconds(field string, d, most time.Duration) error {
	if d > most {
		return refusal.Mark(invalid(field, d, fmt.Sprintf("it must be at most %v", most)), "", "max-seconds", "max", int(most.Seconds()))
	}
	return wholeSeconds(field, d, 0)
}

func validateExtension(extension string) error {
	if len(extension) > MaxExtension || strings.Trim(extension, "0123456789") != "" {
		return refusal.Mark(invalid("extension", extension, fmt.Sprintf("write up to %d digits", MaxExtension)),
			"extension", "digits", "max", MaxExtension)
	}
	return nil
}

// Switch is a user's setting that may follow the customer's.
type Switch string

const (
	SwitchDefault Switch = ""
	SwitchOn      Switch = "on"
	SwitchOff     Switch = "off"
)

// Or returns the setting, or the customer's if there is none.
func (s Switch) Or(customer bool) bool { return s == SwitchOn || s == SwitchDefault && customer }

// OfficeRecord is one value of package officestate: a setting or a message that phones change, with or without the database.
type OfficeRecord struct {
	OfficeKey
	Value string `json:"Value,omitempty"` // JSON; empty if the record was deleted
	// Version is the time of the change in microseconds, raised above that of the change before. The highest wins.
	Version int64     `json:"Version"`
	Expires time.Time `json:"Expires,omitzero"`
}

// OfficeKey names an OfficeRecord.
type OfficeKey struct {
	Kind     string     `json:"Kind"`
	Customer CustomerID `json:"Customer"`
	Owner    string     `json:"Owner"` // such as a SIPUser.Key
	ID       string     `json:"ID,omitempty"`
}

// OfficeRecords is the database's copy of the durable records.
type OfficeRecords interface {
	// PutOfficeRecords stores the records that have a higher version than the stored ones.
	PutOfficeRecords(ctx context.Context, records []OfficeRecord) error
	// ListOfficeRecords returns the records after a key, in the database's order of keys.
	ListOfficeRecords(ctx context.Context, after OfficeKey, limit int) ([]OfficeRecord, error)
	// ForgetOfficeRecords deletes records that have expired before a time.
	ForgetOfficeRecords(ctx context.Context, before time.Time) error
}
