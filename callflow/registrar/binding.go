package registrar

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Binding is one registered contact of a phone.
type Binding struct {
	User     string `json:"User"`
	Proof    string `json:"Proof"` // see ProofOf
	URI      string `json:"URI"`
	Domain   string `json:"Domain,omitempty"` // see signaling.Register
	Instance string `json:"Instance,omitempty"`
	RegID    int    `json:"RegID,omitempty"`
	Agent    string `json:"Agent,omitempty"`
	// Push is set for a mobile app that a gateway can wake. URI then lacks those parameters.
	Push *signaling.Push `json:"Push,omitempty"`

	Node store.Place    `json:"Node"` // where the phone has registered, and has its flow
	Flow signaling.Flow `json:"Flow"`
	Path []string       `json:"Path,omitempty"`
	// Adopted is set if the phone has registered at a site that was lost since. No node here has its flow.
	Adopted bool `json:"Adopted,omitempty"`

	CallID  string    `json:"CallID"`
	CSeq    uint32    `json:"CSeq"`
	Changed time.Time `json:"Changed"`
	Until   time.Time `json:"Until"` // zero: it was removed
	// Keep is when all versions with Push have expired. The binding is remembered until then, even if it is removed.
	Keep time.Time `json:"Keep,omitzero"`
}

// key distinguishes a user's bindings. A phone with an instance id or a token replaces its binding, even from a new address.
func (b *Binding) key() bindingKey {
	if b.Instance != "" {
		return bindingKey{instance: b.Instance, regID: b.RegID}
	}
	if b.Push != nil {
		return bindingKey{token: b.Push.Token}
	}
	return bindingKey{uri: b.URI}
}

// SamePhone reports whether two bindings of a user are those of one phone.
func (b *Binding) SamePhone(o *Binding) bool {
	if b.Push != nil && o.Push != nil {
		return b.Push.Token == o.Push.Token || b.Instance != "" && b.Instance == o.Instance
	}
	return b.Instance == o.Instance && (b.Instance != "" || b.URI == o.URI)
}

type bindingKey struct {
	uri, instance, token string
	regID                int
}

// ProofOf changes with a user's password or account, and reveals neither. That of a device's login is independent of the password.
func ProofOf(u store.SIPUser) string {
	if u.ByDevice != "" {
		u.HA1MD5, u.HA1SHA256 = string(u.ByDevice), ""
	}
	text := append(make([]byte, 0, 192), u.HA1MD5...)
	sum := sha256.Sum256(append(append(text, u.HA1SHA256...), u.AccountID...))
	return hex.EncodeToString(sum[:8])
}

// LoginOf returns a user as logged in with the credential behind a proof, and whether that is still valid.
func LoginOf(u store.SIPUser, proof string) (_ store.SIPUser, valid bool) {
	if ProofOf(u) == proof { // spares most requests the list of devices
		return u, true
	}
	for login := range u.Logins {
		if ProofOf(login) == proof {
			return login, true
		}
	}
	return u, false
}

// Holds reports whether a proof is that of a user's password, or of one of its devices.
func Holds(u store.SIPUser, proof string) bool {
	_, valid := LoginOf(u, proof)
	return valid
}

// Phones returns one binding per phone of a user, newest first. A phone may have several flows, or have moved to another site.
func Phones(u store.SIPUser, bindings []Binding) (phones []Binding) {
	proof := ProofOf(u)
	for _, b := range slices.SortedFunc(slices.Values(bindings), newestFirst) {
		same := func(o Binding) bool { return b.SamePhone(&o) }
		if (b.Proof == proof || Holds(u, b.Proof)) && !slices.ContainsFunc(phones, same) {
			phones = append(phones, b)
		}
	}
	return phones[:min(len(phones), MaxPhones)]
}

func newestFirst(a, b Binding) int { return b.Changed.Compare(a.Changed) }
