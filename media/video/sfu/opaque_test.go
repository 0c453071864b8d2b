package sfu

import (
	"bytes"
	"testing"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
)

// sink is a Transport and a Recorder that notes what it gets.
type sink struct {
	payload          []byte
	requests, tracks int
}

func (s *sink) WriteRTP(b []byte)                     { s.payload = bytes.Clone(b[12:]) }
func (s *sink) StartTrack(video.Source) RecordedTrack { s.tracks++; return s }
func (s *sink) Write(video.Packet) bool               { return false }
func (s *sink) End()                                  {}

func (s *sink) WriteRTCP(b []byte) {
	packets, _ := rtcp.Unmarshal(b)
	if _, is := packets[len(packets)-1].(*rtcp.PictureLossIndication); is {
		s.requests++
	}
}

func TestStreamsWithoutRecognizableKeyFrames(t *testing.T) {
	for _, codec := range []video.Codec{video.CodecNamed("H265 profile 1"), video.H264} {
		for _, node := range []string{"x", "y"} {
			t.Run(codec.Encoding()+" to "+node, func(t *testing.T) { relayWithoutKeyFrames(t, codec, node) })
		}
	}
}

func relayWithoutKeyFrames(t *testing.T, codec video.Codec, node string) {
	w := newWorld(t, "x", "y")
	var camera, display, browser, recorder sink
	join := func(id, node string, s *sink, formats ...Format) *Peer {
		config := PeerConfig{Transport: s, In: formats, Out: formats, Slots: []Slot{{}}, HasParameterSets: s == &display}
		p := w.rooms[node].router.NewPeer(config)
		p.SetView(selection.View{Tiles: 1})
		p.Start()
		w.endpoints = append(w.endpoints, &endpoint{Member: Member{ID: id, Node: node, Peer: p, Visible: true, Sees: true}})
		return p
	}
	sender, receiver := join("a", "x", &camera, Format{Codec: codec}), join("b", node, &display, Format{Codec: codec})
	join("c", node, &browser, Format{Codec: video.VP8}, Format{Codec: video.H264})
	w.sendRoster(w.nodes()...)
	w.endpoints = nil // they send only what follows
	w.rooms[node].SetRecorder(&recorder)
	sender.Publish(video.Camera, []Encoding{{Layer: video.Layer{Codec: codec}}})
	packet := rtp.Packet{Header: rtp.Header{Version: 2}, Payload: []byte{0x7c, 0x85, 0x88, 1}} // in H.264, an IDR picture begins
	film := func() {
		for range 200 {
			packet.SequenceNumber++
			b, err := packet.Marshal()
			w.must(err)
			sender.ReceiveRTP(b, 0)
			w.run(tickInterval)
		}
	}
	film()
	if !bytes.Equal(display.payload, packet.Payload) || browser.payload != nil {
		t.Errorf("the other party gets %x, and a browser %x", display.payload, browser.payload)
	}
	if codec.Opaque() {
		atFirst := camera.requests
		receiver.Refresh()
		film()
		if atFirst != 1 || camera.requests != 2 || recorder.tracks > 0 {
			t.Errorf("%d and then %d key frame requests; %d recorded tracks", atFirst, camera.requests, recorder.tracks)
		}
	}
}
