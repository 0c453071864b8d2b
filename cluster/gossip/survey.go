package gossip

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"slices"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/tcp"
)

// Survey reads the members of a cluster without joining it: the other nodes learn nothing of this one, and no file is written.
type Survey struct {
	Cluster string
	Keys    [][]byte
	Dialer  tcp.Dialer
}

// KnownAddresses returns the wide-pool addresses that a node would try to join: its seeds, and those in its seed file.
func KnownAddresses(seeds []string, seedFile string) []string {
	b := newAddressBook(seedFile)
	_ = b.load() // Start reports a damaged file
	addresses := slices.Clone(seeds)
	for _, a := range b.addresses(wide) {
		addresses = append(addresses, a.String())
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

// Ask returns the members that the node at a wide-pool address believes to be alive, itself included. address is HOST:PORT.
func (s Survey) Ask(ctx context.Context, address string) ([]Member, error) {
	keys, err := newKeys(s.Keys)
	if err != nil {
		return nil, err
	}
	o := &observer{ctx: ctx, dialer: s.Dialer, address: address}
	c := memberlist.DefaultWANConfig()
	c.Name, c.Label, c.Keyring = "survey", s.Cluster+"/"+wide.String(), keys.ring
	c.ProbeInterval, c.PushPullInterval, c.GossipInterval = 0, 0, 0
	c.Transport, c.Alive, c.Merge, c.Logger = o, o, o, log.New(io.Discard, "", 0)
	list, err := memberlist.Create(c)
	if err != nil {
		return nil, fmt.Errorf("preparing a survey: %w", err)
	}
	defer list.Shutdown()
	// The observer dials the real address, because memberlist would resolve a host name without the context.
	if _, err := list.Join([]string{"127.0.0.1:1"}); err != nil {
		return nil, fmt.Errorf("asking %s for its members: %w", address, err)
	}
	return o.members, nil
}

// AskAll asks the addresses in parallel, and returns all that they report. One answer describes the whole cluster, so after the
// first the others have only the grace period.
func (s Survey) AskAll(ctx context.Context, addresses []string, grace time.Duration) (members []Member) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var deadline *time.Timer
	for answer, err := range fanout.ByArrival(ctx, addresses, s.Ask) {
		members = append(members, answer...)
		if err == nil && deadline == nil {
			deadline = time.AfterFunc(grace, cancel)
		}
	}
	if deadline != nil {
		deadline.Stop()
	}
	return members
}

// observer is the transport and the delegates of a memberlist that has no members, and only makes one exchange of state.
type observer struct {
	ctx     context.Context
	dialer  tcp.Dialer
	address string
	members []Member
}

// NotifyAlive refuses every node, also the observer's own, which is therefore not announced.
func (o *observer) NotifyAlive(*memberlist.Node) error {
	return errors.New("a survey admits no members")
}

func (o *observer) NotifyMerge(nodes []*memberlist.Node) error {
	for _, n := range nodes {
		if m, err := decode(n.Meta); err == nil && (n.State == memberlist.StateAlive || n.State == memberlist.StateSuspect) {
			m.Alive = true
			o.members = append(o.members, m.Member)
		}
	}
	return nil
}

func (o *observer) DialTimeout(string, time.Duration) (net.Conn, error) {
	conn, err := o.dialer.DialContext(o.ctx, "tcp", o.address)
	if err != nil {
		return nil, err
	}
	return &connection{conn, context.AfterFunc(o.ctx, func() { conn.Close() })}, nil
}

func (o *observer) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return net.IPv4(127, 0, 0, 1), 0, nil
}
func (o *observer) WriteTo([]byte, string) (time.Time, error) {
	return time.Time{}, errors.ErrUnsupported
}
func (o *observer) PacketCh() <-chan *memberlist.Packet { return nil }
func (o *observer) StreamCh() <-chan net.Conn           { return nil }
func (o *observer) Shutdown() error                     { return nil }
