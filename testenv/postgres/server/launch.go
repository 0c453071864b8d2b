package server

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"
)

// script starts and stops a server on the commands of its standard input, and acknowledges each with an empty line.
// When the input ends it removes everything. A signal meant for the tests (an interrupt at the terminal) does not
// reach it: it is a session of its own. The server listens on a socket in its folder.
//
// Nothing is synced, but a commit is written before it is acknowledged: it survives [Server.Kill], and replicas get it at once.
const script = `
bin=$1 dir=$2 pid=
trap '' PIPE
stop() { [ -z "$pid" ] || { kill -QUIT $pid; wait $pid; }; pid=; }
while read -r command; do
	stop
	if [ "$command" = start ]; then
		"$bin/postgres" -D "$dir/data" -k "$dir" -c listen_addresses= -c max_connections=1000 -c shared_buffers=64MB \
			-c fsync=off -c full_page_writes=off -c wal_keep_size=1GB -c wal_retrieve_retry_interval=100ms >>"$dir/log" 2>&1 </dev/null &
		pid=$!
	fi
	echo
done
stop
rm -rf "$dir"
`

// launch starts a server whose data directory fill makes, and waits until it answers.
func launch(held *os.File, fill func(*Server) error) (*Server, error) {
	bin, err := installed()
	if err != nil {
		return nil, err
	}
	dir, owner, err := place()
	if err != nil {
		return nil, err
	}
	s := &Server{bin: bin, dir: dir, owner: owner, held: held}
	if err := s.startShell(); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	if err = fill(s); err == nil {
		err = s.Start()
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *Server) startShell() (err error) {
	s.command = exec.Command("/bin/sh", "-c", script, "sh", s.bin, s.dir)
	s.command.Dir = s.dir
	s.command.SysProcAttr = &syscall.SysProcAttr{Credential: s.owner, Setsid: true}
	if s.held != nil {
		s.command.ExtraFiles = []*os.File{s.held}
	}
	if s.watched, err = s.command.StdinPipe(); err != nil {
		return err
	}
	if s.acknowledged, err = s.command.StdoutPipe(); err != nil {
		return err
	}
	return s.command.Start()
}

// sendCommand has the shell carry out a command.
func (s *Server) sendCommand(command string) error {
	if _, err := fmt.Fprintln(s.watched, command); err != nil {
		return err
	}
	_, err := s.acknowledged.Read(make([]byte, 1))
	return err
}

// run runs a program to its end as the server's user. A session of its own gives it its own share of the processors where Linux
// groups processes by session: in that of a lab, the nodes' audio threads would starve it.
func (s *Server) run(program string, args ...string) error {
	cmd := exec.Command(program, args...)
	cmd.Dir = s.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.owner, Setsid: true}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", filepath.Base(program), err, out)
	}
	return nil
}

// tool runs one of PostgreSQL's programs.
func (s *Server) tool(name string, args ...string) error {
	return s.run(filepath.Join(s.bin, name), args...)
}

// startTime is generous: the machine may be busy with other tests.
const startTime = time.Minute

// await returns when the server answers a query with true.
func (s *Server) await(query string, args ...any) error {
	ctx, cancel := context.WithTimeout(context.Background(), startTime)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		var is bool
		err := s.query(ctx, &is, query, args...)
		if is {
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			log, _ := os.ReadFile(filepath.Join(s.dir, "log")) // the error is of use without it, too
			return fmt.Errorf("%q was not true within %v: %w; the server's log:\n%s", query, startTime, cmp.Or(err, ctx.Err()), log)
		}
	}
}

// query reads one value.
func (s *Server) query(ctx context.Context, to any, query string, args ...any) error {
	db, err := sql.Open("pgx", s.DSN())
	if err != nil {
		return err
	}
	defer db.Close()
	return db.QueryRowContext(ctx, query, args...).Scan(to)
}

// Check returns an error with a remedy if this machine lacks a prerequisite.
func Check() error {
	_, err := installed()
	return err
}

// installed finds the newest PostgreSQL of Debian's packages.
func installed() (bin string, err error) {
	found, err := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if err != nil || len(found) == 0 {
		return "", errors.New("PostgreSQL is not installed: apt-get install postgresql")
	}
	return filepath.Dir(slices.MaxFunc(found, func(a, b string) int { return version(a) - version(b) })), nil
}

// version is the number in /usr/lib/postgresql/15/bin/initdb.
func version(path string) int {
	n, _ := strconv.Atoi(filepath.Base(filepath.Dir(filepath.Dir(path)))) // 0 for a name that is no number
	return n
}

// place makes the server's folder, and says whom to run it as: it refuses root.
func place() (dir string, owner *syscall.Credential, err error) {
	// Not in TMPDIR: the path of the socket in it must not exceed 107 bytes.
	if dir, err = os.MkdirTemp("/tmp", "conclave-postgres-"); err != nil {
		return "", nil, err
	}
	if os.Geteuid() != 0 {
		return dir, nil, nil
	}
	for _, name := range []string{"postgres", "nobody"} {
		u, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, _ := strconv.Atoi(u.Uid) // numbers, on every system that has PostgreSQL in /usr/lib
		gid, _ := strconv.Atoi(u.Gid)
		if err := os.Chown(dir, uid, gid); err != nil {
			return "", nil, err
		}
		return dir, &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, nil
	}
	return "", nil, errors.New("there is neither a user postgres nor nobody to run it as: it refuses root")
}
