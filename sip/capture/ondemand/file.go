package ondemand

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sip/capture/pcapng"
)

const pageTimeout = 15 * time.Second

// File is a capture with the messages of all its parts, in the order of their times.
type File struct {
	Capture
	messages []message
}

// Collect fetches what a capture has so far.
func (c *Coordinator) Collect(ctx context.Context, id ID) (File, error) {
	capture, err := c.Get(ctx, id)
	if err != nil {
		return File{}, err
	}
	type result struct {
		messages []message
		err      error
	}
	read := func(ctx context.Context, n node) (r result) {
		r.messages, r.err = readAll(ctx, n, id)
		return r
	}
	var parts [][]message
	for _, r := range fanout.InOrder(ctx, capture.holders, read) {
		if r.err != nil {
			return File{}, r.err
		}
		parts = append(parts, r.messages)
	}
	return File{capture, merge(parts)}, nil
}

func readAll(ctx context.Context, n node, id ID) (all []message, _ error) {
	for at := (cursor{Capture: id}); ; {
		within, cancel := context.WithTimeout(ctx, pageTimeout)
		p, err := n.read(within, at)
		cancel()
		if err != nil {
			return nil, fmt.Errorf("%w (%s: %v)", ErrTransfer, n.place().Node, err)
		}
		for _, m := range p.Messages {
			m.node, at.After = n.place(), m.Seq
			all = append(all, m)
		}
		if !p.More {
			return all, nil
		}
	}
}

// merge keeps a message that two nodes have seen once, but keeps retransmissions. Both directions between two nodes come from the same
// part, so that a difference between their clocks cannot put a response before its request.
func merge(parts [][]message) (all []message) {
	type identity struct {
		from, to netip.AddrPort
		text     [sha256.Size]byte
	}
	kept := map[identity]int{}
	for _, messages := range parts {
		seen := map[identity]int{}
		for _, m := range messages {
			id := identity{m.From, m.To, sha256.Sum256(m.Text)}
			if seen[id]++; seen[id] > kept[id] {
				kept[id]++
				all = append(all, m)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b message) int { return a.At.Compare(b.At) })
	return all
}

// Write writes the file as pcapng. Each message is a UDP datagram, whatever its transport was: as TCP, analyzers would take ports 5061
// and 443 for TLS. The packet's comment has the real transport.
func (f File) Write(w io.Writer) error {
	notes := append([]string{"Conclave SIP capture " + string(f.ID), "secrets are masked, and all transports appear as UDP"}, f.Warnings()...)
	if _, err := w.Write(pcapng.Header(strings.Join(notes, "; "))); err != nil {
		return err
	}
	for _, m := range f.messages {
		comment := fmt.Sprintf("%s at node %s, site %s", m.Network, m.node.Node, m.node.Site)
		if len(m.Text) > pcapng.MaxPayload {
			comment += fmt.Sprintf("; truncated from %d bytes", len(m.Text))
		}
		if _, err := w.Write(pcapng.Datagram(m.At, m.From, m.To, m.Text, comment)); err != nil {
			return err
		}
	}
	return nil
}
