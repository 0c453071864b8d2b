package load

import (
	"context"
	"errors"
	"net/netip"
	"time"
)

// Mixer is another mixer than Conclave, at the address of Options.Local, which callers join without SIP.
type Mixer interface {
	// Join returns the port that the caller is to send to.
	Join(ctx context.Context, room int, caller netip.AddrPort) (uint16, error)
}

// RunOther is Run for another mixer. Its callers never leave, and what they hear is not judged.
func RunOther(ctx context.Context, o Options, m Mixer) (w Window, err error) {
	o.SIP, o.Codes, o.Listen = netip.AddrPortFrom(o.Local, 0), make([]string, o.Callers), 0
	if o, err = o.check(); err != nil {
		return w, err
	}
	seats, err := makeSeats(ctx, o)
	if err != nil {
		return w, err
	}
	a, err := openAudio(o)
	if err != nil {
		return w, err
	}
	defer func(stop func() error) { err = errors.Join(err, stop()) }(a.start(ctx))
	for _, s := range seats {
		port, err := m.Join(ctx, s.room, netip.AddrPortFrom(addressOf(s.n), uint16(a.port())))
		if err != nil {
			return w, err
		}
		a.add(s, path{addressOf(s.n), port}, nil, time.Now())
	}
	if err := Sleep(ctx, o.Settle); err != nil {
		return w, err
	}
	return a.measure(ctx)
}
