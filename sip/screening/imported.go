package screening

import (
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// ImportedHA1 is HA1 for a user of whose password only the MD5 hash is known.
//
// Sessions, tickets and revocations identify a password by its SHA-256 hash, so that cannot stay empty. It gets a substitute, which is
// unique to the user, changes with the MD5 hash, and is as hard to guess.
func ImportedHA1(u store.SIPUser, hash string) (md5Hex, sha256Hex string) {
	hash = strings.ToLower(hash)
	return hash, algorithms[0].hash("MD5 only", u.Address(), hash)
}

// hasOnlyMD5 reports whether a user's hashes are those of ImportedHA1.
func hasOnlyMD5(u store.SIPUser) bool {
	_, substitute := ImportedHA1(u, u.HA1MD5)
	return u.HA1SHA256 == substitute
}

// OnlyMD5 removes the challenges of other algorithms.
func OnlyMD5(challenges []string) []string {
	return slices.DeleteFunc(challenges, func(value string) bool { return !strings.HasSuffix(value, `algorithm=MD5, qop="auth"`) })
}
