package apitest

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/sip/screening"
)

func TestUserListsOfOtherSystems(t *testing.T) {
	const freePBX = `extension,password,name,voicemail,outboundcid,id,tech,namedpickupgroup,secret,voicemail_enable,voicemail_email
201,1234,"Desk, Front",default,"""Acme"" <5550100>",201,pjsip,"sales,support",made-up-secret,yes,desk@example.com
202,,Store,novm,,202,pjsip,,short,,
`
	const v18 = "Number,FirstName,LastName,AuthID,AuthPassword,EnableVoicemail\n301,Ann,Lee,k3x9a1,made-up-secret,1\n"
	const v20 = "Number,FirstName,LastName,VMEnable,Disabled,DisableExternalCalls\n301,Ann,Lee,1,0,0\n302,Hall,,0,0,1\n303,Gone,,1,1,0\n"
	const one, two = "sip-users?account=account+one", "sip-users?account=account+two"
	f := newFixture(t, false)
	for _, c := range []struct {
		path, file string
		want       []string
	}{
		{"sip-users", freePBX, []string{"a list from FreePBX names no account"}},
		{"rooms?prefix=x", "name\nBoard\n", []string{"only to SIP users"}},
		{one, freePBX, []string{`"new":2`, `"ignored":["password","id","tech"]`, "first pickup group is read: line 2",
			"characters are not read: line 3", "shows once: line 3", "import the list again: line 2"}},
		{one, "extension,tech,outboundcid\n203,pjsip,Acme <18001>\n204,pjsip,18002\n", []string{`"new":"18001"`, "list again: line 3"}},
		{one, freePBX, []string{`"new":0,"changed":1,"same":1`}},
		{two, freePBX, []string{"a user of another account has this name"}},
		{two + "&prefix=two-", freePBX, []string{`"name":"two-201","outcome":"new"`}},
		{one, "extension,tech,name\n-,-,Hall\n", []string{"the username is missing"}},
		{one + "&prefix=a+b", freePBX, []string{"pattern"}},
		{one, v18, []string{`"new":1`, `"ignored":["AuthID"]`}},
		{one, v20, []string{`"new":1,"changed":0,"same":1`, "disabled users are left out: line 4"}},
		{one, "Number,FirstName,MobileNumber\n304,Bo,\n305,Cy,+491711234567\n", []string{`"new":2`, `--mobile NUMBER): line 3"`}},
	} {
		_, text := f.upload("operator", c.path, c.file)
		for _, want := range c.want {
			if !strings.Contains(text, want) {
				t.Errorf("%s: no %s in %s", c.path, want, text)
			}
		}
	}
	f.exchanges([]exchange{
		{"customer", "GET /sip-users/201", "", 200, `"Desk, Front","extension":"201","pickupGroup":"sales","voiceMail":"on","email":"desk@`},
		{"customer", "GET /sip-users/305/forwarding", "", 200, `"mobile":""`},
		{"customer", "GET /sip-users/202", "", 200, `"voiceMail":"off"`},
		{"customer", "GET /sip-users/302", "", 200, `"callsOut":false,"name":"Hall","extension":"302","voiceMail":"off"`},
	})
	for _, name := range []string{"201", "301", "two-201"} {
		u, err := f.store.SIPUser(f.Context(), "conclave", name)
		if want, _ := screening.HA1(name, "conclave", "made-up-secret"); err != nil || u.HA1MD5 != want {
			t.Errorf("%s has another password; %v", name, err)
		}
	}
}
