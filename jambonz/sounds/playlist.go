package sounds

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxPlaylist bounds the sounds of one verb.
	maxPlaylist = 20 * time.Minute
	// freeLength of each playlist does not count against the customer's share: the number of calls bounds it.
	freeLength = 30 * time.Second
	// A node holds so much sound that is playing, and so much for one customer. An hour takes 170 MB, or three times that for Opus.
	nodePlaying, customerPlaying = 3 * time.Hour, time.Hour
)

// Playlist accounts for the sounds that one verb plays, which stay in memory whether the cache has them or not.
// It is not safe for concurrent use.
type Playlist struct {
	playing  *playing
	customer store.CustomerID
	length   time.Duration
	held     []prompt.Recording
}

// Playlist returns an empty one, which must be closed.
func (l *Library) Playlist(customer store.CustomerID) *Playlist {
	return &Playlist{playing: l.playing, customer: customer}
}

// Add accounts for a sound of the library, or returns the limit that it exceeds as an error.
func (p *Playlist) Add(sound prompt.Recording) error {
	p.length += lengthOf(sound)
	switch {
	case p.length > maxPlaylist:
		return fmt.Errorf("the sounds are longer than the limit of %v for one verb; play them by several", maxPlaylist)
	case p.length <= freeLength || lengthOf(sound) == 0:
		return nil
	}
	if err := p.playing.hold(p.customer, sound); err != nil {
		return err
	}
	p.held = append(p.held, sound)
	return nil
}

// Close gives the sounds' memory back to the customer's share.
func (p *Playlist) Close() {
	for _, sound := range p.held {
		p.playing.release(sound)
	}
	p.held = nil
}

// playing counts each sound once, however many calls play it.
type playing struct {
	pool *quota.Pool[store.CustomerID]

	mu     sync.Mutex
	sounds map[*int16]*use // by their first sample
}

type use struct {
	customer  store.CustomerID
	sound     prompt.Recording
	playlists int
	release   func()
}

func newPlaying() *playing {
	return &playing{pool: quota.NewPool[store.CustomerID](int(nodePlaying), int(customerPlaying)), sounds: map[*int16]*use{}}
}

func identity(sound prompt.Recording) *int16 { return &sound.PCM(prompt.Wideband)[0] }

func (p *playing) hold(customer store.CustomerID, sound prompt.Recording) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	u := p.sounds[identity(sound)]
	if u == nil {
		release, err := p.pool.Take(customer, int(lengthOf(sound)))
		if errors.Is(err, quota.ErrShare) {
			return fmt.Errorf("this customer's calls are playing %v of different sounds at this node, which is the limit", customerPlaying)
		} else if err != nil {
			return fmt.Errorf("this node is playing %v of different sounds, which is the limit", nodePlaying)
		}
		u = &use{customer: customer, sound: sound, release: release}
		p.sounds[identity(sound)] = u
	}
	u.playlists++
	return nil
}

func (p *playing) release(sound prompt.Recording) {
	p.mu.Lock()
	defer p.mu.Unlock()
	u := p.sounds[identity(sound)]
	u.playlists--
	if u.playlists == 0 {
		u.release()
		delete(p.sounds, identity(sound))
	}
}

// find returns the customer's sound with the same samples that is playing already, or else the sound itself. A file is fetched
// again when its cache entry has expired, and calls that loop it would otherwise hold a copy for each fetch.
func (p *playing) find(customer store.CustomerID, sound prompt.Recording) prompt.Recording {
	p.mu.Lock()
	var alike []prompt.Recording
	for _, u := range p.sounds {
		if u.customer == customer && lengthOf(u.sound) == lengthOf(sound) {
			alike = append(alike, u.sound)
		}
	}
	p.mu.Unlock()
	for _, other := range alike {
		if slices.Equal(other.PCM(prompt.Wideband), sound.PCM(prompt.Wideband)) {
			return other
		}
	}
	return sound
}
