package mailbox

import (
	"fmt"
	"strings"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/office/mailbox/menu"
	"github.com/conclave-voice/conclave/store"
)

// HasPIN reports whether a mailbox has a PIN.
func (m *Mailboxes) HasPIN(b Box) bool {
	_, found := m.pins.Get(b.key(""))
	return found
}

// SetPIN stores the hash of a new PIN.
func (m *Mailboxes) SetPIN(b Box, pin string) error {
	if len(pin) < menu.MinPIN || len(pin) > menu.MaxPIN || strings.Trim(pin, "0123456789") != "" {
		return refusal.Mark(fmt.Errorf("%w PIN: write %d to %d digits", store.ErrInvalid, menu.MinPIN, menu.MaxPIN),
			"pin", "pin", "min", menu.MinPIN, "max", menu.MaxPIN)
	}
	hash, err := bcrypt.GenerateFromPassword([]byte(pin), bcrypt.DefaultCost)
	if err != nil {
		return fmt.Errorf("hash the PIN: %w", err)
	}
	return m.pins.Put(b.key(""), string(hash), time.Time{})
}

// RemovePIN leaves a mailbox to its user's own phones, which then need no PIN.
func (m *Mailboxes) RemovePIN(b Box) error { return m.pins.Delete(b.key("")) }

// IsPIN reports whether digits are a mailbox's PIN. It is slow by design. The caller must limit the attempts.
func (m *Mailboxes) IsPIN(b Box, digits string) bool {
	hash, found := m.pins.Get(b.key(""))
	return found && bcrypt.CompareHashAndPassword([]byte(hash), []byte(digits)) == nil
}
