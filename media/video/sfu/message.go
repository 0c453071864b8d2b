package sfu

import (
	"encoding/binary"
	"time"

	"github.com/conclave-voice/conclave/media/video"
)

// A datagram between nodes has this header, in network byte order, and the body of its type. Unknown types are ignored.
//
//	number (4)  time sent in ms (4)  type (1)  kind (1)  layer (1)  member key (12)
const headerLength = 11 + len(memberKey{})

type messageType uint8

const (
	// typeAnnounce: since (8), and for each layer codec (1), live (1), height (2), kbit/s (2). No layers end the track.
	typeAnnounce messageType = iota + 1
	// typeSubscribe: the LayerSets to encode (1) and to send (1).
	typeSubscribe
	// typePacket: SSRC (4), sequence number (2), timestamp (4), marker (1), payload.
	typePacket
	// typeNACK: sequence numbers (2 each).
	typeNACK
	// typeKeyFrame asks for one, and has no body.
	typeKeyFrame
)

// The largest values that an announcement can have.
const maxHeight, maxBitrate = 1<<16 - 1, 1000 * (1<<16 - 1)

var order = binary.BigEndian

// message is a datagram that has been read.
type message struct {
	number, sentAt uint32
	typ            messageType
	kind           video.Kind
	layer          int
	key            memberKey
	body           []byte
}

func readMessage(b []byte) (message, bool) {
	if len(b) < headerLength || video.Kind(b[9]) >= video.Kinds {
		return message{}, false
	}
	return message{order.Uint32(b), order.Uint32(b[4:]), messageType(b[8]), video.Kind(b[9]), int(b[10]), memberKey(b[11:]), b[headerLength:]}, true
}

// begin starts a datagram about the track in the room's scratch buffer. The route fills in its number.
func (t *track) begin(typ messageType, layer int) []byte {
	b := order.AppendUint32(order.AppendUint32(t.room.scratch, 0), uint32(t.room.now/time.Millisecond))
	return append(append(b, byte(typ), byte(t.kind), byte(layer)), t.member.key[:]...)
}

func appendAnnouncement(b []byte, t *track) []byte {
	b = order.AppendUint64(b, uint64(t.since))
	for _, l := range t.layers {
		b = order.AppendUint16(order.AppendUint16(append(b, byte(l.Codec), flag(l.live)), uint16(l.Height)), uint16(l.Bitrate/1000))
	}
	return b
}

func readAnnouncement(b []byte) (since int64, layers []video.Layer, live LayerSet) {
	if len(b) < 8 {
		return 0, nil, 0
	}
	since = int64(order.Uint64(b))
	for b = b[8:]; len(b) >= 6 && len(layers) < video.MaxLayers; b = b[6:] {
		live |= LayerSet(b[1]&1) << len(layers)
		layers = append(layers, video.Layer{Codec: video.Codec(b[0]), Height: int(order.Uint16(b[2:])), Bitrate: 1000 * int(order.Uint16(b[4:]))})
	}
	return since, layers, live
}

func appendPacket(b []byte, ssrc uint32, p *video.Packet) []byte {
	b = order.AppendUint32(order.AppendUint16(order.AppendUint32(b, ssrc), uint16(p.Sequence)), p.Timestamp)
	return append(append(b, flag(p.Marker)), p.Payload...)
}

func readPacket(b []byte, codec video.Codec) (ssrc uint32, p video.Packet, ok bool) {
	const fields = 11
	if len(b) < fields || len(b) > fields+video.MaxPayload {
		return 0, p, false
	}
	p = video.Packet{Sequence: int64(order.Uint16(b[4:])), Timestamp: order.Uint32(b[6:]), Marker: b[10]&1 != 0, Codec: codec}
	p.Payload, p.KeyFrame = video.Normalize(codec, b[fields:])
	return order.Uint32(b), p, true
}

func flag(on bool) byte {
	if on {
		return 1
	}
	return 0
}
