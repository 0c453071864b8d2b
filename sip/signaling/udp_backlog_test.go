package signaling

import (
	"fmt"
	"net"
	"slices"
	"testing"
)

func TestCallsOvertakeWaitingRegisters(t *testing.T) {
	s, err := listenUDP("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	phone, err := net.Dial("udp", s.bound.String())
	if err != nil {
		t.Fatal(err)
	}
	defer phone.Close()
	for _, text := range []string{"REGISTER 1", "REGISTER 2", "REGISTER 1", "BYE", "REGISTER 3"} {
		fmt.Fprint(phone, text)
	}
	var served []string
	err = s.serve(func(text []byte, _ flow) {
		served = append(served, string(text))
		if string(text) == "REGISTER 3" {
			s.conn.Close()
		}
	})
	if want := []string{"BYE", "REGISTER 1", "REGISTER 2", "REGISTER 3"}; err != nil || !slices.Equal(served, want) {
		t.Errorf("served %q, %v; want %q", served, err, want)
	}
}

func TestRegisterBacklogIsBoundedAndLosesNothing(t *testing.T) {
	for size, sent := range map[int]int{10: 2 * maxBacklog, 60_000: 1000} {
		b, served := newRegisterBacklog(), 0
		for i := range sent {
			b.receive(fmt.Appendf(nil, "REGISTER %*d", size, i), &udpFlow{}, func([]byte, flow) { served++ })
			if i == readsPerRegister && served == 0 {
				t.Error("a flood stops the backlog")
			}
		}
		if len(b.waiting) > maxBacklog || b.bytes > maxBacklogBytes || served+len(b.queue) != sent {
			t.Errorf("of %d requests, %d were served, and %d wait with %d bytes", sent, served, len(b.queue), b.bytes)
		}
	}
}
