package system

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// table is the nftables table for cuts. Deleting it at a host heals them all.
const table = "inet conclave_chaos"

// firewall returns the nft(8) script that applies cuts at a site's node. It drops packets from other sites and, because nothing is
// installed at the database, packets to it. SSH passes, so that cuts can be healed.
func (i *Inventory) firewall(site string, cuts []wan.State) (string, error) {
	var in, out strings.Builder
	for _, s := range cuts {
		if s.Impairment != (wan.Impairment{}) || len(s.Classes) > 0 {
			return "", errors.New("links between hosts of an inventory can be cut, and not impaired: run the scenario in a lab")
		}
		switch {
		case s.To == site:
			drop(&in, "saddr", i.networks(s.From), s)
		case s.From == site && s.To == scenario.Database:
			drop(&out, "daddr", i.networks(s.To), s)
		}
	}
	script := fmt.Sprintf("table %s\ndelete table %s\n", table, table) // the first line creates a missing table, so that the deletion succeeds
	if in.Len()+out.Len() == 0 {
		return script, nil
	}
	const ssh = "\t\ttcp dport 22 accept\n\t\ttcp sport 22 accept\n"
	return fmt.Sprintf("%stable %s {\n\tchain in {\n\t\ttype filter hook input priority -300;\n%s%s\t}\n\tchain out {\n\t\ttype filter hook output priority -300;\n%s%s\t}\n}\n",
		script, table, ssh, &in, ssh, &out), nil
}

// networks returns a place's networks.
func (i *Inventory) networks(place string) (all []string) {
	if place == scenario.Database {
		return []string{i.Database.String()}
	}
	for _, s := range i.Sites {
		if s.Name != place {
			continue
		}
		for _, n := range s.Networks {
			all = append(all, n.String())
		}
		for _, n := range s.Nodes {
			if !slices.ContainsFunc(s.Networks, func(p netip.Prefix) bool { return p.Contains(n.SIP.Addr()) }) {
				all = append(all, n.SIP.Addr().String())
			}
		}
	}
	return all
}

// drop adds the rules for one direction.
func drop(to *strings.Builder, end string, networks []string, s wan.State) {
	match := fmt.Sprintf("\t\tip %s { %s }", end, strings.Join(networks, ", "))
	if s.Cut {
		fmt.Fprintf(to, "%s drop\n", match)
		return
	}
	for _, c := range lab.Classes() {
		if !slices.Contains(s.CutOnly, c.Name) {
			continue
		}
		protocol := map[wan.Protocol]string{0: "{ tcp, udp }", wan.TCP: "tcp", wan.UDP: "udp", wan.ICMP: "icmp"}[c.Protocol]
		if len(c.Ports) == 0 {
			fmt.Fprintf(to, "%s meta l4proto %s drop\n", match, protocol)
		}
		for _, p := range c.Ports {
			for _, port := range []string{"dport", "sport"} {
				fmt.Fprintf(to, "%s meta l4proto %s th %s %d-%d drop\n", match, protocol, port, p.First, p.Last)
			}
		}
	}
}
