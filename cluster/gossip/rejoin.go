package gossip

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"net/netip"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// joinsAtOnce is the number of addresses tried per round. One response is enough, because it lists all members that the peer knows.
	joinsAtOnce = 4
	// leastRejoin is the minimum time between two rounds, even if addresses are learned.
	leastRejoin = 250 * time.Millisecond
)

// rejoin keeps trying the addresses at which no member is known to be alive. memberlist never rejoins dead members, so a partition in
// which each side considers the other dead would not heal.
func (p *pool) rejoin(ctx context.Context) {
	for {
		if !p.self.get().Left {
			p.joinMissing(ctx)
		}
		if err := p.book.save(); err != nil {
			p.notes.warn("failed to save the known addresses: check the directory and the disk", "error", err.Error())
		}
		if !pause(ctx, leastRejoin, nil) || !pause(ctx, p.timing.RejoinInterval-leastRejoin, p.kick) {
			return
		}
	}
}

// pause waits for d or a signal on early, and reports whether ctx is still active.
func pause(ctx context.Context, d time.Duration, early <-chan struct{}) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-early:
	case <-timer.C:
	}
	return ctx.Err() == nil
}

// joinMissing tries a few addresses, each once.
func (p *pool) joinMissing(ctx context.Context) {
	alive := p.members.addresses()
	for addr := range alive {
		p.book.learn(p.kind, addr, time.Now())
	}
	candidates := p.someMissing(ctx, alive)
	errs := fanout.All(candidates, func(addr netip.AddrPort) error {
		_, err := p.list.Join([]string{addr.String()})
		return err
	})
	for i, err := range errs {
		if err != nil && ctx.Err() == nil {
			p.logJoinFailure(candidates[i], err)
		}
	}
}

// logJoinFailure warns if no other node was ever found, which suggests a wrong configuration. Otherwise a node is simply down.
func (p *pool) logJoinFailure(addr netip.AddrPort, err error) {
	if first := errors.Unwrap(err); first != nil {
		err = first // memberlist's multi-error takes four lines for one error
	}
	if len(p.members.list()) == 0 {
		p.notes.warn("gossip join failed: check that a node runs at the address, that this is its "+p.kind.String()+
			" gossip port, and that it has the same cluster name and key", "address", addr.String(), "error", err.Error())
		return
	}
	p.notes.debug("gossip join failed", "pool", p.kind.String(), "address", addr.String(),
		"error", err.Error())
}

// missing returns the seeds and learned addresses at which no member is known to be alive.
func (p *pool) missing(seeds []netip.AddrPort, alive map[netip.AddrPort]bool) []netip.AddrPort {
	var list []netip.AddrPort
	done := map[netip.AddrPort]bool{p.addr: true}
	for _, addr := range append(seeds, p.book.addresses(p.kind)...) {
		if !done[addr] && !alive[addr] {
			list = append(list, addr)
		}
		done[addr] = true
	}
	return list
}

// Introduce adds another node's wide-pool address to the addresses that this node tries to join.
func (g *Gossip) Introduce(addr netip.AddrPort) {
	g.wide.book.learn(wide, addr, time.Now())
	pacing.Wake(g.wide.kick)
}

// Missing returns a few wide-pool addresses, of seeds and former members, at which no live member is known. Each call returns
// different ones. It may do DNS lookups. After a message with an unknown key all count as missing: members with newer keys are
// taken for alive for many seconds.
func (g *Gossip) Missing(ctx context.Context) []netip.AddrPort {
	if g.notes.undecrypted.Swap(false) {
		return g.wide.someMissing(ctx, nil)
	}
	alive := g.wide.members.addresses()
	for _, m := range g.local.members.list() { // the local pool finds a failure many seconds sooner
		if !m.Alive {
			delete(alive, g.wide.members.addressOf(m.ID()))
		}
	}
	return g.wide.someMissing(ctx, alive)
}

func (p *pool) someMissing(ctx context.Context, alive map[netip.AddrPort]bool) []netip.AddrPort {
	list := p.missing(p.resolve(ctx), alive)
	rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list[:min(joinsAtOnce, len(list))]
}

// resolve looks the configured seeds up.
func (p *pool) resolve(ctx context.Context) []netip.AddrPort {
	ctx, cancel := context.WithTimeout(ctx, p.timing.StreamTimeout)
	defer cancel()
	var list []netip.AddrPort
	for _, seed := range p.seeds {
		if addr, err := netip.ParseAddrPort(seed); err == nil {
			list = append(list, netip.AddrPortFrom(addr.Addr().Unmap(), addr.Port()))
			continue
		}
		addrs, err := lookUp(ctx, seed)
		if err != nil && ctx.Err() == nil {
			p.notes.warn("seed lookup failed", "pool", p.kind.String(), "seed", seed, "error", err.Error())
		}
		list = append(list, addrs...)
	}
	return list
}

func lookUp(ctx context.Context, seed string) ([]netip.AddrPort, error) {
	host, service, err := net.SplitHostPort(seed)
	if err != nil {
		return nil, err
	}
	port, err := strconv.ParseUint(service, 10, 16)
	if err != nil {
		return nil, err
	}
	addrs, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil, err
	}
	var list []netip.AddrPort
	for _, addr := range addrs {
		list = append(list, netip.AddrPortFrom(addr.Unmap(), uint16(port)))
	}
	return list, nil
}
