package leg

import (
	"cmp"
	"context"
	"math"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// MediaControlType is that of an INFO that asks for a key frame (RFC 5168).
const MediaControlType = "application/media_control+xml"

// shortAudioOffer is about the size of an offer without its optional codecs, in bytes.
const shortAudioOffer = 300

// Video negotiates the video of a leg. Its methods are called by the goroutine that negotiates, with our end of the audio. Whatever
// fails in them costs only the video.
type Video interface {
	// Offer returns the video of our next offer. It must not call the leg's negotiation, whose lock is held.
	// room is the bytes that it should not exceed.
	Offer(audio offeranswer.Local, room int) offeranswer.VideoSection
	// Answered takes the answer to that offer.
	Answered(answer []byte, audio offeranswer.Local)
	// Answer returns the video of our answer to an offer.
	Answer(offer []byte, audio offeranswer.Local) offeranswer.VideoSection
	// MediaControl takes the body of an INFO of MediaControlType.
	MediaControl(body []byte)
}

// VideoApplication is an Application whose leg may have video.
type VideoApplication interface {
	// Video returns nil if the leg has none. It is created only on request, so that audio calls do not pay for it.
	Video(create bool) Video
}

func (n *negotiation) video(create bool) Video {
	if app, has := n.leg.app.(VideoApplication); has {
		return app.Video(create)
	}
	return nil
}

func (n *negotiation) offerVideo(audio offeranswer.Local) offeranswer.VideoSection {
	if v := n.video(false); v != nil {
		return v.Offer(audio, cmp.Or(n.size.room, math.MaxInt)-shortAudioOffer)
	}
	return offeranswer.VideoSection{}
}

// answerVideo adds video to an answer whose audio is in force.
func (n *negotiation) answerVideo(offer, answer []byte) []byte {
	v := n.video(offeranswer.MentionsVideo(offer))
	if v == nil {
		return answer
	}
	audio, _ := n.current()
	return v.Answer(offer, audio).Into(answer)
}

func (n *negotiation) videoAnswered(answer []byte) {
	if v := n.video(false); v != nil {
		audio, _ := n.current()
		v.Answered(answer, audio)
	}
}

// RenegotiateVideo sends a re-INVITE that leaves the audio as it is, and waits for the answer. Any goroutine may call it.
func (l *Leg) RenegotiateVideo(ctx context.Context) error {
	return l.Dialog().Negotiate(ctx, l.sdp.offerSame, l.RemoteAnswer)
}
