package sqlstore

import (
	"crypto/rand"
	"fmt"
	"math/big"

	"github.com/conclave-voice/conclave/store"
)

// roomCode is a row of room_code, with the customer of its room.
type roomCode struct {
	space, code string
	room        store.RoomID
	host        bool
	customer    store.CustomerID
}

// codeDraft is the part of a draft for access codes.
type codeDraft struct {
	rows *table[roomCode]
	// named are the codes that rooms have asked for in any pass. No earlier room gets one of them at random.
	named map[key]bool
	pools map[poolKey]*codePool
}

type poolKey struct {
	space  string
	digits int
}

// codePool has random candidates. Each pass goes through the same ones, so that they are looked up once.
type codePool struct {
	candidates []string
	next       int
}

func newCodeDraft(d *draft) *codeDraft {
	t := newTable(d, "room_code", "code_space, code, room_id, host", func(r scanner) (c roomCode, err error) {
		err = r.Scan(&c.space, &c.code, &c.room, &c.host, &c.customer)
		return c, err
	}, "code_space, code", func(c roomCode) key { return key{c.space, c.code} })
	t.extra = ", COALESCE((SELECT customer_id FROM room WHERE room.id = room_code.room_id), '')"
	t.values = func(c roomCode) []any { return []any{c.space, c.code, c.room, flag(c.host)} }
	return &codeDraft{t, map[key]bool{}, map[poolKey]*codePool{}}
}

func (c *codeDraft) rewind() {
	for _, pool := range c.pools {
		pool.next = 0
	}
}

// held reads the codes that a room has, so that assign can free them.
func (c *codeDraft) held(r store.Room) {
	for _, named := range namedCodes(r) {
		c.rows.get(key{r.CodeSpace, named.code})
	}
}

// fill checks a room's given codes, and generates the missing ones. It does not reveal the owner of a taken code.
func (c *codeDraft) fill(r *store.Room, digits int) (err error) {
	for _, named := range namedCodes(*r) {
		k := key{r.CodeSpace, named.code}
		c.named[k] = true
		if holder, taken := c.rows.get(k); taken && holder.room != r.ID && err == nil {
			err = codeTaken(named.name, r.CodeSpace)
		}
	}
	if err == nil && r.HostCode == "" {
		r.HostCode, err = c.random(r.CodeSpace, digits, "")
	}
	if err == nil && r.GuestCode == "" {
		r.GuestCode, err = c.random(r.CodeSpace, digits, r.HostCode)
	}
	return err
}

// assign makes the codes of a room lead to it, and frees those that it had before.
func (c *codeDraft) assign(old, r store.Room) {
	for _, named := range namedCodes(old) {
		c.rows.set(key{old.CodeSpace, named.code}, nil)
	}
	for _, named := range namedCodes(r) {
		c.rows.put(roomCode{r.CodeSpace, named.code, r.ID, named.host, r.CustomerID})
	}
}

// codeTries is how many random codes are tried before the space counts as full. All fail once in 10^12 times if it is half full, and once
// in 70 at 90%. A space that full makes rooms easy to guess anyway.
const codeTries = 40

// random returns a free code other than except.
func (c *codeDraft) random(space string, digits int, except string) (string, error) {
	pool := c.pools[poolKey{space, digits}]
	if pool == nil {
		pool = &codePool{}
		c.pools[poolKey{space, digits}] = pool
	}
	for range codeTries {
		if pool.next == len(pool.candidates) {
			if err := c.grow(pool, space, digits); err != nil {
				return "", err
			}
		}
		k := key{space, pool.candidates[pool.next]}
		pool.next++
		// A code that this draft has freed is skipped too: its callers would reach another room at once.
		if c.rows.stored[k] == nil && c.rows.current(k) == nil && !c.named[k] && k[1] != except {
			return k[1], nil
		}
	}
	return "", fmt.Errorf("%w of %d digits in code space %q; use longer codes", store.ErrNoFreeCode, digits, space)
}

// grow draws more candidates than are needed now, so that those found taken seldom cost another round trip.
func (c *codeDraft) grow(pool *codePool, space string, digits int) error {
	limit := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(digits)), nil)
	for range max(8, len(pool.candidates)/2) {
		n, err := rand.Int(rand.Reader, limit)
		if err != nil {
			return fmt.Errorf("make a random access code: %w", err)
		}
		code := fmt.Sprintf("%0*d", digits, n)
		pool.candidates = append(pool.candidates, code)
		c.rows.primary.want(key{space, code})
	}
	return nil
}
