package sounds

import (
	"container/list"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// cacheTime of sound takes some 90 MB.
const cacheTime = 30 * time.Minute

// cache has the sounds that were used last. When it is full, the customer that has the most loses its oldest.
type cache struct {
	mu      sync.Mutex
	byKey   map[string]*list.Element
	shelves map[store.CustomerID]*shelf
	length  time.Duration
}

// shelf has the entries of one customer.
type shelf struct {
	recent list.List // of *entry, the last used first
	length time.Duration
}

type entry struct {
	customer store.CustomerID
	key      string
	sound    prompt.Recording
	expires  time.Time // zero: never
}

// weight is at least a second, which bounds the number of entries.
func (e *entry) weight() time.Duration { return max(lengthOf(e.sound), time.Second) }

func lengthOf(sound prompt.Recording) time.Duration {
	return time.Duration(len(sound.PCM(prompt.Wideband))) * time.Second / prompt.Wideband
}

func newCache() *cache {
	return &cache{byKey: map[string]*list.Element{}, shelves: map[store.CustomerID]*shelf{}}
}

func (c *cache) find(key string, now time.Time) (prompt.Recording, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	found := c.byKey[key]
	if found == nil {
		return prompt.Recording{}, false
	}
	e := found.Value.(*entry)
	if !e.expires.IsZero() && now.After(e.expires) {
		c.remove(found)
		return prompt.Recording{}, false
	}
	c.shelves[e.customer].recent.MoveToFront(found)
	return e.sound, true
}

func (c *cache) add(e *entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if old := c.byKey[e.key]; old != nil {
		c.remove(old)
	}
	own := c.shelves[e.customer]
	if own == nil {
		own = &shelf{}
		c.shelves[e.customer] = own
	}
	c.byKey[e.key] = own.recent.PushFront(e)
	own.length += e.weight()
	for c.length += e.weight(); c.length > cacheTime; {
		fullest := own
		for _, s := range c.shelves {
			if s.length > fullest.length {
				fullest = s
			}
		}
		c.remove(fullest.recent.Back())
	}
}

func (c *cache) remove(element *list.Element) {
	e := element.Value.(*entry)
	s := c.shelves[e.customer]
	s.recent.Remove(element)
	delete(c.byKey, e.key)
	c.length -= e.weight()
	s.length -= e.weight()
	if s.length == 0 {
		delete(c.shelves, e.customer)
	}
}
