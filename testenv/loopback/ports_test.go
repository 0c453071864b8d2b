package loopback

import (
	"io"
	"net"
	"os/exec"
	"slices"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

func TestPortsAreEachTestsOwn(t *testing.T) {
	seen := map[int]bool{}
	for range 20 {
		first := Ports(t, 30)
		if first%2 != 0 {
			t.Errorf("the first port, %d, is odd", first)
		}
		for port := first; port < first+30; port++ {
			if seen[port] {
				t.Fatalf("port %d is dealt twice", port)
			}
			seen[port] = true
		}
	}
}

func TestPortsComeBack(t *testing.T) {
	var first int
	t.Run("user", func(t *testing.T) { first = Ports(t, blockSize) })
	at := slices.IndexFunc(dealer.claims, func(c *claim) bool { return c.first == first })
	if slices.Contains(dealer.claims[at].taken[:], true) {
		t.Errorf("ports from %d on are taken after their test has ended", first)
	}
}

// A second dealer stands for another test process.
func TestAClaimedBlockIsNotClaimedAgain(t *testing.T) {
	ours := Ports(t, 2)
	var other ports
	c, err := other.claimBlock()
	if err != nil {
		t.Fatal(err)
	}
	defer c.lock.Close()
	if ours >= c.first && ours < c.first+blockSize {
		t.Errorf("the block of port %d is claimed twice", ours)
	}
	if second, err := net.Listen("unix", c.lock.Addr().String()); err == nil {
		second.Close()
		t.Error("a claim does not exclude others")
	}
}

func TestABoundPortIsNotDealt(t *testing.T) {
	for network, listen := range map[string]func(address string) (io.Closer, error){
		"UDP": func(address string) (io.Closer, error) { return net.ListenPacket("udp4", address) },
		"TCP": func(address string) (io.Closer, error) { return net.Listen("tcp4", address) },
	} {
		first := Ports(t, 2)
		dealer.giveBack(first, 2)
		conn, err := listen(Address(first))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if free(first) || Ports(t, 2) == first {
			t.Errorf("port %d is dealt while it is bound for %s", first, network)
		}
	}
}

func TestPortsAreFreeWhileProgramsStart(t *testing.T) {
	testenv.Long(t) // it is a matter of chance, so it tries for a while
	port := Ports(t, 2)
	done := make(chan struct{})
	var starter sync.WaitGroup
	starter.Go(func() {
		for {
			select {
			case <-done:
				return
			default:
			}
			if err := exec.Command("true").Run(); err != nil {
				t.Errorf("starting a program: %v", err)
				return
			}
		}
	})
	defer starter.Wait()
	defer close(done)
	for i := range 5000 {
		if !free(port) {
			t.Fatalf("port %d looks bound at try %d", port, i)
		}
	}
}
