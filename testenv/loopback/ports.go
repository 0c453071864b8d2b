package loopback

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
)

const (
	firstPort = 10500 // browsers refuse port 10080
	blockSize = 500
	blocks    = 43 // up to 31999
)

// Ports returns the first of n consecutive ports of 127.0.0.1, 1 to 500, that are
// free for UDP and TCP and stay this test's until it ends. The first is even, as
// RTP wants it.
func Ports(t testing.TB, n int) int {
	t.Helper()
	first, err := dealer.take(n)
	if err != nil {
		t.Fatalf("taking %d ports of 127.0.0.1: %v", n, err)
	}
	t.Cleanup(func() { dealer.giveBack(first, n) })
	return first
}

// Address returns "127.0.0.1:port".
func Address(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

// ports are those that this process has claimed. The claim is the process's, so
// this is one of the few variables of a package that are right.
type ports struct {
	mu     sync.Mutex
	claims []*claim
}

var dealer ports

// claim is a locked block.
type claim struct {
	lock  net.Listener // held until the process ends
	first int
	taken [blockSize]bool
	next  int // where to look first, so that a port rests before it is dealt again
}

func (p *ports) take(n int) (int, error) {
	if n < 1 || n > blockSize {
		return 0, fmt.Errorf("a block has %d", blockSize)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.claims {
		if first, ok := c.take(n); ok {
			return first, nil
		}
	}
	for {
		c, err := p.claimBlock()
		if err != nil {
			return 0, err
		}
		if first, ok := c.take(n); ok {
			return first, nil
		}
	}
}

func (p *ports) giveBack(first, n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.claims {
		if first >= c.first && first < c.first+blockSize {
			clear(c.taken[first-c.first:][:n])
		}
	}
}

// claimBlock locks a block that no process has, beginning at a random one so that
// ports of an earlier run have time to come to rest.
func (p *ports) claimBlock() (*claim, error) {
	forkForTheFirstTime()
	start := rand.IntN(blocks)
	for i := range blocks {
		first := firstPort + (start+i)%blocks*blockSize
		lock, err := net.Listen("unix", fmt.Sprintf("@conclave-test-ports/%d", first))
		if errors.Is(err, syscall.EADDRINUSE) {
			continue // another process's, or ours already
		}
		if err != nil {
			return nil, err
		}
		c := &claim{lock: lock, first: first}
		p.claims = append(p.claims, c)
		return c, nil
	}
	return nil, fmt.Errorf("all %d blocks between %d and %d are claimed", blocks, firstPort, firstPort+blocks*blockSize-1)
}

// forkForTheFirstTime has the os package find out what it can do with processes. It forks for
// that, once, and is the only one to do so without syscall.ForkLock.
func forkForTheFirstTime() {
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		self.Release() // it may hold a descriptor
	}
}

// take finds a run of n ports, the first even, that are not dealt and can be bound.
func (c *claim) take(n int) (int, bool) {
next:
	for step := 0; step < blockSize; step += 2 {
		i := (c.next + step) % blockSize
		if i+n > blockSize {
			continue
		}
		for k := range n {
			if c.taken[i+k] || !free(c.first+i+k) {
				continue next
			}
		}
		for k := range n {
			c.taken[i+k] = true
		}
		c.next = (i + n + n%2) % blockSize
		return c.first + i, true
	}
	return 0, false
}

func free(port int) bool {
	// A program that starts meanwhile would hold a copy of the socket until it runs, and
	// the port would look bound to whom it is dealt.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	return binds(syscall.SOCK_DGRAM, port) && binds(syscall.SOCK_STREAM, port)
}

// binds uses the bare system calls, because a test may ask for hundreds of ports, and package net takes several times as long.
func binds(kind, port int) bool {
	socket, err := syscall.Socket(syscall.AF_INET, kind|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return false
	}
	defer syscall.Close(socket)
	if kind == syscall.SOCK_STREAM { // as listeners do: a connection in TIME_WAIT is no obstacle
		_ = syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
	}
	return syscall.Bind(socket, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}) == nil
}
