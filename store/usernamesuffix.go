package store

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"
)

// UsernameSuffix returns the end of the SIP user names that a customer without a SIP domain chooses, such as ".k7m2qx".
func UsernameSuffix(customer CustomerID) string {
	hash := sha256.Sum256([]byte(customer))
	return "." + strings.ToLower(base32.StdEncoding.EncodeToString(hash[:])[:6])
}
