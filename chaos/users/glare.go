package users

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/testenv/caller"
)

// glarePause is within the range of RFC 3261 section 14.1 for a phone that was called, and ahead of any retry of a node that has called.
const glarePause = 500 * time.Millisecond

// despiteGlare repeats a re-INVITE once if it has crossed one of the node, such as a fence.
func despiteGlare(reinvite func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		err := reinvite(ctx)
		if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != 491 {
			return err
		}
		select {
		case <-time.After(glarePause):
			return reinvite(ctx)
		case <-ctx.Done():
			return err
		}
	}
}
