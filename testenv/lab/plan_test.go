package lab

import (
	"fmt"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/endpoint"
)

func TestPlan(t *testing.T) {
	sites := []SiteSpec{{"alpha", 2}, {"beta", 1}}
	p, err := newPlan(sites, "/lab", "db")
	if err != nil {
		t.Fatal(err)
	}
	if len(p.Sites) != 3 || p.Sites[2].Name != "db" || len(p.Sites[2].Nodes) != 0 || fmt.Sprint(p.Servers) != "[{db 10.3.0.200}]" {
		t.Errorf("a database at a site of its own: %+v, %v", p.Sites, p.Servers)
	}
	n := p.Nodes()[2]
	if n.Name != "beta-1" || n.Site != "beta" || n.At(SIPPort).String() != "10.2.0.1:5060" || n.Dir != "/lab/beta-1" {
		t.Errorf("node %+v", n)
	}
	if _, err := newPlan(sites, "/lab", "db", "db"); err == nil {
		t.Error("a replica at the site of its primary is taken")
	}
	p, err = newPlan(sites, "/lab", "beta", "alpha")
	if err != nil || len(p.Sites) != 2 || fmt.Sprint(p.Servers) != "[{beta 10.2.0.200} {alpha 10.1.0.200}]" {
		t.Errorf("a database and its replica at sites of nodes: %d sites, %v, %v", len(p.Sites), p.Servers, err)
	}
	if _, err := p.Site("gamma"); err == nil || !strings.Contains(err.Error(), "alpha beta") {
		t.Errorf("error %v", err)
	}
}

func TestServiceAddressesAndThePublicLocation(t *testing.T) {
	p, err := newPlan([]SiteSpec{{"a", 1}, {"b", 2}}, "/lab", "db")
	if err != nil || p.addPublic() != nil || p.addPublic() == nil {
		t.Fatalf("the public location must be added once: %v", err)
	}
	p.addServiceAddresses()
	if got := fmt.Sprint(p.Servers, p.Sites[3].Name, p.Sites[3].Callers); got != "[{db 10.3.0.200}]public10.4.0.201" {
		t.Errorf("the database and the public location: %s", got)
	}
	n := p.Nodes()[2]
	targets := map[endpoint.Kind]string{endpoint.NAT: "10.2.1.2:5060", endpoint.TCP: "10.2.0.2:5060", endpoint.TLS: "10.2.0.2:5061"}
	for kind, want := range targets {
		if found, _ := p.NodeAt(n.SIP(kind).Addr()); n.SIP(kind).String() != want || found != n {
			t.Errorf("%s dials %v, which is at %q; want %s", kind, n.SIP(kind), found.Name, want)
		}
	}
	spec, _ := Cluster(Spec{}, "conclave")
	if line := strings.Join(spec.Command(p, n).Args, " "); !strings.Contains(line, "--service-address 10.2.1.2") {
		t.Errorf("the node runs with %s", line)
	}
}

func TestPlansThatCannotBe(t *testing.T) {
	for _, bad := range [][]SiteSpec{nil, {{"a", 1}, {"a", 1}}, {{"", 1}}, {{"a-b", 1}}, {{"thirteenchars", 1}}, {{"a", -1}}, {{"a", 200}}, make([]SiteSpec, 201)} {
		if _, err := newPlan(bad, "/lab", ""); err == nil {
			t.Errorf("%v is taken", bad)
		}
	}
}
