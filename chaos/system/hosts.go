package system

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// Hosts is a cluster described by an inventory.
type Hosts struct {
	inventory Inventory
	observer  *netns.Namespace
	callers   map[string]*netns.Namespace // by site; nil: this machine's own
	store     *sql.DB                     // nil: another conference server
	web       *http.Client

	mu      sync.Mutex
	cuts    map[wan.Link]wan.State
	touched bool // there have been some
}

// OpenHosts makes ready to break the cluster of an inventory. Close mends what is cut.
func OpenHosts(i Inventory) (*Hosts, error) {
	h := &Hosts{inventory: i, callers: map[string]*netns.Namespace{}, cuts: map[wan.Link]wan.State{}}
	var err error
	if h.observer, err = namespace(i.Observer); err != nil {
		return nil, err
	}
	for _, s := range i.Sites {
		if h.callers[s.Name], err = namespace(s.Namespace); err != nil {
			return nil, err
		}
	}
	if i.Store == "" {
		return h, nil
	}
	config, err := pgx.ParseConfig(i.Store)
	if err != nil {
		return nil, errors.New("the inventory's store is not the URL of a PostgreSQL or CockroachDB database")
	}
	config.DialFunc = h.observer.DialContext
	h.store = stdlib.OpenDB(*config)
	h.store.SetMaxIdleConns(storeConnections)
	h.web = &http.Client{Transport: &http.Transport{DialContext: h.observer.DialContext, DisableKeepAlives: true}, Timeout: 10 * time.Second}
	return h, nil
}

func namespace(name string) (*netns.Namespace, error) {
	if name == "" {
		return nil, nil
	}
	return netns.Find(name)
}

// Close takes all cuts back. Nodes that a fault has stopped are started by its end.
func (h *Hosts) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	h.mu.Lock()
	defer h.mu.Unlock()
	clear(h.cuts)
	var errs []error
	if h.touched {
		for _, s := range h.inventory.Sites {
			errs = append(errs, h.apply(ctx, s))
		}
	}
	if h.store != nil {
		errs = append(errs, h.store.Close())
	}
	return errors.Join(errs...)
}

// Sites are those of the inventory.
func (h *Hosts) Sites() (sites []Site) {
	for _, s := range h.inventory.Sites {
		site := Site{Name: s.Name}
		for _, n := range s.Nodes {
			site.Nodes = append(site.Nodes, Node{Name: n.Name, SIP: n.SIP})
		}
		sites = append(sites, site)
	}
	return sites
}

// Link cuts or heals a link by the firewalls of the nodes at its ends.
func (h *Hosts) Link(ctx context.Context, s wan.State) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	before, had := h.cuts[s.Link]
	isCut := s.Cut || len(s.CutOnly) > 0 || s.Impairment != (wan.Impairment{}) || len(s.Classes) > 0
	if !had && !isCut {
		return nil
	}
	h.touched = true
	delete(h.cuts, s.Link)
	if isCut {
		h.cuts[s.Link] = s
	}
	for _, site := range h.inventory.Sites {
		if site.Name != s.To && (site.Name != s.From || s.To != scenario.Database) {
			continue
		}
		if err := h.apply(ctx, site); err != nil {
			delete(h.cuts, s.Link)
			if had {
				h.cuts[s.Link] = before
			}
			return err
		}
	}
	return nil
}

// apply has the firewalls of a site's nodes be as the cuts say. The lock is held.
func (h *Hosts) apply(ctx context.Context, site InventorySite) error {
	var cuts []wan.State
	for _, s := range h.cuts {
		cuts = append(cuts, s)
	}
	rules, err := h.inventory.firewall(site.Name, cuts)
	if err != nil {
		return err
	}
	for _, n := range site.Nodes {
		if _, err := h.shell(ctx, n, "nft -f - <<'END'\n"+rules+"END\n"); err != nil {
			return err
		}
	}
	return nil
}

// shell runs a script at a node's host. It is given to the shell's input, so that no shell on
// the way reads it too.
func (h *Hosts) shell(ctx context.Context, n InventoryNode, script string) (string, error) {
	cmd := exec.CommandContext(ctx, "sh")
	if len(n.Reach) > 0 {
		cmd = exec.CommandContext(ctx, n.Reach[0], append(n.Reach[1:len(n.Reach):len(n.Reach)], "sh")...)
	}
	cmd.Stdin = strings.NewReader("NODE=" + n.Name + "\nexport NODE\n" + script + "\n")
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("run a command at the host of %s: %w: %s", n.Name, err, strings.TrimSpace(errs.String()))
	}
	return out.String(), nil
}

