package member

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// guestCheckpointBans is how many of a conference's bans a guest's checkpoint has. With all of them, each ban in a large conference
// would write megabytes to the Raft log. Moderators' checkpoints have all, and so has the memory of each node with a participant.
const guestCheckpointBans = 10

// placeholders are what networks send in place of a caller ID. The digits spell some of the words on a keypad.
var placeholders = []string{
	"anonymous", "anonym", "anonyme", "anonimo", "asterisk", "blocked", "private", "restricted", "unavailable", "unknown", "withheld",
	"266696687", "2562533", "7378742833", "86282452253", "8656696",
}

// FingerprintHash returns a field of a roster.Fingerprint.
func FingerprintHash(parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\n")))
	return base64.RawURLEncoding.EncodeToString(sum[:9])
}

// fingerprint returns what a ban recognizes the caller by.
func (m *Member) fingerprint() roster.Fingerprint {
	if f := m.Options.Fingerprint; f != nil {
		return *f
	}
	c := m.call
	if user := cmp.Or(c.Party.User, c.Party.MobileOf); user != "" && !m.isPBX(user) {
		return callerIDFingerprint("user\n"+user, c.Row.Withheld, true)
	}
	number, _ := c.Numbers()
	return callerIDFingerprint(number, c.Row.Withheld, c.Party.Asserted || c.Outgoing())
}

// isPBX reports whether a SIP user stands for many people.
func (m *Member) isPBX(name string) bool {
	ctx, cancel := m.call.Node.StoreContext(context.Background())
	defer cancel()
	user, _ := m.service.config.Directory.User(ctx, name)
	return user.PBX.Enabled
}

// callerIDFingerprint is zero for a caller ID that unrelated callers have in common, or that the visitor of a call link has typed.
func callerIDFingerprint(id string, withheld, asserted bool) (f roster.Fingerprint) {
	id = strings.TrimPrefix(id, "+")
	if strings.Trim(id, "0") == "" || slices.Contains(placeholders, strings.ToLower(id)) || strings.HasSuffix(id, store.BrowserMark) {
		return f
	}
	f.CallerID = FingerprintHash(id)
	if withheld { // nobody can find an asserted number by claiming one after another
		f.Withheld = FingerprintHash(id, strconv.FormatBool(asserted))
	}
	return f
}
