package crowd

import (
	"fmt"
	"net"
	"runtime"
	"testing"
	"time"
)

// Audio arrives singly or batched, by IPv4 and IPv6, until both wheels are done with a socket.
func TestWhatIsSaidArrives(t *testing.T) {
	batching := newSpeaker()
	defer batching.close()
	if batching.ring == nil {
		t.Log("io_uring cannot be had here: packets are sent one at a time")
	}
	for _, s := range []*speaker{batching, {}} {
		for _, address := range []string{"127.0.0.1", "::1"} {
			var ends [2]*net.UDPConn
			for i := range ends {
				conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(address)})
				if err != nil {
					t.Fatal(err)
				}
				defer conn.Close()
				ends[i] = conn
			}
			audio, err := takeOver(ends[0], 2)
			if err != nil {
				t.Fatal(err)
			}
			audio.aim(ends[1].LocalAddr().(*net.UDPAddr).AddrPort())
			audio.release()
			var lines [2*sendBatch + 1]callAudio
			for n := range lines {
				lines[n] = callAudio{audio: audio, packet: fmt.Append(nil, n)}
				s.send(&lines[n])
			}
			s.flush()
			runtime.KeepAlive(&lines) // the kernel reads the packets at the flush
			audio.release()
			_ = ends[1].SetReadDeadline(time.Now().Add(10 * time.Second))
			for n, b := 0, make([]byte, 16); n < len(lines); n++ {
				size, err := ends[1].Read(b)
				if err != nil || string(b[:size]) != fmt.Sprint(n) {
					t.Fatalf("%s, in batches: %t: got %q (%v), want %d", address, s.ring != nil, b[:size], err, n)
				}
			}
			if _, err := audio.read(newListener(nil).batch); err == nil {
				t.Error("a socket that nobody has is open")
			}
		}
	}
}
