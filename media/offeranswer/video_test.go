package offeranswer

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/video"
)

const (
	videoSession = "v=0\nc=IN IP4 192.0.2.9\n"
	pcmuLine     = "m=audio 4000 RTP/AVP 0\n"
	vp8Line      = "m=video 4002 RTP/AVP 96\na=rtpmap:96 VP8/90000\n"
)

func TestVideoAnswers(t *testing.T) {
	const h264 = "m=video 4002 RTP/AVPF 97 98 99\na=rtpmap:97 H264/90000\na=rtpmap:98 H264/90000\na=rtpmap:99 H264/90000\n" +
		"a=fmtp:97 profile-level-id=640028;packetization-mode=1\na=fmtp:98 profile-level-id=42801f\na=rtcp-fb:97 nack\n"
	const vp8 = "m=video 6002 RTP/AVP 96\na=rtpmap:96 VP8/90000\n"
	for name, tt := range map[string]struct{ offer, want string }{
		"after the audio":  {pcmuLine + vp8Line, "a=sendrecv\n" + vp8},
		"before the audio": {vp8Line + "a=mid:v\n" + pcmuLine, vp8 + "a=mid:v\nm=audio 6000"},
		"slides":           {pcmuLine + vp8Line + "a=content:slides\n" + vp8Line, "m=video 0 RTP/AVP 96\n" + vp8},
		"two cameras":      {pcmuLine + vp8Line + vp8Line, vp8 + "m=video 0 "},
		"no camera":        {pcmuLine + vp8Line + "a=recvonly\n", vp8 + "a=sendonly\n"},
		"hold by address":  {pcmuLine + vp8Line + "c=IN IP4 0.0.0.0\n", vp8 + "a=recvonly\n"},
		"TIAS":             {"b=AS:2000\n" + pcmuLine + vp8Line + "b=TIAS:384000\nb=AS:420\n", "b=AS:384\n"},
		"session's rate":   {"b=CT:256\n" + pcmuLine + vp8Line + "b=AS:-1\n", "b=AS:256\n"},
		"unusable H.264":   {pcmuLine + h264, "m=video 0 "},
		"baseline H.264": {pcmuLine + h264 + "a=fmtp:99 profile-level-id=428028; packetization-mode=1\na=rtcp-fb:99 ccm fir\n",
			"m=video 6002 RTP/AVPF 99\na=rtpmap:99 H264/90000\na=fmtp:99 profile-level-id=42801f;packetization-mode=1\na=rtcp-fb:* ccm fir\n"},
	} {
		offer, audio := []byte(videoSession+tt.offer), Local{Addr: netip.MustParseAddrPort("192.0.2.1:6000")}
		answer, _, err := Answer(offer, []codec.Format{codec.PCMU().Format}, audio)
		if v, found := ReadVideo(offer, audio, false); found {
			answer = v.WithOneCodec(video.VP8).Write(6002, nil, &v.Keys).Into(answer)
		}
		text := strings.ReplaceAll(string(answer), "\r", "")
		if err != nil || !strings.Contains(text, tt.want) || strings.Count(text, "\nm=") != strings.Count(string(offer), "\nm=") {
			t.Errorf("%s: %v\n%s", name, err, text)
		}
	}
}

func TestPlainVideoIsRefusedBesideEncryptedAudio(t *testing.T) {
	if _, found := ReadVideo([]byte(videoSession+pcmuLine+vp8Line), Local{Profile: Profile{Keying: SDES}}, false); found {
		t.Error("accepted")
	}
}

func TestVideoAnswerMustMatchTheOffer(t *testing.T) {
	answer := []byte(videoSession + pcmuLine + vp8Line + "a=rtcp-fb:* nack\n")
	offer := NewVideoLine([]string{"VP8", "H264"})
	if v, accepted := offer.ReadAnswer(answer, Local{}); !accepted || v.NACK || v.Formats[0].PayloadType != 96 || v.RemoteRTCP.Port() != 4003 {
		t.Errorf("%+v, %v", v, accepted)
	}
	if _, accepted := offer.WithOneCodec(video.H264).ReadAnswer(answer, Local{}); accepted {
		t.Error("another codec was accepted")
	}
	offer.Profile.Keying = SDES
	if _, accepted := offer.ReadAnswer(answer, Local{}); accepted {
		t.Error("a plain answer was accepted")
	}
}
