package lab

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/conclave-voice/conclave/testenv/netns"
	postgres "github.com/conclave-voice/conclave/testenv/postgres/server"
)

// Database is the lab's PostgreSQL: a primary, and perhaps a second server. Nodes reach each over the WAN, through a
// proxy that can inject faults. Replication does not cross the WAN: only [PauseReplication] holds it up.
type Database struct {
	servers []*databaseServer
	primary atomic.Pointer[databaseServer]
	status  atomic.Pointer[DatabaseStatus] // readable while an action runs

	mu     sync.Mutex // held during an action
	backup *backup    // the latest; nil: none was taken
}

// databaseServer is one machine of the database.
type databaseServer struct {
	DatabaseHost
	gateway    netip.Addr
	namespace  *netns.Namespace
	postgres   *postgres.Server // nil: the server is the user's
	dsn        string           // without the WAN and the proxy
	proxy      *postgres.Proxy
	role       Role
	down       bool
	paused     bool     // a replica that receives nothing
	superseded contents // of an old primary, before nodes could reach it as such
}

// Role is the part of a database server.
type Role string

// The roles.
const (
	Primary    Role = "primary"
	Replica    Role = "replica"
	OldPrimary Role = "old primary" // superseded by a promotion; it still takes writes
)

// DatabaseStatus is the state of the database's servers.
type DatabaseStatus struct {
	Servers []ServerStatus `json:"servers"`
	Backup  time.Time      `json:"backup,omitzero"` // when the latest was taken
}

// ServerStatus is the state of one database server.
type ServerStatus struct {
	DatabaseHost
	Role   Role `json:"role"`
	Down   bool `json:"down,omitempty"`
	Paused bool `json:"paused,omitempty"` // replication is
}

// start starts the servers of a plan, or uses the one at the URL store, and returns the nodes' URL. Call close even if it fails.
func (d *Database) start(p Plan, n *network, store string, model *postgres.Cockroach) (url string, err error) {
	var proxies []*postgres.Proxy
	for i, host := range p.Servers {
		site, err := p.Site(host.Site)
		if err != nil {
			return "", err
		}
		s := &databaseServer{DatabaseHost: host, gateway: site.Gateway, namespace: n.databases[host.Site], dsn: store, role: Primary}
		d.servers = append(d.servers, s)
		switch {
		case i > 0:
			err = s.startReplica(d.servers[0])
		case store == "":
			err = s.startPrimary(n)
		}
		if err == nil {
			err = s.listen()
		}
		if err != nil {
			return "", err
		}
		if model != nil {
			s.proxy.Model(*model)
		}
		proxies = append(proxies, s.proxy)
	}
	d.primary.Store(d.servers[0])
	d.publish()
	return postgres.Hosts(proxies[0], proxies[1:]...), nil
}

func (s *databaseServer) startPrimary(n *network) (err error) {
	if s.postgres, err = postgres.Local(n.set.Claim()); err == nil {
		s.dsn, err = postgres.Fresh(s.postgres.DSN(), "conclave_")
	}
	return err
}

func (s *databaseServer) startReplica(of *databaseServer) (err error) {
	if s.postgres, err = of.postgres.Replica(); err == nil {
		s.dsn, s.role = s.postgres.Same(of.dsn), Replica
	}
	return err
}

func (s *databaseServer) listen() error {
	listener, err := s.namespace.ListenTCP(netip.AddrPortFrom(s.Address, DatabasePort))
	if err != nil {
		return err
	}
	if s.proxy, err = postgres.Forward(listener, s.dsn); err != nil {
		return errors.Join(err, listener.Close())
	}
	return nil
}

func (d *Database) close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	var errs []error
	for _, s := range d.servers {
		if s.proxy != nil {
			errs = append(errs, s.proxy.Close())
		}
		if s.postgres != nil {
			errs = append(errs, s.postgres.Close())
		}
		s.proxy, s.postgres = nil, nil
	}
	return errors.Join(errs...)
}

// Status is the state after the last action that has finished.
func (d *Database) Status() DatabaseStatus { return *d.status.Load() }

func (d *Database) publish() {
	var status DatabaseStatus
	for _, s := range d.servers {
		status.Servers = append(status.Servers, ServerStatus{s.DatabaseHost, s.role, s.down, s.paused})
	}
	if d.backup != nil {
		status.Backup = d.backup.taken
	}
	d.status.Store(&status)
}

// Open is for observers: each new connection goes straight to the current primary, past all cuts and faults.
func (d *Database) Open() *sql.DB {
	return stdlib.OpenDB(pgx.ConnConfig{}, stdlib.OptionBeforeConnect(func(_ context.Context, config *pgx.ConnConfig) error {
		current, err := pgx.ParseConfig(d.primary.Load().dsn)
		if err != nil {
			return fmt.Errorf("open the lab's database: %w", err)
		}
		*config = *current
		return nil
	}), stdlib.OptionShouldPing(func(context.Context, stdlib.ShouldPingParams) bool { return true }))
}

// breakAll injects a fault at the proxies of all servers.
func (d *Database) breakAll(f postgres.Fault) (mend func(), err error) {
	var mends []func()
	for _, s := range d.servers {
		mend, err := s.proxy.Break(f)
		if err != nil {
			return nil, err // the fault is invalid, and the first proxy has said so
		}
		mends = append(mends, mend)
	}
	return func() {
		for _, mend := range mends {
			mend()
		}
	}, nil
}
