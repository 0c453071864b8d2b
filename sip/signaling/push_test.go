package signaling

import (
	"context"
	"strings"
	"testing"
)

// pushing supports fcm. Its user has a second phone with a token.
type pushing struct{ Handler }

func (pushing) ServeRegister(_ context.Context, r *Register) ([]Registered, *Rejection) {
	rejection := r.AcceptPush(func(p Push) []string { return map[string][]string{"": {"fcm"}, "fcm": {"fcm"}}[p.Provider] })
	return []Registered{r.Contacts[0], {URI: "sip:bob@other;pn-prid=secret;transport=tcp"}}, rejection
}

func TestRegisterWithPush(t *testing.T) {
	e := serve(t, Config{}, pushing{})
	const app, caps = ";pn-provider=fcm;pn-prid=a:b", `*;+sip.pns="fcm"`
	for _, c := range []struct{ uri, more, granted, caps string }{
		{app, "", "3600", caps},
		{app, ";expires=31536000;+sip.pnsreg", "604800", caps + `;+sip.pnsreg="240"`},
		{app, ";expires=0", "0", caps},
		{app, "\r\nFeature-Caps: " + caps, "25", ""},
		{";pn-provider=apns;pn-prid=a", "", "25", ""},
		{";pn-provider", "", "25", caps},
		{";pn-provider=fcm", "", "25", caps},
	} {
		p, contact := newPeer(t, address0(e, "udp")), "<sip:bob@192.168.1.2"+c.uri+">"
		p.register(true, "Contact: "+contact+c.more)
		res := p.expect("REGISTER", 200)
		want := contact + ";expires=" + c.granted + " <sip:bob@other;transport=tcp>;expires=0"
		if strings.Join(res.all("contact"), " ") != want || res.get("feature-caps") != c.caps {
			t.Errorf("%+v gets %v", c, res.fields)
		}
	}
	p := newPeer(t, address0(e, "udp"))
	p.register(false, "Contact: <sip:bob@192.168.1.2"+app+">;expires=60")
	if res := p.expect("REGISTER", 423); res.get("min-expires") != "600" {
		t.Errorf("a short one gets %v", res.fields)
	}
}
