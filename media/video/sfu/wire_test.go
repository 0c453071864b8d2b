package sfu

import (
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

func TestDatagramFormat(t *testing.T) {
	source := &track{room: &Room{}, member: &member{key: keyOf(Member{ID: "alice"})}, kind: video.Screen, since: 1 << 40,
		layers: []*layer{
			{Layer: video.Layer{Codec: video.VP8, Height: 180, Bitrate: 150_000}, live: true},
			{Layer: video.Layer{Codec: video.H264, Height: 720, Bitrate: 1_500_000}},
		}}
	source.room.now = 3 * time.Second
	packet := &video.Packet{Sequence: 7, Timestamp: 90_000, Marker: true, Payload: []byte("payload")}
	wiretest.CheckLines(t, "testdata/datagrams.golden", []string{
		fmt.Sprintf("announce %x", appendAnnouncement(source.begin(typeAnnounce, 0), source)),
		fmt.Sprintf("packet %x", appendPacket(source.begin(typePacket, 1), 0x01020304, packet)),
		fmt.Sprintf("subscribe-header %x", source.begin(typeSubscribe, 0)),
		fmt.Sprintf("nack-header %x", source.begin(typeNACK, 1)),
		fmt.Sprintf("key-frame %x", source.begin(typeKeyFrame, 1)),
		fmt.Sprintf("key-in-a-breakout-room %x", keyOf(Member{ID: "alice", Group: 2, Broadcasts: true})),
	})
}
