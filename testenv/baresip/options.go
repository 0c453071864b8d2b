package baresip

import (
	"cmp"
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Codec is a codec by baresip's name.
type Codec string

// The codecs of the modules that are loaded.
const (
	PCMU Codec = "PCMU/8000/1"
	PCMA Codec = "PCMA/8000/1"
	G722 Codec = "G722/16000/1"
	// Opus has two channels in SDP, always (RFC 7587 section 4.1); baresip names it by those that it encodes.
	Opus Codec = "opus/48000/1"
)

// Encryption is a kind of SRTP by baresip's name.
type Encryption string

const (
	SDES Encryption = "srtp-mand"
	DTLS Encryption = "dtls_srtp"
)

// Options configure a phone.
type Options struct {
	Name   string           // user part of its address, and of its log's name; default "phone"
	Local  string           // its address; default 127.0.0.1
	In     *netns.Namespace // that has the address; nil: the test's own
	TCP    bool             // SIP over TCP and not UDP
	TLS    bool             // or over TLS; it accepts any certificate
	Codecs []Codec          // offered, best first; default PCMU, PCMA

	// Encryption is the requested media encryption; default none. With ICE it runs connectivity checks, and multiplexes RTCP with RTP.
	Encryption Encryption
	ICE        bool

	Certificate        string // a file with its TLS certificate and key
	Username, Password string // for digest challenges
	Domain             string // of its address, which makes Registrar its outbound proxy
	Registrar          string // HOST:PORT to register with, for Name; default none
	SecondRegistrar    string // to which it keeps a flow too, by RFC 5626

	// Tone is the frequency in Hz of the sine that it sends, at -20 dBFS; 0 is silence. Speaks is looped instead: at 16,000 Hz if G722 is
	// the first codec, at 48,000 Hz if it is Opus, else at 8,000 Hz.
	Tone   float64
	Speaks tone.Sound
	// TalkTime is the length of its audio; default 3 min.
	TalkTime time.Duration

	// Camera makes it a video phone that sends a picture of this colour. VideoCodecs are its codecs; default VP8.
	Camera      Colour
	VideoCodecs []VideoCodec

	// Colleague is a user at the Registrar. The phone then publishes its presence, watches that user's, and sends messages to it.
	Colleague string

	InfoDigits  bool // send digits as SIP INFO, not as RFC 4733 events
	MessageLamp bool // subscribes to message-summary, and reports MessageWaiting
	Answers     bool // takes every call at once
	EarlyMedia  bool // responds to every call with 183, and listens without speaking or answering
}

func (o Options) withDefaults() Options {
	if o.Name == "" {
		o.Name = "phone"
	}
	if o.Local == "" {
		o.Local = "127.0.0.1"
	}
	if len(o.Codecs) == 0 {
		o.Codecs = []Codec{PCMU, PCMA}
	}
	if len(o.VideoCodecs) == 0 {
		o.VideoCodecs = []VideoCodec{VP8}
	}
	if o.TalkTime == 0 {
		o.TalkTime = 3 * time.Minute
	}
	return o
}

// rate returns the sample rate of sent and recorded audio.
func (o Options) rate() int {
	switch o.Codecs[0] {
	case G722:
		return 16000
	case Opus:
		return 48000
	}
	return 8000
}

// voice returns all the audio to send.
func (o Options) voice(t testing.TB) tone.Sound {
	t.Helper()
	once := o.Speaks
	if len(once.Samples) == 0 {
		once = tone.Silence(o.rate(), o.TalkTime)
		if o.Tone != 0 {
			once = tone.Sine(o.rate(), o.Tone, -20, o.TalkTime)
		}
	}
	if once.Rate != o.rate() {
		t.Fatalf("%s speaks at %d Hz, but %s needs %d Hz", o.Name, once.Rate, o.Codecs[0], o.rate())
	}
	all := once
	for all.Duration() < o.TalkTime {
		all = tone.Join(all, once)
	}
	return all
}

// ports of one phone.
type ports struct {
	sip     int // and the next one, which baresip takes for TLS
	control int
	rtp     int // the first of rtpPorts
}

const rtpPorts = 16

// configuration is baresip's file "config". Values are separated by tabs.
func (o Options) configuration(p ports, voice, recordings string) string {
	address := func(port int) string { return net.JoinHostPort(o.Local, strconv.Itoa(port)) }
	certificate := ""
	if o.Certificate != "" {
		certificate = "sip_certificate\t" + o.Certificate
	}
	presence := ""
	if o.Colleague != "" {
		presence = "module_app\tcontact.so\nmodule_app\tpresence.so"
	}
	return strings.Join([]string{
		"sip_listen\t" + address(p.sip),
		"net_interface\t" + o.Local, // must be an address, or it looks for others
		certificate,
		"audio_source\taufile," + voice,
		// A bridge with an unused end paces audio like a sound card.
		"audio_player\taubridge,nobody",
		"audio_alert\taubridge,alert",
		fmt.Sprintf("ausrc_srate\t%d", o.rate()),
		fmt.Sprintf("auplay_srate\t%d", o.rate()),
		"ausrc_channels\t1",
		"opus_stereo\tno",
		"opus_sprop_stereo\tno",
		"opus_inbandfec\tyes",
		"audio_level\tno",
		fmt.Sprintf("rtp_ports\t%d-%d", p.rtp, p.rtp+rtpPorts-1),
		"call_max_calls\t4",
		"module_path\t/usr/lib/baresip/modules",
		// It must be first: baresip 1.0 subscribes in an endless loop if it has registered within 1 ms of loading this module.
		map[bool]string{true: "module\tmwi.so"}[o.MessageLamp],
		"module\tg711.so",
		"module\tg722.so",
		"module\topus.so",
		"module\tsrtp.so",
		map[Encryption]string{DTLS: "module\tdtls_srtp.so"}[o.Encryption], // it makes a key for RSA, which takes long
		"module\tice.so",
		"rtcp_mux\t" + map[bool]string{true: "yes", false: "no"}[o.ICE],
		"module\taufile.so",
		"module\taubridge.so",
		"module\tsndfile.so",
		o.videoConfiguration(),
		"snd_path\t" + recordings,
		"module_tmp\tuuid.so",
		"module_tmp\taccount.so",
		presence,
		"module_app\tmenu.so",
		"module_app\tctrl_tcp.so",
		"ctrl_tcp_listen\t127.0.0.1:" + strconv.Itoa(p.control),
	}, "\n") + "\n"
}

func (o Options) transport() string {
	switch {
	case o.TLS:
		return "tls"
	case o.TCP:
		return "tcp"
	}
	return "udp"
}

// account is baresip's file "accounts".
func (o Options) account(p ports) string {
	host, interval := net.JoinHostPort(o.Local, strconv.Itoa(p.sip)), 0
	if o.Registrar != "" {
		host, interval = cmp.Or(o.Domain, o.Registrar), 60
	}
	password, username := "none", o.Name // it asks on the terminal for an empty password
	if o.Username != "" {
		username, password = o.Username, o.Password
	}
	codecs := make([]string, len(o.Codecs))
	for i, c := range o.Codecs {
		codecs[i] = string(c)
	}
	account := fmt.Sprintf("<sip:%s@%s;transport=%s>;auth_user=%s;auth_pass=%s;regint=%d;audio_codecs=%s",
		o.Name, host, o.transport(), username, password, interval, strings.Join(codecs, ","))
	if o.Domain != "" {
		account += fmt.Sprintf(`;outbound="sip:%s;transport=%s"`, o.Registrar, o.transport())
	}
	if o.SecondRegistrar != "" {
		account += fmt.Sprintf(`;sipnat=outbound;outbound1="sip:%s;transport=%s";outbound2="sip:%s;transport=%[2]s"`, o.Registrar, o.transport(), o.SecondRegistrar)
	}
	if o.Encryption != "" {
		account += ";mediaenc=" + string(o.Encryption)
	}
	if o.ICE {
		account += ";medianat=ice"
	}
	if o.Colleague != "" {
		account += ";pubint=600"
	}
	if o.InfoDigits {
		account += ";dtmfmode=info"
	}
	if o.Answers {
		account += ";answermode=auto"
	}
	if o.EarlyMedia {
		account += ";answermode=early"
	}
	return account + "\n"
}
