package crowd

import (
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd/signature"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/pcap"
)

const (
	frame = 20 * time.Millisecond
	// look is how often a line is listened to, four packets.
	look = 4 * frame
	// silentFrom is the time between two packets from which on those are missed that should
	// have come between: three.
	silentFrom = 4 * frame
)

// callAudio is the audio of a call.
type callAudio struct {
	caller *Caller
	call   *caller.Call
	audio  *socket
	codec  pcap.Codec

	// Of the wheel that speaks.
	voice  *caller.Voice
	packet []byte
	to     netip.AddrPort

	// Of the wheel that listens.
	ear       signature.Ear
	strangers signature.Strangers
	playout   playout
	last      time.Time // when the latest packet came; at first, when the call was answered
	fresh     int       // packets that came since the ear was asked
	looked    time.Time // until when it was
}
