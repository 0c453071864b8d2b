package prompt

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/media/codec/g711"
)

// Music is the id of music that a customer has uploaded.
const Music ID = musicName

// RoomName returns the id of a room's recorded name.
func RoomName(room string) ID { return ID("room-name-" + room) }

// Upload is a customer's own prompt. The content under an id never changes.
type Upload struct {
	ID       string
	Prompt   ID
	Language string // empty: callers of all languages hear it
}

// Uploads is the source of customers' uploads.
type Uploads interface {
	Uploads(ctx context.Context, customer string) ([]Upload, error)
	// Sound is mu-law at Wideband.
	Sound(ctx context.Context, id string) ([]byte, error)
}

const (
	// freshTime is how long a customer's cached uploads count as current.
	freshTime = 5 * time.Second
	// fetchTimeout bounds a caller's wait for uploads.
	fetchTimeout = 2 * time.Second
	// maxUploadSamples bounds the cache, at Wideband: an hour, about 170 MB. Running conferences keep their prompts.
	maxUploadSamples = 3600 * Wideband
	// maxWanted bounds Run's queue of customers.
	maxWanted = 100
)

// Serve enables customers' uploads. Call it before the library is used, and then Run.
func (l *Library) Serve(from Uploads) {
	l.uploadCache = &uploadCache{from: from, customers: map[string]*uploads{}, wanted: make(chan string, maxWanted)}
}

// Run fetches the uploads requested by Want until ctx is done.
func (l *Library) Run(ctx context.Context) error {
	for {
		select {
		case customer := <-l.uploadCache.wanted:
			_ = l.Fetch(ctx, customer) // the next blocking Fetch reports the error
		case <-ctx.Done():
			return nil
		}
	}
}

// Want asks Run to fetch a customer's uploads. It does not block: until they arrive, the default prompts play.
func (l *Library) Want(customer string) {
	if l.uploadCache == nil || customer == "" {
		return
	}
	select {
	case l.uploadCache.wanted <- customer:
	default: // the next caller asks again
	}
}

// Fetch refreshes a customer's uploads before they are played. On a timeout, callers hear the previous ones. The cache does not count as
// fresh while it lacks one of the needed prompts.
func (l *Library) Fetch(ctx context.Context, customer string, needed ...ID) error {
	if l.uploadCache == nil || customer == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	u := l.uploadCache.of(customer)
	before, _ := u.find("", Music)
	if err := u.refresh(ctx, l.uploadCache.from, customer, needed); err != nil {
		return fmt.Errorf("prompts of customer %s: %w", customer, err)
	}
	l.uploadCache.evict(customer)
	if _, has := u.find("", Music); has && !before.exists() && l.uploadCache.gotMusic != nil {
		l.uploadCache.gotMusic(customer)
	}
	return nil
}

// WatchMusic has f called when a customer's music has been loaded in place of the system's. Call it after Serve, and before Run.
func (l *Library) WatchMusic(f func(customer string)) {
	if l.uploadCache != nil {
		l.uploadCache.gotMusic = f
	}
}

// uploadCache holds the uploads of the most recently used customers.
type uploadCache struct {
	from      Uploads
	mu        sync.Mutex
	customers map[string]*uploads
	wanted    chan string // customers
	gotMusic  func(customer string)
}

func (s *uploadCache) of(customer string) *uploads {
	s.mu.Lock()
	defer s.mu.Unlock()
	u := s.customers[customer]
	if u == nil {
		u = &uploads{turn: make(chan struct{}, 1)}
		s.customers[customer] = u
	}
	return u
}

// evict drops the least recently used customers, except keep.
func (s *uploadCache) evict(keep string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	size := int64(0)
	for _, u := range s.customers {
		size += u.size.Load()
	}
	oldest := slices.SortedFunc(maps.Keys(s.customers), func(a, b string) int {
		return int(s.customers[a].asked.Load() - s.customers[b].asked.Load())
	})
	for _, customer := range oldest {
		if u := s.customers[customer]; customer != keep && (size > maxUploadSamples || len(s.customers) > maxCustomers) {
			size -= u.size.Load()
			delete(s.customers, customer)
		}
	}
}

// maxCustomers bounds the cache.
const maxCustomers = 10_000

// uploads are those of one customer.
type uploads struct {
	turn  chan struct{} // a semaphore, held during a refresh
	asked atomic.Int64  // last use, in seconds
	size  atomic.Int64  // in samples at Wideband
	sound atomic.Pointer[map[Upload]recording]
}

// find looks for a prompt in a language, and then for a language-neutral one.
func (u *uploads) find(lang string, id ID) (recording, bool) {
	if u == nil {
		return recording{}, false
	}
	have := u.sound.Load()
	if have == nil {
		return recording{}, false
	}
	var all recording
	found := false
	for upload, r := range *have {
		switch {
		case upload.Prompt != id:
		case upload.Language == lang:
			return r, true
		case upload.Language == "":
			all, found = r, true
		}
	}
	return all, found
}

// lacks reports whether a prompt is missing in every language.
func (u *uploads) lacks(id ID) bool {
	if have := u.sound.Load(); have != nil {
		for upload := range *have {
			if upload.Prompt == id {
				return false
			}
		}
	}
	return true
}

// refresh loads the changed uploads.
func (u *uploads) refresh(ctx context.Context, from Uploads, customer string, needed []ID) error {
	select {
	case u.turn <- struct{}{}:
		defer func() { <-u.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if time.Since(time.Unix(u.asked.Load(), 0)) < freshTime && !slices.ContainsFunc(needed, u.lacks) {
		return nil
	}
	list, err := from.Uploads(ctx, customer)
	if err != nil {
		return err
	}
	old, now, size := u.sound.Load(), map[Upload]recording{}, 0
	for _, upload := range list {
		upload.Language = strings.ToLower(upload.Language)
		r, have := recording{}, false
		if old != nil {
			r, have = (*old)[upload]
		}
		if !have {
			law, err := from.Sound(ctx, upload.ID)
			if err != nil {
				return err
			}
			pcm, e := make([]int16, len(law)), once
			_, _ = g711.MuLaw().Decode(pcm, law) // fails only if the destination is too short
			if IsMusic(upload.Prompt) {
				e = loop
			}
			r = newRecording(downsample(pcm, e), pcm, e)
		}
		now[upload] = r
		size += len(r.at(Wideband))
	}
	u.sound.Store(&now)
	u.size.Store(int64(size))
	u.asked.Store(time.Now().Unix())
	return nil
}
