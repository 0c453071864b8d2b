package phone

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/pion/rtcp"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

const (
	// A phone is asked for sendBitrate at most, because its one layer must suit all receivers.
	sendBitrate = 512_000
	// initialBandwidth is assumed until a phone reports loss. It cannot be probed, and other phones may send 2 Mbit/s regardless.
	initialBandwidth = 2_500_000
)

func requestedBitrate(line offeranswer.VideoLine) int {
	return min(cmp.Or(line.Bitrate, sendBitrate), sendBitrate)
}

// heightFor returns the picture size for the bitrate in a phone's SDP. That bitrate only chooses among layers: as a hard limit, it
// would leave the phone without a picture whenever a source with one layer exceeds it.
func heightFor(bitrate int) int {
	switch {
	case bitrate == 0 || bitrate >= 1_400_000:
		return 720
	case bitrate >= 450_000:
		return 360
	}
	return 180
}

// peer is the sfu.Peer for one set of formats.
type peer struct {
	*sfu.Peer
	stream *Stream
	line   offeranswer.VideoLine
	in     []sfu.Format
	sprop  bool // our description has parameter sets
	ssrc   uint32
	firs   uint8 // the sequence number of FIR, guarded by the room's lock

	mu     sync.Mutex // before the room's
	camera video.Layer
	sends  bool
}

func newPeer(s *Stream, line offeranswer.VideoLine, ours []offeranswer.VideoFormat) *peer {
	p := &peer{stream: s, line: line, in: formatsOf(ours, line.Formats), sprop: hasParameterSets(ours), ssrc: rand.Uint32()}
	p.camera.Codec = line.Formats[0].Codec
	p.Peer = s.pool.router.NewPeer(sfu.PeerConfig{
		Transport: &s.transport, In: p.in, Out: formatsOf(line.Formats), Slots: []sfu.Slot{{SSRC: p.ssrc}}, CNAME: s.call.CNAME,
		InitialBandwidth: initialBandwidth, NACK: line.NACK, RequestKeyFrame: p.requestKeyFrame, Unannounced: true, HasParameterSets: p.sprop,
	})
	return p
}

func formatsOf(lists ...[]offeranswer.VideoFormat) (formats []sfu.Format) {
	for _, f := range slices.Concat(lists...) {
		formats = append(formats, sfu.Format{Codec: f.Codec, PayloadType: f.PayloadType})
	}
	return formats
}

func hasParameterSets(formats []offeranswer.VideoFormat) bool {
	return slices.ContainsFunc(formats, offeranswer.VideoFormat.HasParameterSets)
}

func (p *peer) serves(line offeranswer.VideoLine, ours []offeranswer.VideoFormat) bool {
	return slices.Equal(p.in, formatsOf(ours, line.Formats)) && p.sprop == hasParameterSets(ours) &&
		line.NACK == p.line.NACK && line.PLI == p.line.PLI && line.FIR == p.line.FIR
}

// direct applies a line's direction and bitrate.
func (p *peer) direct(line offeranswer.VideoLine) {
	var view selection.View
	if height := heightFor(line.Bitrate); line.Direction.Sends() {
		view = selection.View{Tiles: 1, Height: height, StageHeight: height}
	}
	p.SetView(view)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sends, p.camera.Bitrate = line.Direction.Receives(), requestedBitrate(line)
	p.publish()
}

// publish is called with the lock held.
func (p *peer) publish() {
	var encodings []sfu.Encoding
	if p.sends {
		encodings = []sfu.Encoding{{Layer: p.camera}}
	}
	p.Publish(video.Camera, encodings)
}

func (p *peer) receive(packet []byte) {
	if sockets.IsRTCP(packet) {
		p.ReceiveRTCP(packet)
		return
	}
	if len(p.line.Formats) > 1 {
		p.followCodec(packet[1] & 0x7f)
	}
	p.ReceiveRTP(packet, 0)
}

// followCodec is for a phone that has answered with several codecs, and may send any of them.
func (p *peer) followCodec(payloadType uint8) {
	i := slices.IndexFunc(p.in, func(f sfu.Format) bool { return f.PayloadType == payloadType })
	p.mu.Lock()
	defer p.mu.Unlock()
	if i >= 0 && p.in[i].Codec != p.camera.Codec {
		p.camera.Codec = p.in[i].Codec
		p.publish()
	}
}

// requestKeyFrame follows each PLI with a request that the phone understands, if the PLI is none.
func (p *peer) requestKeyFrame() {
	s := p.stream
	switch ssrc, reachable := s.transport.feedback(); {
	case !reachable || !p.line.PLI && !p.line.FIR:
		s.call.RequestKeyFrame()
	case !p.line.PLI:
		p.firs++
		compound, _ := rtcp.Marshal([]rtcp.Packet{ // cannot fail for these values
			&rtcp.ReceiverReport{SSRC: p.ssrc}, rtcp.NewCNAMESourceDescription(p.ssrc, s.call.CNAME),
			&rtcp.FullIntraRequest{SenderSSRC: p.ssrc, FIR: []rtcp.FIREntry{{SSRC: ssrc, SequenceNumber: p.firs}}},
		})
		s.transport.WriteRTCP(compound)
	}
}
