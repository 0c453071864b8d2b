package scenario

import "slices"

// Kind is a kind of fault.
type Kind string

// The fault menu.
const (
	Cut        Kind = "cut"
	Flap       Kind = "flap"
	Impair     Kind = "impair"
	Forget     Kind = "forget"
	Kill       Kind = "kill"
	Stop       Kind = "stop"
	Freeze     Kind = "freeze"
	Drain      Kind = "drain"
	Upgrade    Kind = "upgrade"
	RotateKeys Kind = "rotate-keys"
	Part       Kind = "part"
	Starve     Kind = "starve"
	Clock      Kind = "clock"
	Disk       Kind = "disk"
	PowerCut   Kind = "power-cut"
	Names      Kind = "names"
	Expire     Kind = "expire"
	Trouble    Kind = "database"
	Lag        Kind = "lag"
	Promote    Kind = "promote"
	OldPrimary Kind = "old primary returns"
	Rejoin     Kind = "rejoin"
	Backup     Kind = "backup"
	Restore    Kind = "restore"
)

// Target is the kind of object that a fault affects.
type Target int

// The targets.
const (
	Links   Target = iota // between two places: sites, or the database
	Nodes                 // by name, site or role
	Whole                 // a site, or a node
	Cluster               // all of it; nothing is named
	Pair                  // two nodes of a site
	Some                  // the affected sites or nodes; none: all
)

// Entry is one kind of the menu.
type Entry struct {
	Kind  Kind
	Takes Target
	Lasts bool   // it is repaired after its duration; otherwise it ends by itself
	Write string // its syntax
	Says  string
	knows []option
	must  bool // it requires an option
}

// Menu returns the kinds of faults.
func Menu() []Entry { return slices.Clone(menu) }

var menu = []Entry{
	{Cut, Links, true, "cut a b | cut a to b | cut a | cut a db, only rtp",
		"a network partition between two sites, in one direction, or around one site", []option{only}, false},
	{Flap, Links, true, "flap a b, every 4s",
		"a link that is down for half of each period, and up for the other half", []option{every, only}, true},
	{Impair, Links, true, "impair a b, delay 80ms, loss 5%, only rtp",
		"packets are delayed, lost, duplicated, reordered, or rate-limited", []option{does, only}, true},
	{Forget, Links, false, "forget a b | forget a db",
		"a firewall between two sites loses its connection state: existing TCP connections are dead, and new ones pass", nil, false},
	{Kill, Nodes, true, "kill a-1 | kill focus of red | kill a, new disk",
		"nodes crash; they restart when the fault ends, without their data if the disk is new", []option{newDisk}, false},
	{Stop, Nodes, true, "stop a-1",
		"nodes stop gracefully, and restart when the fault ends", []option{newDisk}, false},
	{Freeze, Nodes, true, "freeze neighbour of red",
		"nodes freeze, and later resume as if no time had passed", nil, false},
	{Drain, Whole, true, "drain a | drain a-1",
		"the operator takes a site or a node out of service, and returns it to service", nil, false},
	{Upgrade, Nodes, false, "upgrade a b",
		"a rolling upgrade: nodes are drained, stopped and restarted, one at a time in each site", nil, false},
	{RotateKeys, Cluster, false, "rotate-keys",
		"the cluster's keys are rotated while the nodes run", nil, false},
	{Part, Pair, true, "part a-1 a-2 | part a-1 to a-2",
		"a partial partition: two nodes of a site lose each other, in one or both directions; callers and other nodes reach both", nil, false},
	{Starve, Nodes, true, "starve a-1, to 20%",
		"nodes get only a share of the CPU time, as on an overloaded machine", []option{share}, true},
	{Clock, Nodes, true, "clock a-1, ahead 30s | clock a-1, ahead -1m, drift 1%",
		"nodes' clocks are wrong; this needs a build with -tags faults", []option{ahead, drift}, true},
	{Disk, Nodes, true, "disk a-1, slow 200ms | disk a-1, full | disk a-1, read-only | disk a-1, failing",
		"nodes' disks are slow, full, read-only until they restart, or fail every write", []option{slow, full, readOnly, failing}, true},
	{PowerCut, Nodes, true, "power-cut a-1",
		"nodes lose power, and with it all unsynced writes; they restart when the fault ends", nil, false},
	{Names, Nodes, true, "names a-1, failing | names a b, silent",
		"nodes' DNS lookups of other nodes and of the database fail", []option{failing, silent}, true},
	{Expire, Nodes, true, "expire a-1",
		"nodes' certificates expire, and are renewed when the fault ends", nil, false},
	{Trouble, Some, true, "database, slow 300ms | database a, refuse | database a-1 b, conflict 20%, doubt 5%",
		"the database is slow, refuses queries, reports serialization conflicts, or commits without acknowledging it",
		[]option{slow, refuse, conflict, doubt}, true},
	{Lag, Cluster, true, "lag",
		"replication to the database's replica pauses, until the fault ends or the replica is promoted", nil, false},
	{Promote, Cluster, false, "promote | promote, after 5s",
		"the primary's machine dies, and the replica is promoted, at once or after a time", []option{after}, false},
	{OldPrimary, Cluster, false, "old primary returns",
		"the server that promote has killed starts again, and takes writes as if it were still the primary", nil, false},
	{Rejoin, Cluster, false, "rejoin",
		"the old primary loses its data and becomes the replica, so that it can be promoted in its turn", nil, false},
	{Backup, Cluster, false, "backup",
		"a backup of the database is taken", nil, false},
	{Restore, Cluster, false, "restore | restore, snapshot | restore, dump",
		"the database is restored from the latest backup: by point-in-time recovery, by a copy of its files, or by pg_restore",
		[]option{snapshot, dump}, false},
}

func (k Kind) entry() Entry {
	if i := slices.IndexFunc(menu, func(e Entry) bool { return e.Kind == k }); i >= 0 {
		return menu[i]
	}
	return Entry{}
}

func kinds() (names []string) {
	for _, e := range menu {
		names = append(names, string(e.Kind))
	}
	return names
}
