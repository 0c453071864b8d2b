package lab

import (
	"context"
	"errors"
	"fmt"
	"time"

	postgres "github.com/conclave-voice/conclave/testenv/postgres/server"
)

// DatabaseAction is something that can be done to the database's servers.
type DatabaseAction string

// The actions of [Database.Do].
const (
	PauseReplication  DatabaseAction = "lag"     // the replica has all earlier commits, and gets no later one
	ResumeReplication DatabaseAction = "resume"  // it catches up
	KillPrimary       DatabaseAction = "kill"    // its machine dies, and packets to it are lost
	PromoteReplica    DatabaseAction = "promote" // the other server is the old primary from then on
	StartServer       DatabaseAction = "start"   // a killed server returns, and takes writes even if it was superseded
	RejoinOldPrimary  DatabaseAction = "rejoin"  // it loses its data and becomes the replica
	TakeBackup        DatabaseAction = "backup"  // a base backup and a dump of the primary
	// The primary goes back to the latest backup.
	RestoreBackup   DatabaseAction = "restore"          // by point-in-time recovery, onto a new timeline
	RestoreSnapshot DatabaseAction = "restore snapshot" // by a copy of its files, on the backup's timeline
	RestoreDump     DatabaseAction = "restore dump"     // by pg_restore, on the server's timeline
)

type backup struct {
	taken time.Time
	base  postgres.Backup
	dump  postgres.Dump
}

// Do carries out an action, after the one that is under way.
func (d *Database) Do(ctx context.Context, a DatabaseAction) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	defer d.publish()
	if err := d.do(ctx, a); err != nil {
		return fmt.Errorf("database %s: %w", a, err)
	}
	return nil
}

func (d *Database) do(ctx context.Context, a DatabaseAction) error {
	primary := d.primary.Load()
	if primary.postgres == nil {
		return errors.New("the lab has not started this server, and leaves it alone")
	}
	switch a {
	case KillPrimary:
		return primary.kill(ctx)
	case StartServer:
		return d.startKilled(ctx)
	case PromoteReplica:
		return d.promote(ctx, primary)
	}
	if primary.down {
		return errors.New("the primary is down: start it, or promote the replica")
	}
	switch a {
	case PauseReplication, ResumeReplication:
		return d.pause(a == PauseReplication)
	case RejoinOldPrimary:
		return d.rejoin(ctx, primary)
	case TakeBackup:
		return d.takeBackup(primary)
	case RestoreBackup, RestoreSnapshot, RestoreDump:
		return d.restore(primary, a)
	}
	return errors.New("there is no such action")
}

// find returns the server with a role, or nil.
func (d *Database) find(role Role) *databaseServer {
	for _, s := range d.servers {
		if s.role == role {
			return s
		}
	}
	return nil
}

func (d *Database) replica() (*databaseServer, error) {
	if s := d.find(Replica); s != nil {
		return s, nil
	}
	if d.find(OldPrimary) != nil {
		return nil, errors.New("the replica has been promoted: let the old primary rejoin as the new replica first")
	}
	return nil, errors.New("the lab has no replica: start one that has")
}

// kill disconnects the network first, so that clients are not notified.
func (s *databaseServer) kill(ctx context.Context) error {
	if s.down {
		return errors.New("the primary is down already")
	}
	s.down = true
	return errors.Join(s.namespace.IP(ctx, "link set eth0 down"), s.postgres.Kill())
}

func (s *databaseServer) connect(ctx context.Context) error {
	s.down = false
	return s.namespace.IP(ctx, "link set eth0 up", fmt.Sprintf("route replace default via %s", s.gateway))
}

func (d *Database) startKilled(ctx context.Context) error {
	for _, s := range []*databaseServer{d.find(Primary), d.find(OldPrimary)} {
		if s == nil || !s.down {
			continue
		}
		err := s.postgres.Start()
		if err == nil && s.role == OldPrimary {
			s.superseded, err = s.contents(ctx)
		}
		return errors.Join(err, s.connect(ctx))
	}
	return errors.New("no server is down")
}

func (d *Database) pause(on bool) error {
	replica, err := d.replica()
	if err != nil || replica.paused == on {
		return err
	}
	replica.paused = on
	if on {
		return errors.Join(replica.postgres.CatchUp(), replica.postgres.Pause())
	}
	return errors.Join(replica.postgres.Resume(), replica.postgres.CatchUp())
}

func (d *Database) promote(ctx context.Context, old *databaseServer) error {
	replica, err := d.replica()
	if err != nil {
		return err
	}
	if err := replica.postgres.Promote(); err != nil {
		return err
	}
	old.role, replica.role, replica.paused = OldPrimary, Primary, false
	d.primary.Store(replica)
	if !old.down {
		old.superseded, err = old.contents(ctx)
	}
	return err
}

func (d *Database) rejoin(ctx context.Context, primary *databaseServer) error {
	old := d.find(OldPrimary)
	if old == nil {
		return errors.New("there is no old primary: promote the replica first")
	}
	if err := old.postgres.Follow(primary.postgres); err != nil {
		return err
	}
	old.role = Replica
	return old.connect(ctx)
}

func (d *Database) takeBackup(primary *databaseServer) (err error) {
	b := &backup{taken: time.Now()}
	if b.base, err = primary.postgres.Backup(); err != nil {
		return err
	}
	if b.dump, err = primary.postgres.Dump(primary.dsn); err != nil {
		return err
	}
	d.backup = b
	return nil
}

// restore rebuilds the replica after a physical restore, because it would be ahead of its primary.
func (d *Database) restore(primary *databaseServer, how DatabaseAction) error {
	if d.backup == nil {
		return errors.New("there is no backup: take one first")
	}
	if how == RestoreDump {
		return primary.postgres.Load(d.backup.dump)
	}
	restore := primary.postgres.Recover
	if how == RestoreSnapshot {
		restore = primary.postgres.Restore
	}
	replica := d.find(Replica)
	if replica == nil {
		return restore(d.backup.base)
	}
	replica.paused = false
	if err := errors.Join(replica.postgres.Kill(), restore(d.backup.base)); err != nil {
		return err
	}
	return replica.postgres.Follow(primary.postgres)
}
