package apitest

import (
	"testing"

	"github.com/conclave-voice/conclave/api"
)

func TestSettingsOfAPBX(t *testing.T) {
	f := newFixture(t, false)
	const edit = "PATCH /sip-users/trunk"
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/trunk", `{` + loginOfOne + `}`, 200, ""},
		{"operator", edit, `{"pbxChannels":2}`, 422, "--pbx"},
		{"customer", edit, `{"pbx":true,"pbxFallback":"+49 (171) 123-4567"}`, 200, `"pbxFallback":"+491711234567"`},
		{"customer", edit, `{"pbxFallback":"112"}`, 422, "a whole telephone number"},
		{"customer", edit, `{"pbxAddress":"203.0.113.7"}`, 403, "only an operator"},
		{"operator", edit, `{"pbxAddress":"pbx.example.com"}`, 422, "must register"},
		{"operator", edit, `{"pbxAddress":"203.0.113.7","pbxChannels":2}`, 200, `"pbxAddress":"203.0.113.7:5060"`},
		{"customer", edit, `{"pbx":true,"pbxAddress":"203.0.113.7","pbxChannels":2}`, 200, ""},
		{"customer", edit, `{"pbx":false}`, 403, "only an operator"},
		{"operator", edit, `{"pbx":false}`, 200, ""},
		{"operator", "PUT /sip-users/next", `{` + loginOfOne + `,"pbx":true,"pbxAddress":"203.0.113.7"}`, 200, ""},
	})

	f.config.Cluster = withAnOlderNode{f.config.Cluster}
	f.handler = api.New(f.config)
	f.server.Config.Handler = f.handler
	f.exchanges([]exchange{{"customer", edit, `{"pbx":true}`, 409, "upgraded all nodes"}})
}
