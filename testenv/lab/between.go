package lab

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	postgres "github.com/conclave-voice/conclave/testenv/postgres/server"
)

// unusedMAC belongs to no host, so a bridge floods its packets and no host accepts them.
const unusedMAC = "02:00:00:00:00:00"

// CutNodes drops all packets from one node to another of its site. Callers still reach both, and the reverse direction works. Between
// sites, use [Lab.WAN].
func (l *Lab) CutNodes(ctx context.Context, from, to string) error {
	return l.between(ctx, from, to, "neighbour replace %v lladdr "+unusedMAC+" nud permanent dev eth0")
}

// HealNodes undoes CutNodes.
func (l *Lab) HealNodes(ctx context.Context, from, to string) error {
	return l.between(ctx, from, to, "neighbour delete %v dev eth0")
}

func (l *Lab) between(ctx context.Context, from, to, command string) error {
	a, err := l.Node(from)
	if err != nil {
		return err
	}
	b, err := l.Node(to)
	if err != nil {
		return err
	}
	if a.Site != b.Site || a == b {
		return fmt.Errorf("cut %s from %s: they must be two nodes of one site; a link between sites is cut by the WAN", from, to)
	}
	return l.network.hosts[from].IP(ctx, fmt.Sprintf(command, b.Address))
}

// BreakDatabase injects a database fault until mend is called, for a site, a node, or all if from is empty. For a silent cut, use the
// WAN's class "database".
func (l *Lab) BreakDatabase(from string, f postgres.Fault) (mend func(), err error) {
	if l.database == nil {
		return nil, errors.New("break the database: the lab has none")
	}
	if site, err := l.Site(from); err == nil {
		f.From = site.Network
	} else if node := l.nodes[from]; node != nil {
		f.From = netip.PrefixFrom(node.Address, node.Address.BitLen())
	} else if from != "" {
		return nil, fmt.Errorf("break the database for %q: there is no such site or node", from)
	}
	return l.database.breakAll(f)
}
