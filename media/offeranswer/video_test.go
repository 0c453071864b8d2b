package offeranswer

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/media/codec"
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
		if v, found := ReadVideo(offer, audio, false); found && len(v.Formats.ForRooms()) > 0 {
			v.Formats = v.Formats.ForRooms()
			answer = v.Write(6002, nil, &v.Keys).Into(answer)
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
	offer := NewVideoLine(DecodeVideoFormats("VP8", "H264"), Local{})
	if v, accepted := offer.ReadAnswer(answer, Local{}); !accepted || v.NACK || v.Formats[0].PayloadType != 96 || v.RemoteRTCP.Port() != 4003 {
		t.Errorf("%+v, %v", v, accepted)
	}
	if _, accepted := NewVideoLine(DecodeVideoFormats("H264"), Local{}).ReadAnswer(answer, Local{}); accepted {
		t.Error("another codec was accepted")
	}
	offer.Profile.Keying = SDES
	if _, accepted := offer.ReadAnswer(answer, Local{}); accepted {
		t.Error("a plain answer was accepted")
	}
}

func TestVideoFormatsBetweenTwoParties(t *testing.T) {
	for _, tt := range []struct{ own, other, want string }{
		{"H264 99", "H264 97 packetization-mode=0", "H264 99 profile-level-id=42000a"},
		{"H264 99 profile-level-id=428028;sprop-parameter-sets=AAAA", "H264 97 sprop-parameter-sets=Z0I=,aM4=; Profile-Level-Id=42e00d",
			"H264 99 profile-level-id=42800d;sprop-parameter-sets=Z0I=,aM4="},
		{"H264 99 profile-level-id=640028", "H264 97 profile-level-id=640033;level-asymmetry-allowed=1", "H264 99 profile-level-id=640028"},
		{"H265 99 level-id=120", "h265 97 sprop-vps=QAE=;sprop-sps=a.b", "H265 99 level-id=93;sprop-vps=QAE="},
		{"H263 34", "H263 34 QCIF=1 CIF=2", "H263 34 QCIF=1;CIF=2"},
		{"VP9 99", "VP9 97 x=<y>\r\nmax-fr=30;max-fr=1;z=" + strings.Repeat("a", maxFmtp), "VP9 99 max-fr=30"},
		{"AV1 99", "AV1 97 profile=0", "AV1 99 profile=0"},
		{"VP9 99", "VP9 99 profile-id=2", ""},
		{"H264 99", "H264 99 packetization-mode=1", ""},
		{"H264 99", "H264 99 profile-level-id=4d001f", ""},
		{"H264 99", "H264 99 profile-level-id=zz", ""},
	} {
		own, got := DecodeVideoFormats(tt.own)[0], ""
		if other := DecodeVideoFormats(tt.other); other.Has(own.Codec) {
			got = VideoFormats{own.Facing(other[0])}.Encode()[0]
		}
		if got != tt.want || len(VideoFormats{own}.ForRooms()) > 0 {
			t.Errorf("%q with %q: %q, want %q and none in a room", tt.own, tt.other, got, tt.want)
		}
	}
}

func TestVideoFormatsAreBounded(t *testing.T) {
	offer := videoSession + pcmuLine + "m=video 4002 RTP/AVP 34 96 97 98 99 100\n"
	for i, name := range []string{"rtx", "H265", "VP9", "AV1", "VP8"} {
		offer += fmt.Sprintf("a=rtpmap:%d %s/90000\na=fmtp:%[1]d x=%0390[1]d\n", 96+i, name)
	}
	v, _ := ReadVideo([]byte(offer), Local{}, false)
	got := ""
	for _, f := range v.Formats.NumberedBeside(DecodeVideoFormats("H264 127")) {
		got += fmt.Sprint(f.Codec.Encoding(), ":", f.PayloadType, " ")
	}
	if got != "H263:34 H265:96 VP9:97 VP8:120 " {
		t.Error(got)
	}
}

func TestAddedVideoKeepsTheOrderOfStreams(t *testing.T) {
	const refusedVideo, refusedFax = "m=video 0 RTP/AVP 96\r\n", "m=image 0 udptl t38\r\n"
	for want, refused := range []Refused{
		{Before: refusedVideo}, {}, {After: refusedFax}, {Before: refusedFax, After: refusedFax + refusedVideo},
	} {
		if got := NewVideoLine(nil, Local{Refused: refused}).Index; got != want {
			t.Errorf("beside %q: %d, want %d", refused, got, want)
		}
	}
}
