package server

import (
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// Server is a PostgreSQL that trusts everybody who reaches it. Methods that change it must not be called concurrently.
type Server struct {
	bin, dir string
	owner    *syscall.Credential // nil: this program's user
	held     *os.File

	command      *exec.Cmd      // the shell
	watched      io.WriteCloser // the server stops when it is closed
	acknowledged io.Reader

	primary *Server // nil unless it is a replica
}

// Local starts a server that is reached by a socket in its folder. Its URL is that of
// the database from which others are made: see [Fresh]. The server keeps held open, unless it is
// nil, until its files are removed: who finds that file locked knows that something is left.
func Local(held *os.File) (*Server, error) {
	s, err := launch(held, func(s *Server) error {
		// Small WAL segments make backups and replicas quick.
		return s.tool("initdb", "-D", s.data(), "-U", "conclave", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync", "--wal-segsize=2")
	})
	if err != nil {
		return nil, fmt.Errorf("start PostgreSQL: %w", err)
	}
	return s, nil
}

func (s *Server) data() string { return filepath.Join(s.dir, "data") }

// DSN is the URL of the database.
func (s *Server) DSN() string { return s.url("/postgres") }

// Same is the URL at this server of a database that [Fresh] has made, here or at a server of which this is a copy.
func (s *Server) Same(dsn string) string {
	u, err := url.Parse(dsn)
	if err != nil {
		return dsn // whoever connects gets the error
	}
	return s.url(u.Path)
}

func (s *Server) url(path string) string {
	query := url.Values{"host": {s.dir}, "connect_timeout": {"60"}} // a busy machine can take seconds to start a backend
	return (&url.URL{Scheme: "postgresql", User: url.User("conclave"), Path: path, RawQuery: query.Encode()}).String()
}

// Kill ends the server as a crash does, and keeps its files. A server that is down stays so.
func (s *Server) Kill() error {
	if err := s.sendCommand("stop"); err != nil {
		return fmt.Errorf("kill PostgreSQL: %w", err)
	}
	return nil
}

// Start starts a killed server in the role that it had, and waits until it answers. A primary comes back as a primary
// even if its replica has been promoted meanwhile.
func (s *Server) Start() error {
	if err := s.sendCommand("start"); err != nil {
		return fmt.Errorf("start PostgreSQL: %w", err)
	}
	return s.await("SELECT pg_is_in_recovery() = $1", s.primary != nil)
}

// Close stops the server and waits until its files are removed.
func (s *Server) Close() error {
	s.watched.Close() // it is a pipe: the shell sees its end
	if err := s.command.Wait(); err != nil {
		return fmt.Errorf("stop PostgreSQL: %w", err)
	}
	return nil
}
