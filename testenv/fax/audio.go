package fax

import (
	"math/rand/v2"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/testenv/pcap"
)

// modem is a machine that uses G.711.
type modem struct {
	*library
	state  uintptr
	codec  pcap.Codec
	header rtp.Header
	in     reorder
}

func newModem(l *library, calling int32, codec pcap.Codec) *modem {
	m := &modem{library: l, state: l.faxInit(0, calling), codec: codec}
	m.header = rtp.Header{Version: 2, PayloadType: uint8(codec), SSRC: rand.Uint32()}
	l.faxTransmitOnIdle(m.state, 1)
	return m
}

func (m *modem) t30() uintptr { return m.faxT30(m.state) }
func (m *modem) free()        { m.faxFree(m.state) }

func (m *modem) receive(datagram []byte) {
	var p rtp.Packet
	err := p.Unmarshal(datagram)
	if err == nil && p.PayloadType == m.header.PayloadType {
		m.in.put(p.SequenceNumber, p.Payload)
	}
}

func (m *modem) advance() [][]byte {
	m.in.drain(func(_ uint16, payload []byte) {
		heard := make([]int16, len(payload))
		for i, b := range payload {
			heard[i] = m.codec.Decode(b)
		}
		m.faxRx(m.state, &heard[0], int32(len(heard)))
	})
	var said [frameSamples]int16
	m.faxTx(m.state, &said[0], frameSamples)
	m.header.SequenceNumber++
	m.header.Timestamp += frameSamples
	datagram, _ := m.header.Marshal() // it has no extensions, which could fail
	for _, sample := range said {
		datagram = append(datagram, m.codec.Encode(sample))
	}
	return [][]byte{datagram}
}
