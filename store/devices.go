package store

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/week"
)

// Limits of a SIP user's devices.
const (
	MaxDevices  = 10
	MaxLampKeys = 30
)

// DeviceID outlasts a device's name and its credential.
type DeviceID string

func NewDeviceID() DeviceID { return DeviceID(newID()) }

// Vendor selects the format of a device's configuration file.
type Vendor string

const (
	Yealink     Vendor = "yealink"
	Snom        Vendor = "snom"
	Grandstream Vendor = "grandstream"
	Linphone    Vendor = "linphone"
)

// Device is a phone that fetches its settings from a URL, and logs in as its SIP user with a credential of its own.
type Device struct {
	ID       DeviceID  `json:"ID"`
	Name     string    `json:"Name"` // unique within the user, in any letter case
	Vendor   Vendor    `json:"Vendor"`
	TimeZone string    `json:"TimeZone,omitempty"` // an IANA name; empty leaves the phone's own
	Keys     []LampKey `json:"Keys,omitempty"`
	// Credential is zero if it is revoked, until the device gets a new URL.
	Credential DeviceCredential `json:"Credential,omitzero"`
}

// LampKey is a key with a busy lamp. Its target is an extension or a feature code, but no name, which could pass to another user.
type LampKey struct {
	Target string `json:"Target"`
	Label  string `json:"Label,omitempty"`
}

// ParseLampKey reads TARGET or TARGET=LABEL. SIPUser.Validate checks the target.
func ParseLampKey(text string) (k LampKey, err error) {
	target, label, _ := strings.Cut(text, "=")
	if k.Target = strings.TrimSpace(target); strings.TrimSpace(label) != "" {
		k.Label, err = CleanName(label)
	}
	if strings.Contains(k.Label, ",") {
		return k, invalid("lamp key", text, "commas separate keys; write the label without one")
	}
	return k, err
}

func (k LampKey) String() string {
	if k.Label == "" {
		return k.Target
	}
	return k.Target + "=" + k.Label
}

// DeviceCredential is the stored part of a device's URL and password.
type DeviceCredential struct {
	Tag DeviceTag `json:"Tag"` // must come first; see credentialStart
	// Sealed is the password, encrypted with the secret in the URL.
	Sealed []byte `json:"Sealed"`
	// The hashes are those of SIPUser.DeviceLogin, SIPUser.DigestRealm and the password.
	HA1MD5    string `json:"HA1MD5"`
	HA1SHA256 string `json:"HA1SHA256"`
}

// DeviceTag identifies a credential among all that were ever issued. It is no secret.
type DeviceTag string

// A device's digest user name is that of its user, deviceMark, and the tag in hex.
const deviceMark, deviceTagBytes = "~d", 7

func NewDeviceTag() DeviceTag {
	tag := make([]byte, deviceTagBytes)
	rand.Read(tag)
	return DeviceTag(hex.EncodeToString(tag))
}

// DeviceLogin returns the digest user name of a device.
func (u SIPUser) DeviceLogin(tag DeviceTag) string { return u.LocalName() + deviceMark + string(tag) }

// CutDeviceLogin undoes DeviceLogin. Any other name is returned as it is, without a tag.
func CutDeviceLogin(login string) (user string, _ DeviceTag) {
	if i := strings.LastIndex(login, deviceMark); i > 0 && isHex(login[i+len(deviceMark):], 2*deviceTagBytes) {
		return login[:i], DeviceTag(login[i+len(deviceMark):])
	}
	return login, ""
}

// Devices is a list in JSON, or empty. As a string it keeps SIPUser comparable, and costs nothing until it is read.
type Devices string

// DevicesOf is the inverse of Devices.List.
func DevicesOf(list []Device) Devices {
	if len(list) == 0 {
		return ""
	}
	text, _ := json.Marshal(list) // it has only strings and bytes
	return Devices(text)
}

// List returns the devices, the oldest first.
func (d Devices) List() []Device {
	if d == "" {
		return nil
	}
	var list []Device
	_ = json.Unmarshal([]byte(d), &list) // DevicesOf has written it
	return list
}

