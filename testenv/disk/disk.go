package disk

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
)

// Disk is the private disk of one process.
type Disk struct {
	image string
	dir   string
	size  int64
	syncs syncs

	mu  sync.Mutex
	pid int // of the process that has it, or had it last
}

// Check returns an error with a remedy if this machine lacks a prerequisite.
func Check() error {
	if os.Geteuid() != 0 {
		return errors.New("disks for single processes need root: run it with sudo")
	}
	if _, err := os.Stat("/dev/loop-control"); err != nil {
		return fmt.Errorf("loop devices are needed (modprobe loop; a container needs --privileged): %w", err)
	}
	return nil
}

// New makes a disk of a size in octets, at least 16 MiB, in a file. A process sees it at a
// directory, which must exist when it is started.
func New(image, dir string, size int64) (*Disk, error) {
	if err := Check(); err != nil {
		return nil, err
	}
	d := &Disk{image: image, dir: dir, size: size}
	return d, d.Format()
}

// Format empties the disk. No process may have it.
func (d *Disk) Format() error {
	if d.size < 16<<20 {
		return fmt.Errorf("make the disk %s: %d octets are too few: give 16 MiB at least", d.image, d.size)
	}
	if err := os.Remove(d.image); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("make the disk: %w", err)
	}
	file, err := os.OpenFile(d.image, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("make the disk: %w", err)
	}
	if err := errors.Join(file.Truncate(d.size), file.Close()); err != nil {
		return fmt.Errorf("make the disk: %w", err)
	}
	// No blocks are kept for root, as whom the process runs.
	if out, err := exec.Command("mkfs.ext4", "-q", "-m", "0", d.image).CombinedOutput(); err != nil {
		return fmt.Errorf("make the disk %s: mkfs.ext4: %w: %s", d.image, err, out)
	}
	return nil
}

// mount is a shell script that mounts the disk and execs the program. After an error ext4 turns read-only, as on most systems.
const mount = `mount -o loop,errors=remount-ro "$0" "$1" && shift && exec "$@"`

// Start starts a command with the disk mounted, using a function such as the command's own Start. The process id is the program's. Close
// ended only after the process has exited, because its parent thread lives until then.
func (d *Disk) Start(cmd *exec.Cmd, start func(*exec.Cmd) error, ended <-chan struct{}) error {
	if cmd.Err != nil {
		return cmd.Err
	}
	cmd.Args = append([]string{"sh", "-c", mount, d.image, d.dir, cmd.Path}, cmd.Args[1:]...)
	cmd.Path = "/bin/sh"
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Unshareflags |= syscall.CLONE_NEWNS
	if err := d.syncs.start(func() error { return start(cmd) }, ended); err != nil {
		return fmt.Errorf("start %s with a disk of its own: %w", cmd.Args[5], err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pid = cmd.Process.Pid
	return nil
}
