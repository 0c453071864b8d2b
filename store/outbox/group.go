package outbox

import (
	"context"
	"errors"
)

// maxGroup writes share one fsync.
const maxGroup = 256

// commits are the rest of a write that the outbox runs as one of a group.
type commits []func() error

type commitsKey struct{}

// Commit is for a store whose writes end with a wait for the disk, which commit does. Within a write of an outbox, that wait is put off
// until the writes behind it have been started too. If commit then fails, the write is repeated.
func Commit(ctx context.Context, commit func() error) error {
	later, grouped := ctx.Value(commitsKey{}).(*commits)
	if !grouped {
		return commit()
	}
	*later = append(*later, commit)
	return nil
}

func (c commits) run() (err error) {
	for _, commit := range c {
		err = errors.Join(err, commit())
	}
	return err
}

// writeGroup writes first and what is queued behind it. Otherwise an outbox could do no more each second than the disk has fsyncs.
func (o *Outbox) writeGroup(ctx context.Context, first Write) {
	type started struct {
		Write
		later commits
		err   error
	}
	var group []*started
	for w, more := first, true; more; {
		s := &started{Write: w}
		s.err = o.start(context.WithValue(context.WithoutCancel(ctx), commitsKey{}, &s.later), w)
		if group, more = append(group, s), false; s.err == nil && len(s.later) > 0 && len(group) < maxGroup {
			select {
			case w = <-o.queue:
				more = true
			default:
			}
		}
	}
	for _, s := range group {
		s.err = errors.Join(s.err, s.later.run())
	}
	for _, s := range group {
		if s.err == nil {
			o.done(s.Write)
		} else {
			o.retry(ctx, s.Write, s.err)
		}
	}
}
