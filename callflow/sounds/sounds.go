package sounds

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/singleflight"

	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
)

const (
	maxFile = 32 << 20 // bytes
	longest = 10 * time.Minute
	// getTime bounds getting one sound.
	getTime = 15 * time.Second
	// fileTime is how long a file is taken to stay the same.
	fileTime = 5 * time.Minute
	// keepTime of sound are kept, which takes some 90 MB.
	keepTime = 30 * time.Minute
	// atOnce sounds are got, and a customer's take a quarter of that at most.
	atOnce = 16
)

// Config is what a Library needs.
type Config struct {
	// Client fetches files. Customers choose their addresses, so it must refuse those that are not theirs to ask.
	Client *http.Client
	Speech Speech
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Library has sounds. It is safe for concurrent use.
type Library struct {
	config  Config
	getting singleflight.Group
	turns   turns
	decodes chan struct{} // of size 1: audio has to keep its processors

	mu     sync.Mutex
	byKey  map[string]*list.Element
	recent list.List // of *kept, the last used first
	length time.Duration
}

type kept struct {
	key    string
	sound  prompt.Recording
	length time.Duration
	until  time.Time // zero: for good
}

// New makes an empty one.
func New(c Config) *Library {
	return &Library{config: c, byKey: map[string]*list.Element{}, decodes: make(chan struct{}, 1), turns: turns{all: make(chan struct{}, atOnce), own: map[store.CustomerID]*share{}}}
}

// File is the sound at a URL, for a customer.
func (l *Library) File(ctx context.Context, customer store.CustomerID, address *url.URL) (prompt.Recording, error) {
	sound, err := l.get(ctx, customer, "file "+string(customer)+" "+address.String(), address.Path, fileTime, func(ctx context.Context) ([]byte, error) {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
		if err != nil {
			return nil, err
		}
		return download(l.config.Client, req)
	})
	if err != nil {
		return sound, fmt.Errorf("get the sound %s%.100s: %w", address.Host, address.Path, err)
	}
	return sound, nil
}

func download(client *http.Client, req *http.Request) ([]byte, error) {
	res, err := client.Do(req)
	if told := (*url.Error)(nil); errors.As(err, &told) {
		return nil, told.Err // without the URL, which may have a secret in it
	} else if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the server answered %d %s", res.StatusCode, http.StatusText(res.StatusCode))
	}
	return readFile(res.Body)
}

func readFile(from io.Reader) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(from, maxFile+1))
	if len(content) > maxFile {
		return nil, fmt.Errorf("it has more than %d MiB", maxFile>>20)
	}
	return content, err
}

// get gives what is kept, or has the file read: once for all who want it now.
func (l *Library) get(ctx context.Context, customer store.CustomerID, key, name string, lasts time.Duration, read func(context.Context) ([]byte, error)) (prompt.Recording, error) {
	if sound, has := l.find(key); has {
		return sound, nil
	}
	got := l.getting.DoChan(key, func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), getTime)
		defer cancel()
		k := &kept{key: key}
		err := contain.Do("sound", l.config.Logger, func() error {
			return l.turns.take(ctx, customer, func() error { return l.load(ctx, k, name, read) })
		})
		if lasts > 0 {
			k.until = l.config.Clock.Now().Add(lasts)
		}
		if err == nil {
			l.keep(k)
		}
		return k.sound, err
	})
	select {
	case r := <-got:
		return r.Val.(prompt.Recording), r.Err
	case <-ctx.Done():
		return prompt.Recording{}, context.Cause(ctx)
	}
}

func (l *Library) load(ctx context.Context, into *kept, name string, read func(context.Context) ([]byte, error)) error {
	content, err := read(ctx)
	if err != nil {
		return err
	}
	if len(content) > smallFile {
		l.decodes <- struct{}{}
		defer func() { <-l.decodes }()
	}
	sound, err := soundfile.Decode(name, content, longest)
	if err != nil {
		return fmt.Errorf("the file %w", err)
	}
	into.sound, into.length = prompt.NewRecording(sound.At(prompt.Wideband, false).PCM(), prompt.Wideband), max(sound.Duration(), time.Second)
	return nil
}

// smallFile is one that is decoded in a moment, in bytes. It does not wait for large ones.
const smallFile = 512 << 10

func (l *Library) find(key string) (prompt.Recording, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.byKey[key]
	if e == nil {
		return prompt.Recording{}, false
	}
	k := e.Value.(*kept)
	if !k.until.IsZero() && l.config.Clock.Now().After(k.until) {
		l.forget(e)
		return prompt.Recording{}, false
	}
	l.recent.MoveToFront(e)
	return k.sound, true
}

func (l *Library) keep(k *kept) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if old := l.byKey[k.key]; old != nil {
		l.forget(old)
	}
	l.byKey[k.key] = l.recent.PushFront(k)
	for l.length += k.length; l.length > keepTime; {
		l.forget(l.recent.Back())
	}
}

// forget is called with the lock held.
func (l *Library) forget(e *list.Element) {
	k := l.recent.Remove(e).(*kept)
	delete(l.byKey, k.key)
	l.length -= k.length
}
