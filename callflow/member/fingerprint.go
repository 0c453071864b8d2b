package member

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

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

// fingerprint returns what a ban recognizes the caller by. It is taken at the first join, so that a move never waits for the database.
func (m *Member) fingerprint() roster.Fingerprint {
	if m.Options.Fingerprint == (roster.Fingerprint{}) && !m.HasJoined() {
		m.Options.Fingerprint = phoneFingerprint(m.call, m.service.config.Directory)
	}
	return m.Options.Fingerprint
}

// phoneFingerprint prefers the SIP user to the number, unless that user may be a PBX, which stands for many people.
func phoneFingerprint(c *call.Call, users directory.Directory) roster.Fingerprint {
	if name := cmp.Or(c.Party.User, c.Party.MobileOf); name != "" {
		ctx, cancel := c.Node.StoreContext(context.Background())
		defer cancel()
		if user, customer := users.User(directory.Local(ctx), name); customer != "" && !user.PBX.Enabled {
			return callerIDFingerprint("user\n"+name, c.Row.Withheld, true)
		}
	}
	number, _ := c.Numbers()
	return callerIDFingerprint(number, c.Row.Withheld, c.Party.Asserted || c.Outgoing())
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
