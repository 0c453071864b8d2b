package signaling

import (
	"sync"
	"time"
)

const (
	// grantedTime is Timer J (RFC 3261 section 17.2.2).
	grantedTime = 32 * time.Second
	// A response cache has up to 32 MB: enough for 2,000 registrations a second.
	responseBlock, maxResponseBlocks = 256 << 10, 128
)

// responseCache keeps the 200s of REGISTERs for their retransmissions. When it is full the oldest go early. A retransmission is then
// challenged as a replay, which costs the phone one more request. The zero value is empty.
type responseCache struct {
	mu      sync.Mutex
	index   map[uint64]responseSpan
	blocks  []responses // the oldest first
	dropped uint32      // blocks
}

// responses are stored back to back, because the garbage collector's work grows with the number of objects.
type responses struct {
	text  []byte
	keys  []uint64
	until int64 // of the last
}

type responseSpan struct {
	block, from, to uint32
	until           int64 // Unix time
}

// find returns nil if there is no response.
func (c *responseCache) find(key uint64, now time.Time) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, found := c.index[key]
	if !found || now.Unix() > s.until {
		return nil
	}
	return c.blocks[s.block-c.dropped].text[s.from:s.to:s.to]
}

func (c *responseCache) add(key uint64, text []byte, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.index == nil {
		c.index = map[uint64]responseSpan{}
	}
	if n := len(c.blocks); n == 0 || len(c.blocks[n-1].text)+len(text) > responseBlock {
		c.makeRoom(now)
		c.blocks = append(c.blocks, responses{text: make([]byte, 0, responseBlock)})
	}
	last := len(c.blocks) - 1
	b := &c.blocks[last]
	b.until = now.Add(grantedTime).Unix()
	c.index[key] = responseSpan{c.dropped + uint32(last), uint32(len(b.text)), uint32(len(b.text) + len(text)), b.until}
	b.text, b.keys = append(b.text, text...), append(b.keys, key)
}

func (c *responseCache) makeRoom(now time.Time) {
	for len(c.blocks) == maxResponseBlocks || len(c.blocks) > 0 && now.Unix() > c.blocks[0].until {
		for _, key := range c.blocks[0].keys {
			delete(c.index, key)
		}
		c.blocks[0] = responses{}
		c.blocks = c.blocks[1:]
		c.dropped++
	}
}
