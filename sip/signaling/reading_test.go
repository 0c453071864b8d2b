package signaling

import (
	"net"
	"testing"
)

// A datagram that nobody reads shows that the socket is not served.
func TestWhatIsNotReadIsNoticed(t *testing.T) {
	s, err := listenUDP("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer s.conn.Close()
	e := &Endpoint{transport: &transport{sockets: []*udpSocket{s}}}
	if !e.Reads() {
		t.Error("nothing has come, and it counts as not read")
	}
	conn, err := net.Dial("udp", s.bound.String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for range 2 {
		if _, err := conn.Write([]byte("hello")); err != nil { // on loopback it is there at once
			t.Fatal(err)
		}
	}
	if e.Reads() {
		t.Error("two datagrams wait, and it counts as read")
	}
	read, ended := make(chan struct{}, 2), make(chan error)
	go func() { ended <- s.serve(func([]byte, flow) { read <- struct{}{} }) }()
	<-read
	<-read
	if !e.Reads() {
		t.Error("all was read")
	}
	s.conn.Close()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
