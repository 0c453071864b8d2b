package store

import (
	"cmp"
	"strings"
	"time"
)

// Menu has the settings of a GroupMenu. Its JSON is the stored format.
type Menu struct {
	// Greeting is the name of a prompt of the customer.
	Greeting string
	// Choices has the destination of each DTMF digit. Without any, the menu is an announcement.
	Choices map[string]string `json:",omitempty"`
	// Timeout is the wait for a digit after the greeting; 0 is the default.
	Timeout time.Duration `json:",omitzero"`
}

// The default and the limit of Menu.Timeout.
const (
	DefaultMenuTimeout = 5 * time.Second
	MaxMenuTimeout     = time.Minute
)

// Wait returns Timeout or its default.
func (m Menu) Wait() time.Duration { return cmp.Or(m.Timeout, DefaultMenuTimeout) }

func (m Menu) validate() error {
	for digit := range m.Choices {
		if len(digit) != 1 || !strings.Contains("0123456789*#", digit) {
			return invalid("key of the menu", digit, "write one of 0 to 9, * and #")
		}
	}
	return first(needed("greeting of the menu", m.Greeting), optionalSeconds("timeout of the menu", m.Timeout, MaxMenuTimeout))
}
