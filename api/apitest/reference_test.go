package apitest

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/testenv/generated"
)

const apiIntroduction = "# API operations\n\n" +
	"Paths are relative to `/api/v1`. Each node serves the parameters, bodies and errors of all operations at `/api/v1/openapi.json`.\n" +
	"[Administration](../operator/administration.md#the-api) has a first request, and explains paging.\n\n" +
	"The last column names the [roles](../integrator/tokens.md) besides the operator that may use an operation, for their own objects.\n"

// audiences abbreviates the sentences with which the descriptions of operations end.
var audiences = []struct{ sentence, who string }{
	{auth.Public.Requirement(), "anyone"},
	{auth.Manager.Requirement(), "reseller, customer"},
	{auth.Reader.Requirement(), "reseller, customer, read-only"},
	{rest.AlsoResellers, "reseller"},
	{rest.AlsoAccounts, "account"},
	{rest.AlsoUsers, "SIP user"},
	{rest.AlsoOwners, "room's owner"},
	{rest.AlsoReceptionists, "receptionist"},
}

func TestReferencePage(t *testing.T) {
	t.Parallel()
	operations, rows := newFixture(t, false).operations(), map[string]string{}
	byPath := func(a, b string) int {
		return cmp.Or(cmp.Compare(strings.Fields(a)[1], strings.Fields(b)[1]), cmp.Compare(a, b))
	}
	for _, request := range slices.SortedFunc(maps.Keys(operations), byPath) {
		op := operations[request]
		var who []string
		for _, a := range audiences {
			if strings.Contains(op.Description, a.sentence) {
				who = append(who, a.who)
			}
		}
		rows[op.Tags[0]] += generated.Row("`"+strings.Replace(request, rest.Prefix, "", 1)+"`", op.Summary, strings.Join(who, ", "))
	}
	page := apiIntroduction + generated.Notice
	for _, tag := range slices.Sorted(maps.Keys(rows)) {
		page += generated.Table(tag, "request", "purpose", "also for") + rows[tag]
	}
	generated.Check(t, "../../docs/reference/api.md", page)
}
