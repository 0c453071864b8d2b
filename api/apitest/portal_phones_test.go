package apitest

import (
	"testing"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/office/presence"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

// onlyOnline has one user available, and the others offline.
type onlyOnline string

func (name onlyOnline) Of(_ store.CustomerID, u store.SIPUser) presence.Presence {
	if u.Username == string(name) {
		return presence.Presence{Status: presence.Available}
	}
	return presence.Presence{Status: presence.Offline}
}

func TestPortalDoesNotCountOfflineAgentsAsIdle(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	f.reconfigure(func(c *backend.Config) { c.Presence = onlyOnline("ann") })
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `}`, 200, ""},
		{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `}`, 200, ""},
		{"customer", "POST /groups", `{"account":"account one","name":"sales","kind":"queue","members":["ann","bob"]}`, 201, ""},
		{"customer", "PUT /groups/sales/agents/ann", `{"loggedIn":true}`, 200, `"status":"idle"}`},
		{"customer", "PUT /groups/sales/agents/bob", `{"loggedIn":true}`, 200, `"status":"idle","offline":true}`},
	})
	b := dialogUser{f.portal(t, "customer")}
	b.visit("queues")
	b.Holds("[...document.querySelectorAll('.agent-rows li')].map(li => li.children[1].textContent).join() === 'Idle,Offline'")
	b.Holds("[...document.querySelectorAll('.wall-figures div')].some(figure => figure.textContent === 'Agents idle1')")
}

func TestPortalOpensAScriptThatCannotBeChecked(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	b := dialogUser{f.portal(t, "customer")}
	b.Evaluate(`{
		const fetch = window.fetch;
		window.fetch = (url, options) => url.endsWith('/scripts/check')
			? Promise.resolve(new Response('{"detail":"timeout"}', { status: 422 })) : fetch(url, options);
	}`)
	b.visit("applications/new/attendant")
	b.Shows("not checked: timeout", "Add application")
}
