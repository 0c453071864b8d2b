package secure

import (
	"slices"

	"github.com/pion/srtp/v3"
)

// Some phones restart their sequence numbers after a hold or another re-INVITE, with the same key and SSRC. For SRTP that is a
// replay (RFC 3711 section 3.3.2), and they would not be heard again. So shortly after a negotiation, an authentic packet that the
// replay protection refuses may restart its stream.
//
// Timestamps, which are authenticated too, tell that from a real replay: a recorded packet has one that the stream has had before.
// Such a packet restarts a stream only once after a hold, among its first packets, for phones that repeat their timestamps too.
// If it was a replay, the phone's next packet ends it.

const (
	// restartPackets is for how many packets after a negotiation a stream may restart with new timestamps: 5 s of them.
	restartPackets = 250
	// repeatPackets is for how many packets after a hold it may restart with old ones.
	repeatPackets = 10
	// maxStep is how far a timestamp may advance and still continue a stream: 11 s at 48 kHz.
	maxStep = 1 << 19
	// maxRestarts is how many a stream may have with one key.
	maxRestarts = 256
)

// span is a range of RTP timestamps, which wrap around.
type span struct{ first, last uint32 }

func (s span) contains(timestamp uint32) bool { return timestamp-s.first <= s.last-s.first }

// stream is the state of one SSRC of the peer.
type stream struct {
	context   *srtp.Context // the opener's, until a restart
	span      span          // since the last restart
	retired   []span        // before it
	rollovers uint32        // the highest count at a restart

	mayRestart, mayRepeat int // packets that are left for that
}

// isRetired reports whether a timestamp is from before a restart. The new context has not seen such packets, and would take them.
func (s *stream) isRetired(timestamp uint32) bool {
	return len(s.retired) > 0 && timestamp-s.span.last > maxStep && s.had(timestamp)
}

func (s *stream) had(timestamp uint32) bool {
	return slices.ContainsFunc(s.retired, func(old span) bool { return old.contains(timestamp) })
}

// took notes an accepted packet.
func (s *stream) took(timestamp uint32) {
	switch {
	case s.span.contains(timestamp):
	case timestamp-s.span.last < s.span.first-timestamp:
		s.span.last = timestamp
	default:
		s.span.first = timestamp
	}
	s.mayRepeat = max(s.mayRepeat-1, 0)
	if s.mayRestart > 0 && !s.had(timestamp) { // replays do not use the phone's chance up
		s.mayRestart--
	}
}

// Resumed tells the channel, after Apply, that a hold has ended.
func (c *Channel) Resumed() {
	for _, s := range c.in.all() {
		s.mayRepeat = repeatPackets
	}
}

func (o *opener) negotiated() {
	for _, s := range o.all() {
		s.mayRestart = restartPackets
	}
}

// all is empty without keys.
func (o *opener) all() map[uint32]*stream {
	if o == nil {
		return nil
	}
	return o.streams
}

// restart opens a packet that its stream has refused with a new context, if it may begin anew.
func (o *opener) restart(s *stream, room, packet []byte, ssrc, timestamp uint32) ([]byte, bool) {
	repeats := s.span.contains(timestamp) || s.had(timestamp)
	if s.mayRestart == 0 || repeats && s.mayRepeat == 0 || len(s.retired) == maxRestarts {
		return nil, false
	}
	if o.spare == nil {
		var err error
		if o.spare, err = o.anew(); err != nil {
			return nil, false
		}
	}
	current, _ := s.context.ROC(ssrc)
	s.rollovers = max(s.rollovers, current)
	for _, rollovers := range slices.Compact([]uint32{0, s.rollovers, s.rollovers + 1}) { // the phone may have kept its count
		o.spare.SetROC(ssrc, rollovers)
		if plain, err := o.spare.DecryptRTP(room, packet, &o.header); err == nil {
			s.context, o.spare = o.spare, nil
			s.span, s.retired, s.mayRepeat = span{timestamp, timestamp}, append(s.retired, s.span), 0
			return plain, true
		}
	}
	return nil, false
}
