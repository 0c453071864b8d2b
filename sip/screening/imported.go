package screening

import (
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
