package e2e

import (
	"encoding/json"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
)

// A user in a SIP domain signs in by its password, and then by the ticket of its session.
func TestSoftphonePageInASIPDomain(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	var account v1.Account
	must(t, json.Unmarshal([]byte(command(t, ctx, n, "accounts", "show", "conf1234", "-o", "json")), &account))
	command(t, ctx, n, "customers", "edit", account.CustomerID, "--domain", "acme.example.com")
	var settings v1.PhoneSettings
	must(t, json.Unmarshal([]byte(command(t, ctx, n, "users", "add", "201", "--account", "conf1234", "-o", "json")), &settings))
	bob := registeredLine(t, ctx, n, "bob", demoPassword)

	s := openSoftphone(t, ctx, n.API()+"/console/#/users")
	s.Shows("201@acme.example.com") // to the operator
	s.Open(n.API() + "/phone/")
	s.signIn("201@Acme.example.com", settings.Password)
	s.Click("main", "Messages")
	s.Shows("No voice messages.")
	s.Holds(`document.querySelector('#title').textContent === '201'`)
	s.Evaluate("sessionStorage.clear()")
	s.Open(n.API() + "/console/#/my-phone")
	s.Shows("SIP domain", "acme.example.com")

	s.Open(n.API() + "/phone/")
	s.Listen()
	s.lists("bob", "Available")
	s.dial("102")
	s.hangsUpOn(s.isAnsweredBy(bob))
	s.hangsUpOn(s.answers(bob, "201"))
}
