package signaling

import (
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// limiter is a token bucket per source address and per network. Its memory is
// bounded: buckets live in two generations of a fixed size, and when the younger
// one is full the older one is forgotten. A flood from very many addresses thus
// gives others full buckets again, and costs no memory.
type limiter struct {
	source, network rate
	size            int
	trusted         atomic.Pointer[[]netip.Prefix]

	mu         sync.Mutex
	young, old map[netip.Prefix]*bucket
}

// rate is a token bucket's refill rate and size.
type rate struct{ perSecond, burst float64 }

type bucket struct {
	tokenBucket
	record
}

type tokenBucket struct {
	tokens float64
	at     time.Time
}

func (b *tokenBucket) fill(r rate, now time.Time) {
	if d := now.Sub(b.at).Seconds(); d > 0 {
		b.tokens = min(r.burst, b.tokens+d*r.perSecond)
		b.at = now
	}
}

// phoneRate is that of one flow that has registered or subscribed. A phone with 300 lamps sends 900 messages when it starts.
var phoneRate = rate{perSecond: 100, burst: 1000}

// phoneLimits returns the combined rates of the phones' flows of an address or a network.
func phoneLimits(l Limits) Limits {
	l.SourceRate, l.SourceBurst, l.NetworkRate, l.NetworkBurst = 10_000, 200_000, 20_000, 400_000
	return l
}

func newLimiter(l Limits) *limiter {
	limiter := &limiter{
		source:  rate{l.SourceRate, l.SourceBurst},
		network: rate{l.NetworkRate, l.NetworkBurst},
		size:    l.Sources,
		young:   map[netip.Prefix]*bucket{},
	}
	limiter.trusted.Store(&l.Trusted)
	return limiter
}

// allow takes a token of the address and one of its network.
func (l *limiter) allow(a netip.Addr, now time.Time) bool {
	a = a.Unmap().WithZone("")
	if l.trusts(a) {
		return true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	own, all := l.bucketsOf(a, now)
	if !a.IsValid() || own.tokens < 1 || all.tokens < 1 {
		return false
	}
	own.tokens--
	all.tokens--
	return true
}

// refund returns the tokens of a phone's first two REGISTERs, so that a large office is not held to the rate of an untrusted source.
func (l *limiter) refund(a netip.Addr, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	own, all := l.bucketsOf(a.Unmap().WithZone(""), now)
	own.tokens, all.tokens = min(own.tokens+2, l.source.burst), min(all.tokens+2, l.network.burst)
}

// bucketsOf returns the buckets of an address and of its network. The lock is held.
func (l *limiter) bucketsOf(a netip.Addr, now time.Time) (own, all *bucket) {
	networkBits := 24
	if a.Is6() {
		networkBits = 64
	}
	return l.bucket(netip.PrefixFrom(a, a.BitLen()), l.source, now), l.bucket(netip.PrefixFrom(a, networkBits).Masked(), l.network, now)
}

// trusts reports whether an address belongs to a carrier or a node.
func (l *limiter) trusts(a netip.Addr) bool {
	a = a.Unmap().WithZone("")
	return slices.ContainsFunc(*l.trusted.Load(), func(p netip.Prefix) bool { return p.Contains(a) })
}

// room returns the effective limit. Carriers and nodes get a quarter more, which untrusted sources cannot exhaust.
func room(limit int, stranger bool) int {
	if stranger {
		return limit
	}
	return limit + limit/4
}

// bucket finds or makes a bucket and fills it up to now.
func (l *limiter) bucket(p netip.Prefix, r rate, now time.Time) *bucket {
	b, ok := l.young[p]
	if !ok {
		if b = l.old[p]; b == nil {
			b = &bucket{tokenBucket: tokenBucket{r.burst, now}}
		}
		if len(l.young) >= l.size {
			l.old, l.young = l.young, make(map[netip.Prefix]*bucket, l.size/4)
		}
		l.young[p] = b
	}
	b.fill(r, now)
	return b
}

// buckets returns the number of buckets.
func (l *limiter) buckets() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.young) + len(l.old)
}
