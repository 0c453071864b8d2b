package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// Slow serializes fsyncs, and makes each take the given time. 0 restores normal speed.
func (d *Disk) Slow(by time.Duration) { d.syncs.slow.Store(int64(by)) }

// FailSyncs sets whether each fsync fails with EIO. The data may still reach the disk.
func (d *Disk) FailSyncs(on bool) { d.syncs.fail.Store(on) }

// ballast is the file that fills the disk, out of the process's way.
const ballast = "lost+found/ballast"

// Fill uses up the disk's free space until Free, also for later processes.
func (d *Disk) Fill() error {
	return d.inside("fill", func(root *os.File) error {
		fd, err := unix.Openat(int(root.Fd()), ballast, unix.O_CREAT|unix.O_RDWR|unix.O_CLOEXEC, 0o600)
		if err != nil {
			return err
		}
		defer unix.Close(fd)
		var size int64
		for piece := d.size; piece >= 1024; {
			switch err := unix.Fallocate(fd, 0, size, piece); {
			case err == nil:
				size += piece
			case errors.Is(err, unix.ENOSPC):
				piece /= 2
			case !errors.Is(err, unix.EINTR):
				return err
			}
		}
		return nil
	})
}

// Free undoes Fill.
func (d *Disk) Free() error {
	return d.inside("free", func(root *os.File) error {
		if err := unix.Unlinkat(int(root.Fd()), ballast, 0); !errors.Is(err, unix.ENOENT) {
			return err
		}
		return nil
	})
}

// TurnReadOnly simulates a file system error: writes fail with EROFS, and reads succeed. The next process gets a healthy disk.
func (d *Disk) TurnReadOnly() error {
	return d.inside("turn read-only", func(root *os.File) error {
		var stat unix.Stat_t
		if err := unix.Fstat(int(root.Fd()), &stat); err != nil {
			return err
		}
		trigger := fmt.Sprintf("/sys/fs/ext4/loop%d/trigger_fs_error", unix.Minor(stat.Dev))
		return os.WriteFile(trigger, []byte("on purpose"), 0)
	})
}

// Fail makes all reads and writes fail with EIO, as if the disk were gone. The next process finds its contents as of the failure.
func (d *Disk) Fail() error {
	return d.inside("fail", func(root *os.File) error { return shutDown(root, 0) })
}

// Lose is Fail for a power loss: unsynced data is lost. The process must be killed at once.
func (d *Disk) Lose() error {
	const withoutLog = 2
	return d.inside("lose", func(root *os.File) error { return shutDown(root, withoutLog) })
}

// shutDown stops all I/O of a file system (EXT4_IOC_SHUTDOWN).
func shutDown(root *os.File, how int) error {
	const request = 0x8004587d
	return unix.IoctlSetPointerInt(int(root.Fd()), request, how)
}

// loopDevice is the major number of loop devices.
const loopDevice = 7

// inside calls do on the file system that the process sees, after verifying that it is this disk and not one of the machine's.
func (d *Disk) inside(what string, do func(root *os.File) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	err := errors.New("no process has it")
	if d.pid != 0 {
		err = d.open(do)
	}
	if err != nil {
		return fmt.Errorf("%s the disk %s: %w", what, d.image, err)
	}
	return nil
}

func (d *Disk) open(do func(root *os.File) error) error {
	dir, err := filepath.Abs(d.dir)
	if err != nil {
		return err
	}
	root, err := os.Open(fmt.Sprintf("/proc/%d/root%s", d.pid, dir))
	if err != nil {
		return err
	}
	defer root.Close()
	var stat unix.Stat_t
	if err := unix.Fstat(int(root.Fd()), &stat); err != nil {
		return err
	}
	if unix.Major(stat.Dev) != loopDevice {
		return errors.New("its process has not mounted it")
	}
	return do(root)
}
