package screening

import (
	"crypto/sha256"
	"encoding/base64"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/telephone"
)

// Key identifies a counter of wrong guesses. ID is a hash, so it has a fixed size and is the same at all nodes.
type Key struct {
	Kind Kind   `json:"Kind"`
	ID   string `json:"ID"`
}

// idBytes of a hash suffice to resist second preimages. They encode to idLength characters.
const idBytes, idLength = 15, 20

func newKey(kind Kind, parts ...string) Key {
	sum := sha256.Sum256(appendJoined(make([]byte, 0, 128), 0, parts))
	return Key{kind, base64.RawURLEncoding.EncodeToString(sum[:idBytes])}
}

// Guesser identifies a caller who enters a code or a password. A caller cannot become a new guesser by changing its port, the spelling of
// its number or, unless a trusted network vouches for it, the number.
type Guesser struct {
	Self   *Key  `json:"Self,omitempty"`   // nil: the caller cannot be identified
	Shared []Key `json:"Shared,omitempty"` // keys that it shares with other callers
}

// ByNumber returns the guesser for a caller whom a trusted network identifies. A caller who withholds the number even from us cannot be
// identified, and is not locked out for others' guesses.
func ByNumber(number telephone.Number) Guesser {
	name := fold(number.Key())
	if slices.Contains(anonymousNames, name) || strings.Trim(name, "0") == "" {
		return Guesser{}
	}
	return guesser(newKey(KindCaller, "number", name))
}

// anonymousNames are gateways' placeholders for a withheld number.
var anonymousNames = []string{"anonymous", "private", "restricted", "unavailable", "unknown", "withheld"}

// ByUser is a caller who has logged in with a password.
func ByUser(realm, username string, from netip.Addr) Guesser {
	user := []string{"user", fold(realm), fold(username)}
	return guesser(newKey(KindCaller, append(user, network(from))...), newKey(KindAccount, user...))
}

// ByNetwork is a caller who may claim any number. While it claims one, that is counted too, so
// that a guesser with one number does not lock out the whole network.
func ByNetwork(claimed telephone.Number, from netip.Addr) Guesser {
	return guesser(newKey(KindCaller, "claimed", fold(claimed.Key()), network(from)), newKey(KindNetwork, "claimed", network(from)))
}

// ByAccount is an unverified caller whose call an account has passed on, or made.
func ByAccount(account string, claimed telephone.Number) Guesser {
	return guesser(newKey(KindCaller, "account", account, fold(claimed.Key())), newKey(KindNetwork, "account", account))
}

// Login returns the guesser for an attempt at a user's password. A trusted network has many callers, so it is not locked out for one of
// them.
func Login(realm, username string, from netip.Addr, trusted bool) Guesser {
	realm, username, source := fold(realm), fold(username), network(from)
	keys := []Key{
		newKey(KindCaller, "password", realm, username, source), newKey(KindAccount, "password", realm, username),
		newKey(KindNetwork, "password", source),
	}
	g := Guesser{&keys[0], keys[1:]}
	if trusted {
		g.Shared = g.Shared[:1]
	}
	return g
}

// At scopes the guesser to the access codes of a code space.
func (g Guesser) At(codeSpace string) Guesser {
	return Guesser{g.Self, append(slices.Clone(g.Shared), newKey(KindCodeSpace, codeSpace))}
}

// AtMailbox is the guesser at the PIN of a mailbox. A PIN is short, so all outside callers of a mailbox are locked out together,
// whatever their numbers are. colleague is the name of a caller who is a SIP user of the same customer: each is counted apart,
// so nobody else can lock a user's own phone out.
func (g Guesser) AtMailbox(customer, mailbox, colleague string) Guesser {
	return Guesser{g.Self, append(slices.Clone(g.Shared), newKey(KindCaller, "mailbox", customer, mailbox, colleague))}
}

func guesser(self Key, shared ...Key) Guesser { return Guesser{&self, shared} }

// fold normalizes the case and spacing of a name.
func fold(name string) string { return strings.ToLower(strings.Join(strings.Fields(name), "")) }

// network returns the prefix that one ISP customer usually has, or a part of it.
func network(addr netip.Addr) string {
	addr = addr.Unmap().WithZone("")
	bits := 24
	if addr.Is6() {
		bits = 56
	}
	prefix, err := addr.Prefix(bits)
	if err != nil { // the zero address
		return ""
	}
	return prefix.String()
}
