package push

import (
	"strings"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// The types of messages.
const (
	typeCall    store.EventType = "push.call"
	typeRefresh store.EventType = "push.refresh"
)

// message is the data of a request to a gateway.
type message struct {
	Provider string `json:"provider"`
	Param    string `json:"param,omitempty"`
	Token    string `json:"token"`
	TTL      int    `json:"ttlSeconds"`
	Call
}

// Call is what an app must show before it has the INVITE.
type Call struct {
	SIPCallID  string `json:"sipCallId,omitempty"`
	Caller     string `json:"caller,omitempty"` // empty if it is withheld
	CallerName string `json:"callerName,omitempty"`
}

// The services of APNs, as Linphone names them: pn-prid=A:voip&B:remote;pn-param=TEAM.BUNDLE.voip&remote.
const (
	voip   = "voip"
	remote = "remote"
)

// messageTo addresses a message. It has no token if the app cannot get it: iOS punishes an app for a VoIP push that shows no call.
func messageTo(app signaling.Push, kind store.EventType) message {
	m := message{Provider: app.Provider, Param: app.Param, Token: app.Token}
	if !strings.HasPrefix(app.Provider, "apns") {
		return m
	}
	bundle, unnamed := app.Param, remote
	if dot := strings.LastIndexByte(bundle, '.'); dot >= 0 {
		switch bundle[dot+1:] {
		case voip, voip + "&" + remote, remote + "&" + voip:
			bundle, unnamed = bundle[:dot], voip
		}
	}
	tokens := map[string]string{}
	for text := range strings.SplitSeq(app.Token, "&") {
		token, service, named := strings.Cut(text, ":")
		if !named {
			service = unnamed
		}
		tokens[service] = token
	}
	m.Param, m.Token = bundle, tokens[remote]
	if kind == typeCall && tokens[voip] != "" {
		m.Param, m.Token = bundle+"."+voip, tokens[voip]
	}
	return m
}
