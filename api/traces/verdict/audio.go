package verdict

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/media/addresses"
)

// maxAudioFaults keeps a verdict readable. The legs have the others.
const maxAudioFaults = 4

// audio returns the sentences about the audio of a call's answered legs.
func audio(legs []v1.CallLeg) []string {
	legs = only(legs, func(l v1.CallLeg) bool { return isAnswered(l) && isExternal(l) })
	if len(legs) == 0 {
		return nil
	}
	var faults []string
	for _, l := range legs {
		if _, fax := lastStep(l, "fax", "ok"); fax {
			return []string{"It was a T.38 fax, whose quality is unknown."}
		}
		faults = append(faults, inboundFault(l))
		if !isPassedOn(l, legs) {
			faults = append(faults, outboundFault(l))
		}
	}
	faults = slices.DeleteFunc(faults, func(s string) bool { return s == "" })
	if len(faults) > 0 {
		return faults[:min(len(faults), maxAudioFaults)]
	}
	return append(faultless(legs), pauses(legs)...)
}

// pauses names the parties that sent nothing for a while, which no score includes. That is normal in a call with a hold.
func pauses(legs []v1.CallLeg) (text []string) {
	const minSeconds = 10 // the last interval of up to 5 s is never rated
	for _, l := range legs {
		if _, held := lastStep(l, "hold", "ok"); held {
			return nil
		}
		if rated := l.Audio.Inbound.RatedSeconds; rated > 0 && l.Audio.Seconds-rated >= minSeconds {
			text = append(text, sentence("%s sent nothing for about %s, by a mute, silence suppression or a fault", l.Party, seconds(l.Audio.Seconds-rated)))
		}
	}
	return text[:min(len(text), maxAudioFaults)]
}

func is(d v1.AudioDirection, grades ...mediastats.Grade) bool {
	return slices.Contains(grades, mediastats.Grade(d.Grade))
}

func inboundFault(l v1.CallLeg) string {
	switch in := l.Audio.Inbound; {
	case is(in, mediastats.None):
		return sentence("no audio arrived from %s%s", l.Party, waitedAt(l)) + likelyCause(l)
	case is(in, mediastats.Stopped):
		return sentence("the audio from %s stopped for the last %s, by a mute or a network fault%s", l.Party, seconds(in.MissingSeconds), waitedAt(l))
	case is(in, mediastats.Poor):
		return sentence("the audio from %s was poor: %s", l.Party, figures(l.Audio, in))
	}
	return ""
}

func waitedAt(l v1.CallLeg) string {
	if l.Audio.Local == "" {
		return ""
	}
	return "; we waited for it at " + l.Audio.Local
}

// likelyCause returns further sentences about a leg whose audio never arrived, each after a space.
func likelyCause(l v1.CallLeg) (text string) {
	a := l.Audio
	if isBehindNAT(l) {
		text += " " + sentence("it is behind a NAT: its SDP names %s, but its SIP came from %s", a.Signalled, l.Source)
	}
	if local, peer := host(a.Local), host(l.Source); local.IsValid() && peer.IsValid() && addresses.Private(local) && !addresses.Private(peer) {
		text += " Our address is private, and its address is public, so the node may need --public."
	}
	if a.Strays > 0 {
		text += " " + sentence("we dropped %d packets for their source or their encryption", a.Strays)
	}
	return text
}

func host(address string) netip.Addr {
	a, _ := netip.ParseAddrPort(address)
	return a.Addr()
}

// isBehindNAT holds if a party's SDP names a private address from which nothing has come. A carrier's media gateways often differ from
// its SIP servers, so only the source of its RTP counts.
func isBehindNAT(l v1.CallLeg) bool {
	signalled, seen := host(l.Audio.Signalled), host(l.Audio.Source)
	if l.Kind != v1.LegCarrier {
		seen = cmp.Or(seen, host(l.Source))
	}
	return signalled.IsValid() && seen.IsValid() && signalled != seen && !signalled.IsUnspecified() && addresses.Private(signalled)
}

