package sounds

import (
	"context"
	"sync"

	"github.com/conclave-voice/conclave/media/prompt"
)

// flights loads each sound once for all calls that wait for it. Unlike singleflight, it stops when the last of them has gone.
type flights struct {
	mu    sync.Mutex
	byKey map[string]*flight
}

type flight struct {
	waiting int
	cancel  func()
	done    chan struct{} // closed when the following are set
	sound   prompt.Recording
	err     error
}

func (fs *flights) join(ctx context.Context, key string, load func(context.Context) (prompt.Recording, error)) (prompt.Recording, error) {
	fs.mu.Lock()
	f := fs.byKey[key]
	if f == nil {
		loading, cancel := context.WithCancel(context.WithoutCancel(ctx))
		f = &flight{cancel: cancel, done: make(chan struct{})}
		fs.byKey[key] = f
		go func() {
			defer close(f.done)
			f.sound, f.err = load(loading)
		}()
	}
	f.waiting++
	fs.mu.Unlock()
	defer fs.leave(key, f)
	select {
	case <-f.done:
		return f.sound, f.err
	case <-ctx.Done():
		return prompt.Recording{}, context.Cause(ctx)
	}
}

// leave has the last call stop the loading, and wait for its end.
func (fs *flights) leave(key string, f *flight) {
	fs.mu.Lock()
	f.waiting--
	last := f.waiting == 0
	if last {
		delete(fs.byKey, key)
	}
	fs.mu.Unlock()
	if last {
		f.cancel()
		<-f.done
	}
}