// credentialStart precedes each tag. No name can contain it, because JSON escapes quotes. SIP requests search for it, which spares
// them decoding up to 300 lamp keys.
const credentialStart = `{"Tag":"`

// Tags returns those of the valid credentials.
func (d Devices) Tags() (tags []DeviceTag) {
	for _, rest, found := strings.Cut(string(d), credentialStart); found; _, rest, found = strings.Cut(rest, credentialStart) {
		tag, _, _ := strings.Cut(rest, `"`)
		tags = append(tags, DeviceTag(tag))
	}
	return tags
}

// Credential returns the valid credential with a tag.
func (d Devices) Credential(tag DeviceTag) (c DeviceCredential, found bool) {
	i := strings.Index(string(d), credentialStart+string(tag)+`"`)
	found = i >= 0 && json.NewDecoder(strings.NewReader(string(d[i:]))).Decode(&c) == nil
	return c, found
}

// Revoke returns the devices without some of their credentials.
func (d Devices) Revoke(revoked func(DeviceTag) bool) Devices {
	list := d.List()
	for i := range list {
		if revoked(list[i].Credential.Tag) {
			list[i].Credential = DeviceCredential{}
		}
	}
	return DevicesOf(list)
}

// Logins yields the user as logged in by its password, and then by each of its devices.
func (u SIPUser) Logins(yield func(SIPUser) bool) {
	if u.ByDevice = ""; !yield(u) {
		return
	}
	for _, u.ByDevice = range u.Devices.Tags() {
		if !yield(u) {
			return
		}
	}
}

func (u SIPUser) validateDevices() error {
	if _, tag := CutDeviceLogin(u.LocalName()); tag != "" {
		return invalid("SIP user name", u.Username, "it has the form of a device's login; choose another")
	}
	list := u.Devices.List()
	if len(list) > 0 && u.PBX.Enabled {
		return refusal.Mark(invalid("SIP user", u.Username,
			"a PBX cannot have devices, which would get all its calls; give them a user of their own"), "pbx", "pbx-with-devices")
	}
	if len(list) > MaxDevices {
		return refusal.Mark(fmt.Errorf("%w: a SIP user has at most %d devices; remove one", ErrConflict, MaxDevices),
			"", "limit", "max", MaxDevices)
	}
	for i, d := range list {
		if slices.ContainsFunc(list[:i], func(other Device) bool { return strings.EqualFold(other.Name, d.Name) }) {
			return refusal.Mark(fmt.Errorf("%w: the user has a device named %q; choose another name", ErrConflict, d.Name), "name", "taken")
		}
		if err := d.validate(); err != nil {
			return err
		}
	}
	return nil
}

var lampTarget = regexp.MustCompile(`^[0-9*#]{1,16}$`)

func (d Device) validate() error {
	switch _, zoneErr := week.Zone(d.TimeZone); {
	case !slices.Contains([]Vendor{Yealink, Snom, Grandstream, Linphone}, d.Vendor):
		return invalid("vendor", d.Vendor, "write yealink, snom, grandstream or linphone")
	case zoneErr != nil:
		return refusal.Mark(invalid("time zone", d.TimeZone, "write a name such as Europe/Berlin"), "timeZone", "time-zone")
	case d.Vendor == Linphone && (d.TimeZone != "" || len(d.Keys) > 0):
		return refusal.Mark(invalid("device", d.Name, "Linphone has no lamp keys, and uses its system's time zone; leave both out"),
			"vendor", "linphone")
	case len(d.Keys) > MaxLampKeys:
		return refusal.Mark(invalid("device", d.Name, fmt.Sprintf("write at most %d lamp keys", MaxLampKeys)),
			"keys", "max-items", "max", MaxLampKeys)
	}
	for _, k := range d.Keys {
		if !lampTarget.MatchString(k.Target) || utf8.RuneCountInString(k.Label) > MaxDisplayName {
			return refusal.Mark(
				invalid("lamp key", k.Target, fmt.Sprintf(
					"write an extension or a feature code, and optionally a label of up to %d characters, such as 102 or *701=Park 1", MaxDisplayName)),
				"keys", "lamp-key")
		}
	}
	return clean("device name", d.Name)
}
