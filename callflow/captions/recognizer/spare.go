package recognizer

import (
	"context"
	"sync"
	"time"
)

// spareTime is how long a session waits for a speaker's next utterance, from the start of the last one.
const spareTime = 45 * time.Second

// spare opens a speaker's next session ahead, so that its captions need not wait for the warm-up. It is safe for concurrent use.
type spare struct {
	ctx     context.Context
	cancel  context.CancelFunc
	holders sync.WaitGroup

	mu     sync.Mutex
	offers map[webSocket]chan *session // closed without a value if the session has ended
}

func newSpare(ctx context.Context) *spare {
	b := &spare{offers: map[webSocket]chan *session{}}
	b.ctx, b.cancel = context.WithCancel(ctx)
	return b
}

func (b *spare) close() {
	b.cancel()
	b.holders.Wait()
}

// next returns the session that was opened ahead, or nil, and opens another. b may be nil.
func (b *spare) next(ctx context.Context, server webSocket, r Request) *session {
	if b == nil || r.warmUp == 0 {
		return nil
	}
	offer := make(chan *session)
	b.mu.Lock()
	previous := b.offers[server]
	b.offers[server] = offer
	b.mu.Unlock()
	b.holders.Go(func() { b.hold(server, r, offer) })
	if previous == nil {
		return nil
	}
	select {
	case n := <-previous:
		return n
	case <-ctx.Done():
		return nil
	}
}

func (b *spare) hold(server webSocket, r Request, offer chan<- *session) {
	defer close(offer)
	n, err := server.open(b.ctx, r)
	if err != nil {
		return // the next utterance opens its own, and reports the error
	}
	expiry := time.After(spareTime)
	for open := true; open; {
		select {
		case offer <- n:
			return
		case _, open = <-n.messages: // there is no result without audio
		case <-expiry:
			open = false
		}
	}
	n.close()
}