func outboundFault(l v1.CallLeg) string {
	switch out := l.Audio.Outbound; {
	case is(out, mediastats.None) && is(l.Audio.Inbound, mediastats.None) && isBehindNAT(l):
		return "Without a packet from it, we had no address to send it audio."
	case is(out, mediastats.None):
		return sentence("we sent no audio to %s", l.Party)
	case is(out, mediastats.Stopped):
		return sentence("%s reported that our audio did not arrive for the last %s", l.Party, seconds(out.MissingSeconds))
	case is(out, mediastats.Poor):
		return sentence("the audio to %s was poor, by its own reports: %s", l.Party, figures(l.Audio, out))
	}
	return ""
}

// isPassedOn reports whether another party's audio explains the faults of the audio to a leg. Between two parties packets pass as they
// are, so the listener reports the speaker's losses too.
func isPassedOn(l v1.CallLeg, legs []v1.CallLeg) bool {
	out := l.Audio.Outbound
	return slices.ContainsFunc(legs, func(other v1.CallLeg) bool {
		in := other.Audio.Inbound
		const sampling = 1.5 // the two sides measure over different intervals
		return other.ID != l.ID && (is(out, mediastats.None) && is(in, mediastats.None) ||
			is(out, mediastats.Poor) && is(in, mediastats.Poor) && out.Score.Loss <= sampling*in.Score.Loss)
	})
}

func figures(a v1.LegAudio, d v1.AudioDirection) string {
	text := fmt.Sprintf("%.0f %% of the packets were lost or late, MOS %.1f", 100*d.Score.Loss, d.Score.MOS)
	if d.Score.Loss >= mediastats.PoorLoss {
		return text
	}
	text += fmt.Sprintf(" and at worst %.1f, with %s and a jitter of %.0f ms", d.Score.WorstMOS, a.Codec, d.JitterMs)
	if a.RoundTripMs > 0 {
		text += fmt.Sprintf(", over a round trip of %d ms", a.RoundTripMs)
	}
	return text
}

// faultless describes audio in which no fault was found, which may still be unknown.
func faultless(legs []v1.CallLeg) []string {
	if slices.ContainsFunc(legs, isOpen) {
		return []string{"Its audio quality is unknown until its legs have ended."}
	}
	unmeasured := only(legs, func(l v1.CallLeg) bool { return !is(l.Audio.Inbound, mediastats.Good) })
	if len(unmeasured) == len(legs) {
		return []string{"Its audio quality is unknown."}
	} else if len(unmeasured) > 0 {
		return []string{sentence("the audio quality of %s is unknown", parties(unmeasured))}
	}
	since := ""
	if i := slices.IndexFunc(legs, isPartlyMeasured); i >= 0 {
		since = " after the failover, and is unknown before it"
		if step, _ := lastStep(legs[i], "take-over", "ok"); isHandover(step) {
			since = " after the move to another node, and is unknown before it"
		}
	}
	unreported := only(legs, func(l v1.CallLeg) bool { return !is(l.Audio.Outbound, mediastats.Good) })
	if len(unreported) == 0 {
		return []string{sentence("the audio was good in both directions%s", since)}
	}
	arrived := "reached " + parties(unreported)
	if len(unreported) == len(legs) {
		arrived = "arrived"
	}
	text := []string{sentence("the audio that we received was good%s", since),
		sentence("whether ours %s is unknown, for lack of RTCP reports", arrived)}
	for _, l := range only(unreported, isBehindNAT) {
		text = append(text, sentence("%s is behind a NAT, which may have dropped it: its SDP names %s, and we sent to %s",
			l.Party, l.Audio.Signalled, l.Audio.Source))
	}
	return text
}

// isPartlyMeasured holds if a node has crashed with its figures.
func isPartlyMeasured(l v1.CallLeg) bool {
	_, failedOver := lastStep(l, "take-over", "ok")
	return failedOver && l.EndedAt.Sub(l.AnsweredAt) > time.Duration(l.Audio.Seconds)*time.Second+3*time.Second
}

func parties(legs []v1.CallLeg) string {
	switch len(legs) {
	case 1:
		return legs[0].Party
	case 2:
		return legs[0].Party + " and " + legs[1].Party
	}
	return fmt.Sprintf("%d parties", len(legs))
}
