package sfu

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
)

// world is one conference at several nodes, on a network that takes one tick.
type world struct {
	testing.TB
	clock     *clockwork.FakeClock
	random    *rand.Rand
	rooms     map[string]*Room // by node
	endpoints []*endpoint
	inFlight  []func()

	loss, linkLoss float64
	speaker        string
}

func newWorld(t testing.TB, nodes ...string) *world {
	w := &world{TB: t, clock: clockwork.NewFakeClock(), random: rand.New(rand.NewPCG(1, 2)), rooms: map[string]*Room{}}
	for _, node := range nodes {
		logger := hclog.New(&hclog.LoggerOptions{Output: w, Level: hclog.Error})
		router := NewRouter(Config{Clock: w.clock, Logger: logger, Send: func(to string, b []byte) {
			w.carry(w.linkLoss, b, func(b []byte) { w.rooms[to].router.Receive(node, b) })
		}})
		w.rooms[node] = router.NewRoom(RoomConfig{MaxSources: 4, Voices: func() []selection.Voice {
			return []selection.Voice{{Participant: w.speaker}}
		}})
	}
	return w
}

// Write fails the test for a contained panic.
func (w *world) Write(b []byte) (int, error) {
	w.Errorf("%s", b)
	return len(b), nil
}

func (w *world) carry(loss float64, b []byte, deliver func([]byte)) {
	b = bytes.Clone(b)
	if w.random.Float64() >= loss {
		w.inFlight = append(w.inFlight, func() { deliver(b) })
	}
}

func (w *world) nodes() []string { return slices.Sorted(maps.Keys(w.rooms)) }

func (w *world) run(d time.Duration) {
	for range d / tickInterval {
		w.clock.Advance(tickInterval)
		arriving := w.inFlight
		w.inFlight = nil
		for _, deliver := range arriving {
			deliver()
		}
		for _, e := range w.endpoints {
			e.tick()
		}
		for _, node := range w.nodes() {
			w.rooms[node].router.tick()
		}
	}
}

// sendRoster sends the roster to the given nodes.
func (w *world) sendRoster(nodes ...string) {
	for _, node := range nodes {
		var members []Member
		for _, e := range w.endpoints {
			m := e.Member
			if m.Node == node {
				m.Node = ""
			} else {
				m.Peer = nil
			}
			members = append(members, m)
		}
		w.rooms[node].SetMembers(members, "")
	}
}

// shows lets the world settle, and checks the pictures of each endpoint in the order of joining, such as "a0 b1" for two layers.
func (w *world) shows(want ...string) {
	w.Helper()
	w.run(3 * time.Second)
	w.showsNow(want...)
}

func (w *world) showsNow(want ...string) {
	w.Helper()
	w.run(tickInterval) // the packets that have left the nodes
	for _, e := range w.endpoints {
		clear(e.decoded)
	}
	w.run(time.Second)
	for i, e := range w.endpoints {
		if got := strings.Join(slices.Sorted(maps.Keys(e.decoded)), " "); got != want[i] {
			w.Errorf("%s shows %q, want %q", e.ID, got, want[i])
		}
	}
}

const mediaType, repairType, ridExtension = 96, 97, 3

// endpoint sends two layers with one packet a frame. As a receiver it is as strict as a decoder.
type endpoint struct {
	Member
	world *world

	sent      [2][]*rtp.Packet
	refresh   [2]bool
	keyFrames int
	decoders  [3]decoder
	decoded   map[string]int
}

type decoder struct {
	waiting       map[uint16]rtp.Packet
	last, highest uint16
	timestamp     uint32
	picture       string
	frame         uint16
}

func (w *world) join(id, node string) *endpoint {
	e := &endpoint{Member: Member{ID: id, Node: node, Visible: true, Sees: true}, world: w, decoded: map[string]int{}}
	formats := []Format{{video.VP8, mediaType, repairType}}
	config := PeerConfig{Transport: e, In: formats, Out: formats, Extensions: Extensions{Rid: ridExtension}, NACK: true}
	for i := range e.decoders {
		config.Slots, e.decoders[i].waiting = append(config.Slots, Slot{uint32(i), uint32(10 + i)}), map[uint16]rtp.Packet{}
	}
	e.Peer = w.rooms[node].router.NewPeer(config)
	e.Peer.SetView(selection.View{Tiles: 3, Height: 180})
	e.Peer.Start()
	w.endpoints = append(w.endpoints, e)
	w.sendRoster(w.nodes()...)
	return e
}

