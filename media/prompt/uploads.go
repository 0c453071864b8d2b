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

// RoomName is the id of what a customer has recorded as the name of a room.
func RoomName(room string) ID { return ID("room-name-" + room) }

// Upload is a prompt of a customer's own. What has an id never changes.
type Upload struct {
	ID       string
	Prompt   ID
	Language string // empty: callers of all languages hear it
}

// Uploads tells what customers have uploaded.
type Uploads interface {
	Uploads(ctx context.Context, customer string) ([]Upload, error)
	// Sound is mu-law at Wideband.
	Sound(ctx context.Context, id string) ([]byte, error)
}

const (
	// freshTime is how long what a customer has is not asked for again.
	freshTime = 5 * time.Second
	// fetchTime bounds how long a caller waits for it.
	fetchTime = 2 * time.Second
	// mostUploads bounds the memory, in samples at Wideband: an hour, with some 170 MB. Conferences that go on
	// keep theirs.
	mostUploads = 3600 * Wideband
	// mostWanted is for how many customers Run may have to do at a time.
	mostWanted = 100
)

// Serve has the library play what customers upload, too. Call it before anybody uses the library, and then Run.
func (l *Library) Serve(from Uploads) {
	l.shelf = &shelf{from: from, customers: map[string]*uploads{}, wanted: make(chan string, mostWanted)}
}

// Run fetches what is wanted until ctx is done.
func (l *Library) Run(ctx context.Context) error {
	for {
		select {
		case customer := <-l.shelf.wanted:
			_ = l.Fetch(ctx, customer) // the next caller who waits for it tells
		case <-ctx.Done():
			return nil
		}
	}
}

// Want has Run fetch what a customer has uploaded. Nobody waits for it: until it is there, the system's own words are heard.
func (l *Library) Want(customer string) {
	if l.shelf == nil || customer == "" {
		return
	}
	select {
	case l.shelf.wanted <- customer:
	default: // the next caller asks again
	}
}

// Fetch brings what a customer has uploaded up to date, for who is about to hear it. If it cannot be had in time,
// callers hear what was there before. The cache does not count as fresh while it lacks one of the needed prompts.
func (l *Library) Fetch(ctx context.Context, customer string, needed ...ID) error {
	if l.shelf == nil || customer == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTime)
	defer cancel()
	u := l.shelf.of(customer)
	before, _ := u.find("", Music)
	if err := u.refresh(ctx, l.shelf.from, customer, needed); err != nil {
		return fmt.Errorf("prompts of customer %s: %w", customer, err)
	}
	l.shelf.tidy(customer)
	if _, has := u.find("", Music); has && !before.exists() && l.shelf.gotMusic != nil {
		l.shelf.gotMusic(customer)
	}
	return nil
}

// WatchMusic has f called when a customer's music has been loaded in place of the system's. Call it after Serve, and before Run.
func (l *Library) WatchMusic(f func(customer string)) {
	if l.shelf != nil {
		l.shelf.gotMusic = f
	}
}

// shelf has the uploads of the customers who were heard last.
type shelf struct {
	from      Uploads
	mu        sync.Mutex
	customers map[string]*uploads
	wanted    chan string // customers
	gotMusic  func(customer string)
}

func (s *shelf) of(customer string) *uploads {
	s.mu.Lock()
	defer s.mu.Unlock()
	u := s.customers[customer]
	if u == nil {
		u = &uploads{turn: make(chan struct{}, 1)}
		s.customers[customer] = u
	}
	return u
}

// tidy forgets those that nobody has asked for the longest, but not the one who was just heard.
func (s *shelf) tidy(keep string) {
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
		if u := s.customers[customer]; customer != keep && (size > mostUploads || len(s.customers) > mostCustomers) {
			size -= u.size.Load()
			delete(s.customers, customer)
		}
	}
}

// mostCustomers are on the shelf.
const mostCustomers = 10_000

// uploads are those of one customer.
type uploads struct {
	turn  chan struct{} // whoever has put something in refreshes them
	asked atomic.Int64  // when, in seconds
	size  atomic.Int64  // in samples at Wideband
	sound atomic.Pointer[map[Upload]recording]
}

// find looks for a prompt in a language, and then for one that is for all.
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

// refresh reads what has changed.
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
			_, _ = g711.MuLaw().Decode(pcm, law) // it fails only where the destination is shorter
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
