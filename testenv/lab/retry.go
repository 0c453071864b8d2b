package lab

import (
	"context"
	"strings"
	"time"
)

// retryTimeout is how long a database may take until it answers: all of a lab starts at once, on one
// machine.
const retryTimeout = time.Minute

// Retry has a command carried out that makes something. While the database does not answer it is tried
// again; and if that may have done it all the same, what is taken by then counts as made.
func Retry(ctx context.Context, do func() error) error {
	ctx, cancel := context.WithTimeout(ctx, retryTimeout)
	defer cancel()
	doubtful := false
	for {
		err := do()
		if err == nil || doubtful && strings.Contains(err.Error(), "taken") {
			return nil
		}
		if !strings.Contains(err.Error(), "the database does not answer") {
			return err
		}
		doubtful = true
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return err
		}
	}
}