func (e *endpoint) withCamera() *endpoint {
	e.Peer.Publish(video.Camera, []Encoding{
		{Layer: video.Layer{Codec: video.VP8, Height: 180, Bitrate: 100_000}, Rid: "0"},
		{Layer: video.Layer{Codec: video.VP8, Height: 360, Bitrate: 300_000}, Rid: "1"},
	})
	return e
}

// tick sends the small layer even when told not to, so that privacy never depends on the endpoint.
func (e *endpoint) tick() {
	for layer := range e.sent {
		if layer > 0 && !e.Peer.Status().Send[video.Camera].Has(layer) {
			continue
		}
		frame := uint16(len(e.sent[layer]))
		p := &rtp.Packet{Header: rtp.Header{Version: 2, PayloadType: mediaType, SSRC: uint32(layer), SequenceNumber: frame - 100,
			Timestamp: uint32(layer)<<31 + 1800*uint32(frame)}}
		p.Payload = fmt.Append(binary.BigEndian.AppendUint16([]byte{0x10, flag(!e.refresh[layer])}, frame), e.ID, layer)
		e.world.must(p.SetExtension(ridExtension, fmt.Append(nil, layer)))
		e.keyFrames += int(flag(e.refresh[layer]))
		e.sent[layer], e.refresh[layer] = append(e.sent[layer], p), false
		e.sendRTP(p)
	}
	for slot, d := range e.decoders {
		for sequence := d.last + 1; sequence < d.highest; sequence++ {
			if _, has := d.waiting[sequence]; !has {
				e.sendRTCP(&rtcp.TransportLayerNack{MediaSSRC: uint32(slot), Nacks: []rtcp.NackPair{{PacketID: sequence}}})
			}
		}
	}
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (e *endpoint) sendRTP(p *rtp.Packet) {
	b, err := p.Marshal()
	e.world.must(err)
	e.world.carry(e.world.loss, b, func(b []byte) { e.Peer.ReceiveRTP(b, 0) })
}

func (e *endpoint) sendRTCP(p rtcp.Packet) {
	b, err := p.Marshal()
	e.world.must(err)
	e.world.carry(e.world.loss, b, e.Peer.ReceiveRTCP)
}

func (e *endpoint) WriteRTP(b []byte)  { e.world.carry(e.world.loss, b, e.decode) }
func (e *endpoint) WriteRTCP(b []byte) { e.world.carry(e.world.loss, b, e.obey) }

func (e *endpoint) obey(b []byte) {
	packets, err := rtcp.Unmarshal(b)
	e.world.must(err)
	switch p := packets[len(packets)-1].(type) {
	case *rtcp.PictureLossIndication:
		e.refresh[p.MediaSSRC] = true
	case *rtcp.TransportLayerNack:
		for _, pair := range p.Nacks {
			for _, sequence := range pair.PacketList() {
				repair := e.sent[p.MediaSSRC][sequence+100].Clone()
				repair.SSRC, repair.PayloadType = repair.SSRC+10, repairType
				repair.Payload = append(binary.BigEndian.AppendUint16(nil, sequence), repair.Payload...)
				e.sendRTP(repair)
			}
		}
	}
}

func (e *endpoint) decode(b []byte) {
	var p rtp.Packet
	e.world.must(p.Unmarshal(b))
	if p.PayloadType == repairType {
		p.SequenceNumber, p.Payload = binary.BigEndian.Uint16(p.Payload), p.Payload[2:]
	}
	d := &e.decoders[p.SSRC%10]
	d.waiting[p.SequenceNumber], d.highest = p, max(d.highest, p.SequenceNumber)
	if p.Payload[1] == 0 {
		d.last = max(d.last, p.SequenceNumber-1)
	}
	for p, has := d.waiting[d.last+1]; has; p, has = d.waiting[d.last+1] {
		key, frame, picture := p.Payload[1] == 0, binary.BigEndian.Uint16(p.Payload[2:]), string(p.Payload[4:])
		if !key && (picture != d.picture || frame != d.frame+1) || int32(p.Timestamp-d.timestamp) <= 0 {
			e.world.Fatalf("%s cannot decode frame %d of %s after frame %d of %s", e.ID, frame, picture, d.frame, d.picture)
		}
		d.last, d.timestamp, d.picture, d.frame = d.last+1, p.Timestamp, picture, frame
		e.decoded[picture]++
	}
}
