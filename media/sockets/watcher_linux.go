package sockets

import (
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Watcher finds the endpoints at which RTP has arrived, without a system call for each. It never waits. One goroutine polls it.
type Watcher struct {
	epoll   int
	events  [256]unix.EpollEvent
	polled  []*Watch // what Poll returned last
	watches atomic.Int64

	mu    sync.Mutex
	pairs map[int32]watchedPair // by the descriptor of the RTP socket; nil after Close
	ready []*Watch              // has each watch at most once
}

type watchedPair struct {
	*pair
	watches int
}

// Watch is an endpoint's registration with a Watcher. It ends with Cancel, or when the endpoint is closed.
type Watch struct {
	Owner any // for the caller of Poll

	watcher  *Watcher
	endpoint *Endpoint
	reported bool // it is ready, and Take has not been called since; under the lock of the pair
}

// NewWatcher returns a watcher, which must be closed.
func NewWatcher() (*Watcher, error) {
	epoll, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("create an epoll instance: %w", err)
	}
	return &Watcher{epoll: epoll, pairs: map[int32]watchedPair{}}, nil
}

// Len returns the number of watches.
func (w *Watcher) Len() int { return int(w.watches.Load()) }

// Add registers an unused watch for an endpoint, and cancels the endpoint's previous one.
func (w *Watcher) Add(watch *Watch, e *Endpoint) error {
	e.pair.mu.Lock()
	defer e.pair.mu.Unlock()
	if e.withdrawn {
		return fmt.Errorf("watch an RTP port: %w", net.ErrClosed)
	}
	e.unwatch()
	if err := w.retain(e.pair); err != nil {
		return fmt.Errorf("watch an RTP port: %w", err)
	}
	watch.watcher, watch.endpoint, e.call.Value.watch = w, e, watch
	watch.report() // the inbox may not be empty
	return nil
}

func (w *Watcher) retain(pr *pair) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	fd := int32(pr.rtp.fd)
	watches := w.pairs[fd].watches
	if watches == 0 {
		event := unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLET, Fd: fd}
		if err := unix.EpollCtl(w.epoll, unix.EPOLL_CTL_ADD, pr.rtp.fd, &event); err != nil {
			return err
		}
	}
	w.pairs[fd] = watchedPair{pr, watches + 1}
	w.watches.Add(1)
	return nil
}

func (w *Watcher) release(pr *pair) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.watches.Add(-1)
	fd := int32(pr.rtp.fd)
	if watches := w.pairs[fd].watches; watches > 1 {
		w.pairs[fd] = watchedPair{pr, watches - 1}
	} else if watches == 1 {
		delete(w.pairs, fd)
		_ = unix.EpollCtl(w.epoll, unix.EPOLL_CTL_DEL, pr.rtp.fd, nil) // cannot fail for an open socket that was added
	}
}

// Poll reads the sockets that have datagrams, and returns the watches for which Take is due. The list is valid until the next call.
func (w *Watcher) Poll(r *Reader) []*Watch {
	for left := w.Len(); left > 0; left -= len(w.events) {
		n, _, errno := unix.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(w.epoll), uintptr(unsafe.Pointer(&w.events)), uintptr(len(w.events)),
			0, 0, 0)
		if errno != 0 {
			break
		}
		for _, event := range w.events[:n] {
			w.drain(event.Fd, r)
		}
		if int(n) < len(w.events) {
			break
		}
	}
	clear(w.polled)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.polled, w.ready = w.ready, w.polled[:0]
	return w.polled
}

func (w *Watcher) drain(fd int32, r *Reader) {
	w.mu.Lock()
	pr := w.pairs[fd].pair
	w.mu.Unlock()
	if pr == nil {
		return
	}
	pr.mu.Lock()
	defer pr.mu.Unlock()
	if pr.table.Len() > 0 { // else the socket may be closed
		pr.drain(pr.rtp, r)
	}
}

// Close releases the epoll instance. Watches may still be cancelled afterwards.
func (w *Watcher) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pairs = nil
	return unix.Close(w.epoll)
}

// report has the next Poll return the watch. Any goroutine that reads a shared socket may call it. The lock of the pair is held.
func (w *Watch) report() {
	if !w.reported {
		w.reported = true
		w.watcher.mu.Lock()
		w.watcher.ready = append(w.watcher.ready, w)
		w.watcher.mu.Unlock()
	}
}

// Take is [Endpoint.RTP] without reading the socket.
func (w *Watch) Take(r *Reader, most int) []Datagram {
	e := w.endpoint
	e.pair.mu.Lock()
	defer e.pair.mu.Unlock()
	w.reported = false
	return e.call.Value.rtp.take(&r.taken, most)
}

// Cancel ends the watch, if it is registered. Poll may return it once more.
func (w *Watch) Cancel() {
	e := w.endpoint
	if e == nil {
		return
	}
	e.pair.mu.Lock()
	defer e.pair.mu.Unlock()
	if e.call.Value.watch == w {
		e.unwatch()
	}
}

// unwatch ends the endpoint's watch, if it has one. The lock of the pair is held.
func (e *Endpoint) unwatch() {
	if w := e.call.Value.watch; w != nil {
		e.call.Value.watch = nil
		w.watcher.release(e.pair)
	}
}
