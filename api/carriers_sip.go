package api

import (
	"net/http"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/store"
)

func carrierSIPView(s store.CarrierSIP) v1.CarrierSIP {
	return v1.CarrierSIP{
		FromDomain: s.FromDomain, FromUser: s.FromUser, IdentityHeader: string(s.Identity), Privacy: string(s.Privacy),
		Proxy: s.Proxy, Login: s.Login, Headers: s.Headers, Redirects: string(s.Redirects), RedirectHosts: s.RedirectHosts,
		SRTP: string(s.SRTP), TLSName: s.TLSName, TLSWildcard: s.TLSWildcard, TLSCA: s.TLSCA,
	}
}

func carrierSIPOf(v v1.CarrierSIP) (store.CarrierSIP, error) {
	for _, host := range v.RedirectHosts {
		if !routing.IsHost(host) {
			return store.CarrierSIP{}, problem.New(http.StatusUnprocessableEntity,
				"redirect hosts: %.64q is not a network, address or host name; write 192.0.2.0/24, gw.example.net or *.example.net", host)
		}
	}
	return store.CarrierSIP{
		FromDomain: v.FromDomain, FromUser: v.FromUser, Identity: store.IdentityHeader(v.IdentityHeader),
		Privacy: store.CarrierPrivacy(v.Privacy), Proxy: v.Proxy, Login: v.Login, Headers: v.Headers,
		Redirects: store.RedirectPolicy(v.Redirects), RedirectHosts: v.RedirectHosts,
		SRTP: store.SRTPKeying(v.SRTP), TLSName: v.TLSName, TLSWildcard: v.TLSWildcard, TLSCA: v.TLSCA,
	}, nil
}
