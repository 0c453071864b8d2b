package store

import (
	"errors"
	"fmt"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
)

// Try runs a write. One that panics would do so each time: it is refused for good, with
// ErrInvalid.
func Try(log hclog.Logger, write func() error) error {
	err := contain.Do("write", log, write)
	if errors.Is(err, contain.ErrPanic) {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return err
}
