package apitest

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/fields"
)

// withoutATable are the reasons for which operations that add or change something have no table of fields.
var withoutATable = map[string]string{
	"a command to a call or a conference": "jambonz-update-call control-conference open-breakout-rooms control-participant",
	"a command to the cluster":            "drain-node drain-site force-site edit-setup add-erasure",
	"a step of signing in":                "set-authenticator choose-password change-password sign-in-by-provider",
	"the state of a phone or a mailbox":   "put-agent-login put-night-key edit-voice-message put-mailbox-pin put-mailbox-listeners",
	"it chooses a number's destination":   "put-number-destination",
	"it edits a person and a SIP user":    "add-employee edit-employee",
	"it links a room to a person":         "set-room-owner",
}

// Package fields checks that a table has all fields of its requests.
func TestEveryEditHasATable(t *testing.T) {
	described := map[any]bool{}
	for _, table := range fields.All() {
		for _, request := range table.Requests {
			described["#/components/schemas/"+reflect.TypeOf(request).Name()] = true
		}
	}
	exempt := strings.Fields(strings.Join(slices.Collect(maps.Values(withoutATable)), " "))
	for name, op := range newFixture(t, false).operations() {
		body, isJSON := op.RequestBody.Content["application/json"]
		edits := strings.HasPrefix(name, "PATCH ") || strings.HasPrefix(name, "PUT ") || strings.HasPrefix(op.OperationID, "add-")
		switch lacks := isJSON && edits && !described[body.Schema["$ref"]]; {
		case lacks && !slices.Contains(exempt, op.OperationID):
			t.Errorf("%s: add its request type to a table of package fields, or state a reason in withoutATable", name)
		case !lacks && slices.Contains(exempt, op.OperationID):
			t.Errorf("%s needs no entry in withoutATable", op.OperationID)
		}
	}
}
