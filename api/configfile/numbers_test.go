package configfile_test

import (
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestANumberWithoutAContactKeepsItsCustomersChoice(t *testing.T) {
	n, _ := newOffice(t)
	assigned := acme("numbers: [{number: +4989555020, forwarding: {account: acme}}]")
	n.wantChanges(n.apply(assigned), "add numbers +4989555020")
	call[object](n, "POST", "/groups", object{"name": "Chosen", "account": "acme"})
	call[object](n, "POST", "/rooms", object{"name": "Chosen", "account": "acme"})
	for _, kind := range []string{"group", "room"} {
		call[object](n, "PUT", "/numbers/4989555020/destination", object{kind: "Chosen"})
		n.wantChanges(n.apply(assigned))
		if got := call[v1.AccessNumber](n, "GET", "/numbers/4989555020", nil); got.GroupName+got.RoomName != "Chosen" {
			t.Errorf("the %s is gone: %+v", kind, got)
		}
	}
}