// command runs one of the inventory's commands for a node.
func (h *Hosts) command(ctx context.Context, node, command string) error {
	_, n, err := h.inventory.node(node)
	if err == nil {
		_, err = h.shell(ctx, n, h.inventory.Commands[command])
	}
	return err
}

// Kill runs the inventory's command for it.
func (h *Hosts) Kill(ctx context.Context, node string) error {
	return h.command(ctx, node, killCommand)
}

// Stop runs the inventory's command for it.
func (h *Hosts) Stop(ctx context.Context, node string) error {
	return h.command(ctx, node, stopCommand)
}

// Start runs the inventory's command for it, and before that the one that removes the data.
func (h *Hosts) Start(ctx context.Context, node string, newDisk bool) error {
	if newDisk {
		if err := h.command(ctx, node, wipeCommand); err != nil {
			return err
		}
	}
	return h.command(ctx, node, startCommand)
}

// Freeze runs the inventory's command for it.
func (h *Hosts) Freeze(ctx context.Context, node string, on bool) error {
	if on {
		return h.command(ctx, node, freezeCommand)
	}
	return h.command(ctx, node, thawCommand)
}

// Harm is for what only a lab can do.
func (h *Hosts) Harm(_ context.Context, f scenario.Fault) (Mend, error) {
	return nothing, fmt.Errorf("break %s: hosts of an inventory have no such fault: run the scenario in a lab", f)
}

// StrayWrites finds none: no primary of an inventory is superseded.
func (*Hosts) StrayWrites(context.Context) ([]string, error) { return nil, nil }

// Get asks from the observer's place.
func (h *Hosts) Get(ctx context.Context, node, path string) ([]byte, error) {
	_, n, err := h.inventory.node(node)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(n.API, "/")+path, nil)
	if err != nil {
		return nil, fmt.Errorf("read %s of %s: %w", path, node, err)
	}
	res, err := h.web.Do(r)
	if err != nil {
		return nil, fmt.Errorf("read %s of %s: %w", path, node, err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err == nil && res.StatusCode != http.StatusOK {
		err = errors.New(res.Status)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s of %s: %w", path, node, err)
	}
	return body, nil
}

// API connects from the observer's place.
func (h *Hosts) API(node string) admin.Client {
	if h.store == nil {
		return admin.Unavailable(errors.New("another conference server has no such request: choose a scenario without it"))
	}
	_, n, err := h.inventory.node(node)
	if err != nil {
		return admin.Unavailable(err)
	}
	return admin.New(n.API, cmp.Or(h.inventory.Token, os.Getenv("CONCLAVE_TOKEN")), h.observer.DialContext)
}

// Phone is at the address of a site's callers.
func (h *Hosts) Phone(_ context.Context, site string, kind endpoint.Kind) (caller.Options, error) {
	if !kind.Open() || !h.Callers(site).IsValid() {
		return caller.Options{}, fmt.Errorf("%s endpoints at %s need a lab: run without --inventory", kind, site)
	}
	return caller.Options{Listen: h.callers[site].ListenUDP, Address: h.Callers(site).Addr()}, nil
}

// Callers is the address of a site's callers.
func (h *Hosts) Callers(site string) netip.Prefix {
	for _, s := range h.inventory.Sites {
		if s.Name == site {
			return netip.PrefixFrom(s.Callers, s.Callers.BitLen())
		}
	}
	return netip.Prefix{}
}

// Rooms are those of the inventory.
func (h *Hosts) Rooms() []Room { return h.inventory.Rooms }

// Store is the inventory's.
func (h *Hosts) Store() *sql.DB { return h.store }

// Logs runs the inventory's command for it, with the time in $SINCE, in seconds since 1970.
func (h *Hosts) Logs(ctx context.Context, since time.Time) (all []history.LogLine, err error) {
	said := false
	for _, s := range h.inventory.Sites {
		for _, n := range s.Nodes {
			text, err := h.shell(ctx, n, fmt.Sprintf("SINCE=%d\n%s", since.Unix(), h.inventory.Commands[logCommand]))
			if err != nil {
				return nil, err
			}
			lines, err := readLog(n.Name, n.Name, strings.NewReader(text), since)
			if err != nil {
				return nil, err
			}
			all = append(all, lines...)
			said = said || text != ""
		}
	}
	if !said {
		return nil, fmt.Errorf("no node has a log, so nobody knows whether one has died: the command %s of the inventory is to print it", logCommand)
	}
	return all, nil
}
