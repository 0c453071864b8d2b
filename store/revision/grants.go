package revision

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// GrantKind is the table of a row that grants access.
type GrantKind string

const (
	Token    GrantKind = "api_token"
	CallLink GrantKind = "call_link"
	SIPUser  GrantKind = "sip_user"
	Account  GrantKind = "account"
	// Device is the credential of a device, which is in the row of its user.
	Device GrantKind = "device"
)

// GrantKinds lists those that are tables.
var GrantKinds = []GrantKind{Token, CallLink, SIPUser, Account}

// Grant is the state in which a revision has left such a row.
type Grant struct {
	Kind GrantKind
	Key  string // a token's hash, a user's former SHA-256 digest, a device's tag, or else the id
	// Name is the one that operators know the row by, and Realm a user's.
	Name, Realm string `json:",omitempty"`
	// Revoked: the row is removed, or the account is blocked.
	Revoked bool `json:",omitempty"`
	// New: the user did not exist before. Its key is its digest, which one that was just removed may have had.
	New bool `json:"-"`
	// A user's new digests.
	HA1MD5, HA1SHA256 string `json:",omitempty"`
}

// Grants returns those that the changes may have revoked, replaced or restored.
func Grants(tables []Table) (grants []Grant) {
	for _, t := range tables {
		value := func(r Row, column string) any {
			if i := slices.Index(t.Columns, column); i >= 0 && r != nil {
				return r[i]
			}
			return nil
		}
		text := func(r Row, column string) string { s, _ := value(r, column).(string); return s }
		for _, c := range t.Changes {
			differs := func(column string) bool { return value(c.Before, column) != value(c.After, column) }
			name := text(c.Row(), "name")
			if GrantKind(t.Name) == SIPUser && differs(devicesColumn) {
				kept := store.Devices(text(c.After, devicesColumn)).Tags()
				for _, tag := range store.Devices(text(c.Before, devicesColumn)).Tags() {
					if !slices.Contains(kept, tag) {
						grants = append(grants,
							Grant{Kind: Device, Key: string(tag), Name: text(c.Before, "username"), Realm: text(c.Before, "realm"), Revoked: true})
					}
				}
			}
			if GrantKind(t.Name) == SIPUser {
				grants = append(grants, pbxGrants(c, value)...)
			}
			switch kind := GrantKind(t.Name); {
			case kind == Token && c.Before != nil && differs("hash"):
				grants = append(grants, Grant{Kind: kind, Name: name, Key: text(c.Before, "hash"), Revoked: true})
			case kind == CallLink && c.After == nil:
				grants = append(grants, Grant{Kind: kind, Name: name, Key: text(c.Before, "id"), Revoked: true})
			case kind == Account && c.Before != nil && differs("blocked"):
				grants = append(grants, Grant{Kind: kind, Name: name, Key: text(c.Before, "id"), Revoked: value(c.After, "blocked") != int64(0)})
			case kind == SIPUser && differs("ha1_sha256"):
				g := Grant{Kind: kind, Revoked: c.After == nil, New: c.Before == nil,
					Name: text(c.Row(), "username"), Realm: text(c.Row(), "realm"),
					HA1MD5: text(c.After, "ha1_md5"), HA1SHA256: text(c.After, "ha1_sha256")}
				g.Key = cmp.Or(text(c.Before, "ha1_sha256"), g.HA1SHA256)
				grants = append(grants, g)
			}
		}
	}
	return grants
}
