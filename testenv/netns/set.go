package netns

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// Prefix begins the name of every namespace that this package makes.
const Prefix = "conclave-"

const (
	mounts = "/run/netns"          // where iproute2 has the namespaces
	claims = "/run/conclave-netns" // a lock file for each owner
)

// Set is the namespaces of one owner.
type Set struct {
	id   string
	lock *os.File // held until Close, or until the program ends

	mu    sync.Mutex
	names []string
}

// Check returns an error with a remedy if this machine lacks a prerequisite.
func Check() error {
	if os.Geteuid() != 0 {
		return errors.New("network namespaces need root: run it with sudo")
	}
	if _, err := ip(context.Background(), "", "-V"); err != nil {
		return fmt.Errorf("iproute2 is needed (apt-get install iproute2): %w", err)
	}
	if _, err := os.Stat(tunPath); err != nil {
		return fmt.Errorf("TUN devices are needed (modprobe tun; in a container: --device %s --cap-add NET_ADMIN): %w", tunPath, err)
	}
	return nil
}

// New deletes the remains of dead owners, and claims an unused id.
func New(ctx context.Context) (*Set, error) {
	if err := Check(); err != nil {
		return nil, err
	}
	if err := Sweep(ctx); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(claims, 0o700); err != nil {
		return nil, fmt.Errorf("make the directory of claims: %w", err)
	}
	for {
		id := strings.ToLower(rand.Text()[:4])
		lock, err := claim(id, os.O_CREATE|os.O_EXCL)
		switch {
		case err == nil:
			return &Set{id: id, lock: lock}, nil
		case !errors.Is(err, os.ErrExist):
			return nil, err
		}
	}
}

// claim opens and locks the file of an id.
func claim(id string, flags int) (*os.File, error) {
	lock, err := os.OpenFile(filepath.Join(claims, id), os.O_RDWR|flags, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open the claim of %s: %w", id, err)
	}
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		lock.Close()
		return nil, fmt.Errorf("lock the claim of %s: %w", id, err)
	}
	return lock, nil
}

// ID is the four letters and digits in the names of the set's namespaces.
func (s *Set) ID() string { return s.id }

// Claim returns the owner's lock file. A process that inherits it (see exec.Cmd.ExtraFiles) may clean up after a dead owner, because
// nothing is swept until it exits.
func (s *Set) Claim() *os.File { return s.lock }

// Path is a place for a file, such as a socket, that is to go with the set: Close and
// Sweep remove it. It is short, and for root alone.
func (s *Set) Path(name string) string { return filepath.Join(claims, s.id+"."+name) }

// removeFiles removes an owner's files, its claim last.
func removeFiles(id string) error {
	files, err := filepath.Glob(filepath.Join(claims, id+".*"))
	errs := []error{err}
	for _, path := range append(files, filepath.Join(claims, id)) {
		errs = append(errs, os.Remove(path))
	}
	return errors.Join(errs...)
}

// Add makes a namespace with its loopback up. name must be a file name, unlike the
// others of the set.
func (s *Set) Add(ctx context.Context, name string) (*Namespace, error) {
	n := &Namespace{name: Prefix + s.id + "-" + name}
	if _, err := ip(ctx, "", "netns", "add", n.name); err != nil {
		return nil, fmt.Errorf("make namespace %s (a container needs --cap-add SYS_ADMIN, or --privileged): %w", n.name, err)
	}
	s.mu.Lock()
	s.names = append(s.names, n.name)
	s.mu.Unlock()
	// Router solicitations would only disturb the counts of packets.
	if err := n.Sysctl("net/ipv6/conf/all/disable_ipv6", "1"); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	return n, n.IP(ctx, "link set lo up")
}

// Close kills the namespaces' processes, deletes the namespaces, and releases the ID.
func (s *Set) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lock == nil {
		return nil
	}
	var errs []error
	for _, name := range s.names {
		errs = append(errs, remove(name))
	}
	errs = append(errs, removeFiles(s.id), s.lock.Close())
	s.names, s.lock = nil, nil
	return errors.Join(errs...)
}

// Sweep deletes the namespaces of dead owners, with their processes, unless the claim is still held.
func Sweep(ctx context.Context) error {
	found, err := owned()
	errs := []error{err}
	for id, names := range found {
		if err := sweep(ctx, id, names); !errors.Is(err, unix.EWOULDBLOCK) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// SweepOwner is Sweep for one owner that is known to be dead. It waits while the claim is held, by a process that inherited it or by
// another sweeper.
func SweepOwner(ctx context.Context, id string) error {
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	for {
		found, err := owned()
		if err == nil {
			err = sweep(ctx, id, found[id])
		}
		if !errors.Is(err, unix.EWOULDBLOCK) {
			return err
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return fmt.Errorf("wait until what %s has started has ended: %w", id, context.Cause(ctx))
		}
	}
}

// owned are the names of all namespaces that this package has made, by their owner's id.
func owned() (map[string][]string, error) {
	entries, err := os.ReadDir(mounts)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("look for namespaces: %w", err)
	}
	names := map[string][]string{}
	for _, e := range entries {
		if rest, ours := strings.CutPrefix(e.Name(), Prefix); ours {
			id, _, _ := strings.Cut(rest, "-")
			names[id] = append(names[id], e.Name())
		}
	}
	return names, nil
}

// sweep deletes the namespaces of one owner; unix.EWOULDBLOCK: somebody has the claim.
func sweep(ctx context.Context, id string, names []string) error {
	lock, err := claim(id, 0)
	switch {
	case errors.Is(err, os.ErrNotExist): // it was partly swept
	case err != nil:
		return err
	default:
		defer lock.Close()
		defer removeFiles(id) // what cannot be removed is a few octets in /run
	}
	var errs []error
	for _, name := range names {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		errs = append(errs, remove(name))
	}
	return errors.Join(errs...)
}

// removal bounds the deletion of one namespace; it is done even for an owner whose
// context has ended.
const removal = 10 * time.Second

// pids are the processes in a namespace; none if it is gone, as when another program that
// starts has cleaned up as well.
func pids(ctx context.Context, name string) (all []int, err error) {
	out, err := ip(ctx, "", "netns", "pids", name)
	if _, gone := os.Stat(filepath.Join(mounts, name)); errors.Is(gone, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for processes in %s: %w", name, err)
	}
	for field := range strings.FieldsSeq(out) {
		if pid, err := strconv.Atoi(field); err == nil {
			all = append(all, pid)
		}
	}
	return all, nil
}

func remove(name string) error {
	ctx, cancel := context.WithTimeout(context.Background(), removal)
	defer cancel()
	if _, err := os.Stat(filepath.Join(mounts, name)); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	found, err := pids(ctx, name)
	if err != nil {
		return err
	}
	for _, pid := range found {
		// A thread of this program that works in the namespace may show as the program.
		if pid != os.Getpid() {
			_ = unix.Kill(pid, unix.SIGKILL) // it may just have ended
		}
	}
	if _, err := ip(ctx, "", "netns", "delete", name); err != nil {
		return fmt.Errorf("delete namespace %s: %w", name, err)
	}
	return nil
}
