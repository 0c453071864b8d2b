package lab

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Operator administers a lab's cluster through the CLI.
type Operator struct {
	program string
	dir     string // of the authority and of the nodes' certificates
	token   string // for the API
	names   bool   // by which nodes find one another
	standby bool   // Spec.StandbySites
}

// Cluster completes a spec that has a database, so that all its nodes run the given binary and form one cluster, set up through the CLI.
// flags are added to each node's command line.
func Cluster(spec Spec, program string, flags ...string) (Spec, *Operator) {
	o := &Operator{program: program, dir: filepath.Join(spec.Dir, "cluster"), names: spec.Names, standby: spec.StandbySites}
	spec.Prepare = o.prepare
	spec.Command = func(p Plan, n Node) Command {
		return Command{Path: program, Args: append(o.arguments(p, n), flags...)}
	}
	return spec, o
}

// arguments returns a node's arguments. Each site's nodes are its founders, and the first node is the seed of all.
func (o *Operator) arguments(p Plan, n Node) []string {
	var founders []string
	nodes := p.Nodes()
	for _, other := range nodes {
		if other.Site == n.Site {
			founders = append(founders, other.Name)
		}
	}
	store, first := p.Database, nodes[0].At(ClusterPort).String()
	if o.names {
		store, first = p.DatabaseByName(), fmt.Sprintf("%s:%d", nodes[0].Host(), ClusterPort)
	}
	args := []string{"run", "--data", n.Dir, "--store", store, "--sip", n.At(SIPPort).String(), "--http", n.At(HTTPPort).String(),
		"--rtp", fmt.Sprintf("%d-%d", FirstRTPPort, LastRTPPort), "--cluster-dir", filepath.Join(o.dir, n.Name),
		"--cluster", n.At(ClusterPort).String(), "--founders", strings.Join(founders, ","),
		"--max-media-load", "0"} // all nodes and callers share one machine, on which audio is late at times
	if n.Name != nodes[0].Name {
		args = append(args, "--join", first)
	}
	if p.Certificate != "" {
		args = append(args, "--sip-tls", fmt.Sprint(TLSPort), "--sip-tls-cert", p.Certificate, "--sip-tls-key", p.Key)
	}
	if n.ServiceAddress.IsValid() {
		args = append(args, "--service-address", n.ServiceAddress.String())
	}
	if next := p.after(n.Site); o.standby && next.Name != n.Site {
		var urls []string
		for other := next; other.Name != n.Site; other = p.after(other.Name) {
			urls = append(urls, "http://"+other.Nodes[0].At(HTTPPort).String())
		}
		args = append(args, "--standby-site", next.Name, "--standby-url", strings.Join(urls, ","))
	}
	return args
}

// after returns the next site with nodes, in a ring.
func (p Plan) after(site string) Site {
	ring := slices.DeleteFunc(slices.Clone(p.Sites), func(s Site) bool { return len(s.Nodes) == 0 })
	return ring[(slices.IndexFunc(ring, func(s Site) bool { return s.Name == site })+1)%len(ring)]
}

var secret = regexp.MustCompile(`cv_\w+`)

// prepare makes the tables, the authority, and the certificates of all nodes.
func (o *Operator) prepare(ctx context.Context, l *Lab) error {
	site := l.Sites[0].Name // any will do: it reaches the database
	out, err := l.Run(ctx, site, Command{Path: o.program, Args: []string{"init", "--store", l.Database}})
	if err != nil {
		return err
	}
	o.token = secret.FindString(out)
	if o.token == "" {
		return fmt.Errorf("conclave init printed no token: %s", out)
	}
	authority := filepath.Join(o.dir, "authority")
	commands := [][]string{{"cluster", "init", "--dir", authority, "--name", "lab"}}
	for _, n := range l.Nodes() {
		commands = append(commands, []string{"cluster", "add", "--dir", authority, "--out", filepath.Join(o.dir, n.Name), n.Site, n.Name})
	}
	for _, args := range commands {
		if _, err := l.Run(ctx, site, Command{Path: o.program, Args: args}); err != nil {
			return err
		}
	}
	return nil
}

// Token returns the operator's API token, valid at any node.
func (o *Operator) Token() string { return o.token }

// Do runs a CLI command, such as "rooms", "list", through a node's API from the callers' namespace of its site, and returns the output.
func (o *Operator) Do(ctx context.Context, l *Lab, node string, args ...string) (string, error) {
	return o.Feed(ctx, l, node, "", args...)
}

// Feed is Do with a standard input.
func (o *Operator) Feed(ctx context.Context, l *Lab, node, input string, args ...string) (string, error) {
	p, err := l.Node(node)
	if err != nil {
		return "", err
	}
	env := []string{"CONCLAVE_API=" + p.URL(), "CONCLAVE_TOKEN=" + o.token}
	return l.Run(ctx, p.Site, Command{Path: o.program, Args: args, Input: input, Env: env})
}

// Open creates, through a ready node, an account, an access number, and a rule that trusts all callers of the lab.
func (o *Operator) Open(ctx context.Context, l *Lab, node, number string) error {
	for _, args := range [][]string{
		{"customers", "add", "Lab"},
		{"tariffs", "add", "Lab", "--currency", "EUR"},
		{"tariffs", "set-rate", "Lab", "0.05", "--first", "60", "--next", "1"},
		{"accounts", "add", "lab", "--customer", "Lab", "--tariff", "Lab", "--balance", "10000.00"},
		{"numbers", "add", number},
		{"rules", "add", "trust", "--position", "10", "--source", "10.0.0.0/8"},
	} {
		if err := o.make(ctx, l, node, args...); err != nil {
			return err
		}
	}
	return nil
}

func (o *Operator) make(ctx context.Context, l *Lab, node string, args ...string) error {
	return Retry(ctx, func() error {
		_, err := o.Do(ctx, l, node, args...)
		return err
	})
}

// AddRoom creates a room with a home site, after Open. It has no entry and exit sounds, which would disturb tone detection. flags are
// those of "conclave rooms add".
func (o *Operator) AddRoom(ctx context.Context, l *Lab, node, home, code string, flags ...string) error {
	return o.make(ctx, l, node, append([]string{"rooms", "add", "Room " + code, "--account", "lab", "--guest-code", code, "--home-site", home,
		"--entry-sound", "none", "--exit-sound", "none", "--announce-count=false"}, flags...)...)
}
