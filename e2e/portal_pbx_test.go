package e2e

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
)

func TestPBXIsSetUpInThePortal(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	a := signInOfficeAdmin(t, ctx, startRun(t, ctx))
	togglePBX := func() {
		a.Holds("!!document.querySelector('dialog [name=pbx]')")
		a.Evaluate("{ const box = document.querySelector('dialog [name=pbx]'); box.closest('details').open = true; box.click() }")
	}
	a.Click("nav", "Employees")
	a.Click("main", "New phone or PBX")
	a.Type("dialog [name=name]", "Head office")
	a.Type("dialog [name=username]", "trunk")
	togglePBX()
	a.Type("dialog [name=pbxFallback]", "+49 171 1234567")
	a.Holds("!document.querySelector('dialog [name=pbxAddress]')")
	a.Click("dialog", "Add user")
	a.Shows("not shown again")
	a.confirm("Done")
	a.Shows("PBX offline")
	a.Click("tbody", "Head office")
	a.Shows("+491711234567")
	a.inspect("pbx")
	a.Click("main", "Phone settings")
	togglePBX()
	a.confirm("Save")
	a.Hides("Fallback number")
}
