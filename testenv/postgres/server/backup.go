package server

import (
	"crypto/rand"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// Backup is a physical base backup of a whole server. Its files last until the server that made it is closed.
type Backup struct{ dir string }

// Backup takes a base backup of a primary.
func (s *Server) Backup() (Backup, error) {
	b := Backup{filepath.Join(s.dir, "backup-"+rand.Text())}
	if err := s.baseBackup(b.dir); err != nil {
		return b, fmt.Errorf("take a base backup: %w", err)
	}
	return b, nil
}

// baseBackup fetches the WAL, because streaming it would leave out the history files of earlier timelines.
func (s *Server) baseBackup(to string, flags ...string) error {
	flags = append(flags, "-h", s.dir, "-U", "conclave", "-D", to, "--checkpoint=fast", "--wal-method=fetch", "--no-sync", "--no-manifest")
	return s.tool("pg_basebackup", flags...)
}

// Restore replaces the server's data by a backup and starts it as after a crash, like a restored disk snapshot.
// It is then a primary with the system identifier and the timeline of the backup.
func (s *Server) Restore(b Backup) error {
	s.primary = nil
	if err := s.replaceData(func() error { return s.run("cp", "-a", b.dir, s.data()) }); err != nil {
		return fmt.Errorf("restore a base backup: %w", err)
	}
	return nil
}

// recovery has archive recovery end where the backup does.
const recovery = `
restore_command = 'false'
recovery_target = 'immediate'
recovery_target_timeline = 'current'
recovery_target_action = 'promote'
`

// Recover is Restore by point-in-time recovery, as pgBackRest and Barman do it: the server ends up on a new timeline,
// above all that it has been on.
func (s *Server) Recover(b Backup) error {
	if err := s.recover(b); err != nil {
		return fmt.Errorf("recover from a base backup: %w", err)
	}
	return nil
}

func (s *Server) recover(b Backup) error {
	// A WAL archive would have the history files, by which recovery finds an unused timeline.
	histories, _ := filepath.Glob(filepath.Join(s.data(), "pg_wal", "*.history")) // the pattern is well formed
	files := map[string][]byte{filepath.Join(s.data(), "recovery.signal"): nil, filepath.Join(s.data(), "postgresql.auto.conf"): []byte(recovery)}
	for _, path := range histories {
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		files[path] = text
	}
	s.primary = nil
	err := s.replaceData(func() error {
		if err := s.run("cp", "-a", b.dir, s.data()); err != nil {
			return err
		}
		for path, text := range files {
			if err := os.WriteFile(path, text, 0o644); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return administer(s.DSN(), "ALTER SYSTEM RESET ALL") // a replica of this server must not inherit the recovery target
}

// Dump is a logical backup of one database. Its file lasts until the server that made it is closed.
type Dump struct{ file, database string }

// Dump runs pg_dump on a database that [Fresh] has made.
func (s *Server) Dump(dsn string) (Dump, error) {
	u, err := url.Parse(dsn)
	if err != nil {
		return Dump{}, fmt.Errorf("dump a database: %w", err)
	}
	d := Dump{filepath.Join(s.dir, "dump-"+rand.Text()), strings.TrimPrefix(u.Path, "/")}
	if err := s.tool("pg_dump", "--format=custom", "--no-sync", "--file", d.file, s.Same(dsn)); err != nil {
		return d, fmt.Errorf("dump a database: %w", err)
	}
	return d, nil
}

// Load runs pg_restore, at the server of the dump or at another. A database of the dump's name is dropped, with its
// connections. The restored one gets that name only when it is complete. System identifier and timeline stay the server's.
func (s *Server) Load(d Dump) error {
	const incomplete = "restoring"
	err := administer(s.DSN(), "DROP DATABASE IF EXISTS "+d.database+" WITH (FORCE)")
	if err == nil {
		err = administer(s.DSN(), "CREATE DATABASE "+incomplete)
	}
	if err == nil {
		err = s.tool("pg_restore", "--single-transaction", "--dbname", s.url("/"+incomplete), d.file)
	}
	if err == nil {
		err = administer(s.DSN(), "ALTER DATABASE "+incomplete+" RENAME TO "+d.database)
	}
	if err != nil {
		return fmt.Errorf("restore a dump: %w", err)
	}
	return nil
}

// SQL returns the dump of a database as text.
func (s *Server) SQL(dsn string) ([]byte, error) {
	file := filepath.Join(s.dir, "dump-"+rand.Text())
	defer os.Remove(file)
	if err := s.tool("pg_dump", "--no-sync", "--file", file, s.Same(dsn)); err != nil {
		return nil, fmt.Errorf("dump a database: %w", err)
	}
	return os.ReadFile(file)
}
