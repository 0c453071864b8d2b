package labcommands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv/lab"
)

// directory is where a lab is found.
type directory struct{ path string }

// The files of a lab's directory that are not the nodes'.
const (
	lockFile        = "lab.lock"
	stateFile       = "lab.json" // as package lab calls it
	provisionedFile = "furnished.json"
	logFile         = "lab.log"
)

// flag returns the flag that commands need to find the lab, if any.
func (d *directory) flag() string {
	if d.path == defaultPath() {
		return ""
	}
	return " --dir " + d.path
}

// absolute makes the path absolute, for other processes.
func (d *directory) absolute() (err error) {
	if d.path, err = filepath.Abs(d.path); err != nil {
		return fmt.Errorf("--dir: %w", err)
	}
	return nil
}

// defaultPath is where a lab is unless --dir says otherwise.
func defaultPath() string {
	return cmp.Or(os.Getenv(dirVariable), "/var/lib/conclave-lab")
}

func (d *directory) file(name string) string { return filepath.Join(d.path, name) }

// liveness is whether a lab has the directory.
type liveness int

const (
	absent liveness = iota
	dead            // it has ended without cleaning up
	alive
)

// look reports whether a lab owns the directory.
func (d *directory) look() (liveness, error) {
	f, err := os.Open(d.file(lockFile))
	if errors.Is(err, fs.ErrNotExist) {
		return absent, nil
	}
	if err != nil {
		return absent, fmt.Errorf("look for the lab: %w", err)
	}
	defer f.Close()
	switch err := unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB); {
	case errors.Is(err, unix.EWOULDBLOCK):
		return alive, nil
	case err != nil:
		return absent, fmt.Errorf("look for the lab: %s: %w", d.file(lockFile), err)
	}
	return dead, nil
}

// claim takes the directory for a new lab, after it has removed what a dead one left.
// The lock is held until the file is closed, or this program ends.
func (d *directory) claim(ctx context.Context) (*os.File, error) {
	state, err := d.look()
	switch {
	case err != nil:
		return nil, err
	case state == alive:
		return nil, fmt.Errorf("there is a lab in %s already: use it (conclave lab status), end it (conclave lab down), or name another place with --dir", d.path)
	case state == dead:
		if err := d.clean(ctx); err != nil {
			return nil, err
		}
	}
	if found, err := os.ReadDir(d.path); err == nil && len(found) > 0 {
		return nil, fmt.Errorf("--dir %s: it has files that are not a lab's, and conclave lab down would remove them: name a "+
			"directory that is empty or does not exist", d.path)
	}
	if err := os.MkdirAll(d.path, 0o700); err != nil {
		return nil, fmt.Errorf("create the lab's directory: %w; name another with --dir", err)
	}
	f, err := os.OpenFile(d.file(lockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("create the lab's lock: %w", err)
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		f.Close()
		return nil, fmt.Errorf("another lab is being started in %s: name another place with --dir (%w)", d.path, err)
	}
	return f, nil
}

// client finds the lab that runs.
func (d *directory) client() (*lab.Client, error) {
	state, err := d.look()
	if err != nil {
		return nil, err
	}
	switch state {
	case absent:
		return nil, fmt.Errorf("no lab runs in %s: start one with conclave lab up, or say where it is with --dir", d.path)
	case dead:
		return nil, fmt.Errorf("the lab in %s has died: remove what it left with conclave lab down, or start another with conclave lab up", d.path)
	}
	if _, err := os.Stat(d.file(stateFile)); err != nil {
		return nil, fmt.Errorf("the lab in %s accepts no commands: it is starting or stopping; try again once conclave lab up "+
			"reports that it is ready", d.path)
	}
	return lab.NewClient(d.path)
}

// provisioned is a lab's data for callers and API users.
type provisioned struct {
	Token  string `json:"token"`
	Number string `json:"number"`
	Rooms  []room `json:"rooms"`
	// Server and Store are of a database on a server of the user's, to be dropped.
	Server string `json:"server,omitempty"`
	Store  string `json:"store,omitempty"`
}

// room is a room whose home is a site.
type room struct {
	Home string `json:"home"`
	Code string `json:"code"`
}

// write makes the file readable by root only, because it contains a token.
func (d *directory) write(f provisioned) error {
	text, err := json.MarshalIndent(f, "", "  ")
	if err == nil {
		err = os.WriteFile(d.file(provisionedFile), text, 0o600)
	}
	if err != nil {
		return fmt.Errorf("save the lab's description: %w", err)
	}
	return nil
}

func (d *directory) read() (f provisioned, err error) {
	text, err := os.ReadFile(d.file(provisionedFile))
	if err == nil {
		err = json.Unmarshal(text, &f)
	}
	if err != nil {
		return f, fmt.Errorf("read the lab's description: %w", err)
	}
	return f, nil
}
