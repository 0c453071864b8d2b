package sipusers

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// hashForm is a hash alone, or a line of an htdigest file: USER:REALM:HASH.
var hashForm = regexp.MustCompile(`^(?:([^:]*):(.*):)?([[:xdigit:]]{32})$`)

// ParseHash returns the MD5 hash in the passwordHash of a request. It refuses one that was made for another name or realm than the
// user's, with which no phone could register. Its errors do not quote the hash.
func ParseHash(u store.SIPUser, text string) (string, error) {
	parts := hashForm.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return "", problem.New(http.StatusUnprocessableEntity,
			"passwordHash: write the 32 hexadecimal digits of the MD5 hash of USER:REALM:PASSWORD, alone or as USER:REALM:HASH")
	}
	switch name, realm := parts[1], parts[2]; {
	case name != "" && name != u.LocalName():
		return "", problem.New(http.StatusUnprocessableEntity,
			"passwordHash: it is valid only for the name %q, not for %q; keep the name, or give the user a password", name, u.LocalName())
	case realm != "" && realm != u.DigestRealm():
		fix := "give the password instead, or leave the hash out and enter a new password in the phone"
		if strings.Contains(realm, ".") && u.Domain() == "" {
			fix = "first give the customer that SIP domain, or give the password instead"
		}
		return "", problem.New(http.StatusUnprocessableEntity,
			"passwordHash: it is valid only in the realm %q, and the user's is %q; %s", realm, u.DigestRealm(), fix)
	}
	return strings.ToLower(parts[3]), nil
}

// setCredential gives a user, whose former name may differ, a password or the hash that another system has of it.
func setCredential(d *drafts.Draft, u *store.SIPUser, formerName, password, passwordHash string) error {
	if (password == "") == (passwordHash == "") {
		return problem.New(http.StatusUnprocessableEntity, "password: give either a password or its hash")
	}
	if password != "" {
		u.HA1MD5, u.HA1SHA256 = screening.HA1(u.LocalName(), u.DigestRealm(), password)
		return nil
	}
	hash, err := ParseHash(*u, passwordHash)
	switch {
	case err != nil:
		return err
	case hash == u.HA1MD5 && u.Username == formerName: // the same password keeps its SHA-256 hash, and its phones
		return nil
	case d.OffersSHA256: // Linphone then fails, even if a second challenge has only MD5
		return problem.New(http.StatusUnprocessableEntity,
			"passwordHash: it is an MD5 hash, and this node offers phones SHA-256; change its setting digest to MD5, or give the password instead")
	}
	u.HA1MD5, u.HA1SHA256 = screening.ImportedHA1(*u, hash)
	return nil
}
