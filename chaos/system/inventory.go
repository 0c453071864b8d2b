package system

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/chaos/document"
)

// Inventory describes a running cluster, and how to reach its hosts.
type Inventory struct {
	Store string // the URL of the database, as this machine reaches it
	Token string // an operator's, for the API
	// Observer is the network namespace from which this machine reaches the database and the
	// nodes; empty: its own.
	Observer string
	Database netip.Addr // the database's address for the nodes, to which cuts apply
	Sites    []InventorySite
	// Rooms are there if this is another conference server, which has no Store.
	Rooms []Room
	// Commands are shell commands run at a host, with the node's name in $NODE. The defaults use the systemd unit "conclave".
	Commands map[string]string
}

// InventorySite is a site of an inventory.
type InventorySite struct {
	Name      string
	Callers   netip.Addr     // an address of this machine that callers of the site have
	Namespace string         // in which they live; empty: this machine's own
	Networks  []netip.Prefix // whose packets are the site's; those of its nodes always are
	Nodes     []InventoryNode
}

// InventoryNode is a node of an inventory.
type InventoryNode struct {
	Name  string
	Reach []string // the command prefix for a shell at its host, such as ssh root@host
	SIP   netip.AddrPort
	API   string // its URL
}

// The commands of an inventory.
const (
	killCommand   = "kill"
	stopCommand   = "stop"
	startCommand  = "start"
	freezeCommand = "freeze"
	thawCommand   = "thaw"
	wipeCommand   = "wipe"
	logCommand    = "log"
)

// systemd has a node run as the unit conclave, with its data where the package puts it.
func systemd() map[string]string {
	return map[string]string{
		killCommand:   "systemctl kill --signal=KILL conclave; systemctl stop conclave",
		stopCommand:   "systemctl stop conclave",
		startCommand:  "systemctl start conclave",
		freezeCommand: "systemctl kill --signal=STOP conclave",
		thawCommand:   "systemctl kill --signal=CONT conclave",
		wipeCommand:   "find /var/lib/conclave -mindepth 1 -delete",
		logCommand:    "journalctl --unit conclave --output cat --since \"@$SINCE\"",
	}
}

// LoadInventory reads an inventory's file.
func LoadInventory(path string) (Inventory, error) { return document.Load(path, ParseInventory) }

// ParseInventory reads an inventory. path appears in errors.
func ParseInventory(path string, text []byte) (Inventory, error) {
	i := Inventory{Commands: systemd()}
	err := document.Read(path, text, "the URL of its database, or rooms, and its sites", func(r *document.Reader, n *yaml.Node) {
		commands := map[string]func(*yaml.Node){}
		for name := range i.Commands {
			commands[name] = func(n *yaml.Node) {
				var command string
				document.Scalar(r, &command, document.Text)(n)
				i.Commands[name] = command
			}
		}
		r.Keys(n, "store: postgresql://...", map[string]func(*yaml.Node){
			"store":    document.Scalar(r, &i.Store, address),
			"token":    document.Scalar(r, &i.Token, document.Text),
			"observer": document.Scalar(r, &i.Observer, document.Text),
			"database": document.Scalar(r, &i.Database, netip.ParseAddr),
			"sites":    func(n *yaml.Node) { i.readSites(r, n) },
			"rooms":    func(n *yaml.Node) { i.readRooms(r, n) },
			"commands": func(n *yaml.Node) { r.Keys(n, "start: systemctl start conclave", commands) },
		})
		if !r.Failed() {
			r.Fail(n, i.complete())
		}
	})
	return i, err
}

func (i *Inventory) readRooms(r *document.Reader, n *yaml.Node) {
	r.List(n, func(item *yaml.Node) {
		var room Room
		r.Keys(item, `number: "600"`, map[string]func(*yaml.Node){
			"number": document.Scalar(r, &room.Number, document.Text),
			"code":   document.Scalar(r, &room.Code, document.Text),
			"node":   document.Scalar(r, &room.Node, document.Text),
		})
		i.Rooms = append(i.Rooms, room)
	})
}

func (i *Inventory) readSites(r *document.Reader, n *yaml.Node) {
	r.Pairs(n, "munich: with callers and nodes in the lines below", func(key, value *yaml.Node) {
		site := InventorySite{Name: key.Value}
		r.Keys(value, "callers: 192.0.2.7", map[string]func(*yaml.Node){
			"callers":   document.Scalar(r, &site.Callers, netip.ParseAddr),
			"namespace": document.Scalar(r, &site.Namespace, document.Text),
			"networks": func(n *yaml.Node) {
				r.List(n, func(item *yaml.Node) {
					var network netip.Prefix
					document.Scalar(r, &network, netip.ParsePrefix)(item)
					site.Networks = append(site.Networks, network)
				})
			},
			"nodes": func(n *yaml.Node) {
				r.Pairs(n, "m1: with reach, sip and api in the lines below", func(key, value *yaml.Node) {
					node := InventoryNode{Name: key.Value}
					r.Keys(value, "reach: ssh root@192.0.2.1", map[string]func(*yaml.Node){
						"reach": document.Scalar(r, &node.Reach, func(s string) ([]string, error) { return strings.Fields(s), nil }),
						"sip":   document.Scalar(r, &node.SIP, netip.ParseAddrPort),
						"api":   document.Scalar(r, &node.API, address),
					})
					if !node.SIP.IsValid() {
						r.Fail(key, noAddress(node))
					}
					site.Nodes = append(site.Nodes, node)
				})
			},
		})
		if len(site.Nodes) == 0 || !site.Callers.IsValid() {
			r.Fail(key, fmt.Errorf("site %s: name its nodes, and an address of this machine from which its callers call, as in: callers: 192.0.2.7", site.Name))
		}
		i.Sites = append(i.Sites, site)
	})
}

func address(s string) (string, error) {
	u, err := url.Parse(s)
	if err != nil || u.Scheme == "" || u.Host == "" {
		return "", errors.New("write a URL, such as http://192.0.2.1:8080") // not the text: there may be a password in it
	}
	return s, nil
}

func noAddress(n InventoryNode) error {
	return fmt.Errorf("node %s: say where it takes calls and where its API is, as in: sip: 192.0.2.1:5060 and api: http://192.0.2.1:8080", n.Name)
}

func (i *Inventory) complete() error {
	switch {
	case len(i.Sites) == 0 || i.Store == "" && len(i.Rooms) == 0:
		return errors.New("it has no database or no sites: write store: postgresql://... and sites: with a name, callers and nodes; another conference server has rooms: in the place of store: here")
	case i.Store != "" && len(i.Rooms) > 0:
		return errors.New("it has both a database and rooms: leave out rooms, since a run makes its own, or store, if this is another conference server")
	}
	for _, s := range i.Sites {
		for _, n := range s.Nodes {
			if n.API == "" && i.Store != "" {
				return noAddress(n)
			}
		}
	}
	for _, r := range i.Rooms {
		if _, _, err := i.node(r.Node); err != nil || r.Number == "" {
			return fmt.Errorf("room %q: name its number and the node that mixes it, as in: {number: \"600\", node: m1}", r.Number)
		}
	}
	return nil
}

// node finds a node, and its site.
func (i *Inventory) node(name string) (InventorySite, InventoryNode, error) {
	for _, s := range i.Sites {
		if at := slices.IndexFunc(s.Nodes, func(n InventoryNode) bool { return n.Name == name }); at >= 0 {
			return s, s.Nodes[at], nil
		}
	}
	return InventorySite{}, InventoryNode{}, fmt.Errorf("there is no node %q in the inventory", name)
}
