package fax

import (
	"bytes"
	"encoding/binary"
	"slices"
	"unsafe"

	"github.com/ebitengine/purego"
)

// redundancy is how many earlier IFP packets a datagram repeats.
const redundancy = 3

// terminal is a machine that uses T.38. Its IFP packets are below 128 octets, so UDPTL has their lengths in one.
type terminal struct {
	*library
	state    uintptr
	sequence uint16
	earlier  [][]byte // with their lengths, the newest first
	out      [][]byte
	in       reorder
}

func newTerminal(l *library, calling int32) *terminal {
	t := &terminal{library: l}
	t.state = l.terminalInit(0, calling, purego.NewCallback(t.send), 0)
	return t
}

func (t *terminal) t30() uintptr { return t.terminalT30(t.state) }
func (t *terminal) free()        { t.terminalFree(t.state) }

// send is a t38_tx_packet_handler_t.
func (t *terminal) send(_, _ uintptr, ifp *byte, n, copies int32) int32 {
	primary := append([]byte{byte(n)}, unsafe.Slice(ifp, n)...)
	datagram := slices.Concat(binary.BigEndian.AppendUint16(nil, t.sequence), primary, []byte{0, byte(len(t.earlier))})
	datagram = append(datagram, slices.Concat(t.earlier...)...)
	for range copies {
		t.out = append(t.out, datagram)
	}
	t.sequence++
	t.earlier = slices.Insert(t.earlier, 0, primary)[:min(len(t.earlier)+1, redundancy)]
	return 0
}

// receive ignores what is not exactly a datagram of send, such as the last audio.
func (t *terminal) receive(datagram []byte) {
	var packets [][]byte
	at := 2
	for at < len(datagram) && at+int(datagram[at]) < len(datagram) {
		end := at + 1 + int(datagram[at])
		packets, at = append(packets, datagram[at+1:end]), end
		if len(packets) == 1 {
			at += 2
		}
	}
	if at != len(datagram) || len(packets) == 0 || !bytes.HasPrefix(datagram[3+len(packets[0]):], []byte{0, byte(len(packets) - 1)}) {
		return
	}
	for age, ifp := range slices.Backward(packets) {
		t.in.put(binary.BigEndian.Uint16(datagram)-uint16(age), ifp)
	}
}

func (t *terminal) advance() [][]byte {
	t.out = nil
	t.in.drain(func(sequence uint16, ifp []byte) {
		t.coreReceive(t.terminalCore(t.state), &ifp[0], int32(len(ifp)), sequence)
	})
	t.terminalAdvance(t.state, frameSamples)
	return t.out
}
