package cli

import (
	"fmt"
	"reflect"

	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// carrierSIPFlags are the flags of `carriers set` that adapt requests to a carrier.
type carrierSIPFlags struct {
	sip    v1.CarrierSIP
	caFile string
}

func (c *carrierSIPFlags) bind(f *pflag.FlagSet) {
	s := &c.sip
	f.StringVar(&s.FromDomain, "from-domain", "", "`HOST` in From; default: the carrier's with --register, or else the node's address")
	f.StringVar(&s.FromUser, "from-user", "", "fixed `USER` in From; the caller ID is then only in the identity header")
	f.StringVar(&s.IdentityHeader, "identity-header", "", "asserted (P-Asserted-Identity, the default), preferred "+
		"(P-Preferred-Identity) or none")
	f.StringVar(&s.Privacy, "privacy", "", "how a number is withheld: anonymous (Privacy: id and an anonymous From, the default) "+
		"or header (Privacy: id alone)")
	f.StringVar(&s.ForwardedCallerID, "forwarded-caller-id", "", "caller ID of forwarded and transferred calls: original (the caller's, "+
		"the default), own (the customer's) or own-identity (the caller's in From, the customer's in the identity header)")
	f.StringVar(&s.Proxy, "proxy", "", "`HOST[:PORT]` of an outbound proxy")
	f.StringVar(&s.Login, "login", "", "`NAME` in digest credentials; default: the user name")
	f.StringArrayVar(&s.Headers, "header", nil, "extra `HEADER` of each INVITE, such as \"X-Account: 1234\"; may be repeated")
	f.StringVar(&s.Redirects, "redirects", "", "which 3xx responses to follow: off (the default), same-number, or any-number "+
		"that the account may call and that costs no more")
	f.StringSliceVar(&s.RedirectHosts, "redirect-hosts", nil, "`HOST,...` or networks to which it may redirect besides its own; "+
		"they get no credentials")
	f.StringVar(&s.SRTP, "srtp", "", "keying of SRTP: sdes, dtls or off; default: sdes with --transport tls, or else off")
	f.StringVar(&s.TLSName, "tls-name", "", "`NAME` that its certificate must have; default: the host of --proxy or of ADDRESS")
	f.BoolVar(&s.TLSWildcard, "tls-wildcard", false, "accept a wildcard certificate, which RFC 5922 forbids")
	f.StringVar(&c.caFile, "tls-ca-file", "", "`FILE` with the PEM certificates of the only CAs that may sign its certificate; "+
		"default: the node's CAs")
}

// settings returns what to send for the carrier at path. It is nil if there is nothing to set or to reset, because a node of the
// previous release refuses the field.
func (c *carrierSIPFlags) settings(t task, path string) (*v1.CarrierSIP, error) {
	if c.caFile != "" {
		text, err := readFile(c.caFile)
		if err != nil {
			return nil, fmt.Errorf("--tls-ca-file: %w", err)
		}
		if len(text) == 0 {
			return nil, fmt.Errorf("--tls-ca-file %s is empty; name a file with certificates in PEM", c.caFile)
		}
		c.sip.TLSCA = string(text)
	}
	if !reflect.ValueOf(c.sip).IsZero() {
		return &c.sip, nil
	}
	old, err := client.Get[v1.Carrier](t, t.node, path, nil)
	if client.IsNotFound(err) || err == nil && reflect.ValueOf(old.SIP).IsZero() {
		return nil, nil
	}
	return &c.sip, err
}
