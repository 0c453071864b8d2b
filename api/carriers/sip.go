package carriers

import (
	"net/http"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/store"
)

func carrierSIPView(s store.CarrierSIP) v1.CarrierSIP {
	return v1.CarrierSIP{
		FromDomain: s.FromDomain, FromUser: s.FromUser, IdentityHeader: string(s.Identity), Privacy: string(s.Privacy),
		Proxy: s.Proxy, Login: s.Login, Headers: s.Headers, Redirects: string(s.Redirects), RedirectHosts: s.RedirectHosts,
		SRTP: string(s.SRTP), TLSName: s.TLSName, TLSWildcard: s.TLSWildcard, TLSCA: s.TLSCA, ForwardedCallerID: string(s.Forwarded),
	}
}

func (h carrierResource) sipOf(v v1.CarrierSIP) (store.CarrierSIP, error) {
	if v.ForwardedCallerID != "" && v.ForwardedCallerID != string(store.ForwardedOriginal) {
		if err := h.cluster.Supports(membership.ForwardedCallerID); err != nil {
			return store.CarrierSIP{}, problem.New(http.StatusConflict, "%s", err)
		}
	}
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
		Forwarded: store.ForwardedCallerID(v.ForwardedCallerID),
	}, nil
}
