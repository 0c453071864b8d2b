package apitest

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/revision"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// onPostgreSQL is global because the tests of a process share it.
var onPostgreSQL = postgres.Template{Prepare: sqltest.Migrate}

// counted is a fixture on PostgreSQL. roundTrips counts those of a request, without the one for its token, which a far
// node finds in its replica.
func counted(t *testing.T) (f *fixture, roundTrips func(request func()) int) {
	dsn := onPostgreSQL.Copy(t)
	proxy := postgres.NewProxy(t, dsn)
	db := sqltest.Open(t, proxy.DSN())
	db.Revisions("n1").Record(func() func(context.Context, revision.Revision) { return func(context.Context, revision.Revision) {} })
	f = fixtureOn(t, db, false)
	f.reconfigure(func(c *backend.Config) { c.Copy = sqltest.Open(t, dsn) }) // a replica is local
	return f, func(request func()) int {
		before := proxy.RoundTrips()
		request()
		return proxy.RoundTrips() - before - 1
	}
}

func TestRoundTripsOfWrites(t *testing.T) {
	f, roundTrips := counted(t)
	rate := `{"prefix":"+49%d","perMinute":"0.01","firstSeconds":1,"nextSeconds":1}`
	var rates []string
	for i := range v1.MaxRates {
		rates = append(rates, fmt.Sprintf(rate, 1000+i))
	}
	id := "" // of what was added last
	for _, c := range []struct {
		most                 int
		token, request, body string
	}{
		{2, "operator", "POST /customers", `{"name":"Acme"}`},
		{3, "operator", "PATCH /customers/Acme", `{"name":"Acme Ltd"}`},
		{4, "operator", "POST /accounts", `{"name":"acme","customerId":"Acme Ltd","tariffId":"conferencing"}`},
		{3, "operator", "PATCH /accounts/acme", `{"creditLimit":"10"}`},
		{4, "operator", "POST /rooms", `{"name":"Sales","account":"account one"}`},
		{2, "operator", "PATCH /rooms/ID", `{"moderated":true}`},
		{2, "operator", "DELETE /rooms/ID", ""},
		{4, "customer", "POST /rooms", `{"name":"Sales","account":"account one","guestCode":"4711"}`},
		{3, "customer", "PATCH /rooms/ID", `{"guestCode":"4712","hostCode":"random"}`},
		{2, "operator", "POST /numbers", `{"number":"+49 89 1234567","roomId":"Sales"}`},
		{3, "operator", "PATCH /numbers/ID", `{"language":"de"}`},
		{4, "operator", "DELETE /numbers/ID", ""}, // with the accounts that show it
		{3, "operator", "PUT /sip-users/ann", `{"account":"acme","password":"long enough"}`},
		{4, "operator", "DELETE /sip-users/ann", ""}, // with its customer's references to it
		{2, "operator", "POST /tariffs", `{"name":"cheap","currency":"USD"}`},
		{4, "operator", "PUT /tariffs/cheap/rates", fmt.Sprintf(rate, 1)},
		{2, "operator", "POST /tariffs/cheap/rates", `{"rates":[` + strings.Join(rates, ",") + `]}`},
		{2, "operator", "POST /tokens", `{"name":"new","role":"operator"}`},
		{2, "operator", "DELETE /tokens/ID", ""},
		{2, "operator", "POST /call-rules", `{"position":5,"action":"trust","source":"192.0.2.0/24"}`},
		{5, "operator", "POST /applications", `{"name":"menu","account":"acme","url":"wss://calls.test/"}`},
		{5, "operator", "DELETE /applications/ID", ""},
		{5, "operator", "DELETE /accounts/acme", ""},
		{4, "operator", "DELETE /customers/Acme%20Ltd", ""},
	} {
		method, path, _ := strings.Cut(strings.Replace(c.request, "ID", id, 1), " ")
		n := roundTrips(func() {
			status, body := f.ask(c.token, method, rest.Prefix+path, c.body)
			if status >= http.StatusBadRequest {
				t.Fatalf("%s: %d %s", c.request, status, body)
			}
			if _, rest, found := strings.Cut(body, `"id":"`); found {
				id, _, _ = strings.Cut(rest, `"`)
			}
		})
		if n > c.most {
			t.Errorf("%s: %d round trips, want %d at most", c.request, n, c.most)
		}
	}
}

// Each line refers to other rows than the others do, and still they all share their round trips.
func TestRoundTripsOfImports(t *testing.T) {
	const lines, most = 600, 9
	f, roundTrips := counted(t)
	for _, c := range []struct{ kind, head, line, outcome string }{
		{"customers", "name", "c#", v1.LineNew},
		{"accounts", "name,customer,tariff,opening balance,low balance", "a#,c#,conferencing,10,1", v1.LineNew},
		{"numbers", "number,customer", "+49891#,c#", v1.LineNew},
		{"rooms", "name,account,guest code", "r#,a#,#", v1.LineNew},
		{"sip-users", "username,account,password", "u#,a#,long enough", v1.LineNew},
		{"numbers", "number,customer,code space", "+49892#,c#,49891#", v1.LineNew},
		{"accounts", "name,tariff,credit limit", "a#,spare,5", v1.LineChanged},
		{"numbers", "number,room", "+49891#,r#", v1.LineChanged},
		{"rooms", "name,account,guest code,host code", "r#,a#,9#,random", v1.LineChanged},
		{"sip-users", "username,account", "u#,account one", v1.LineChanged},
		{"rooms", "name,account,guest code", "r#,a#,9#", v1.LineSame},
		{"numbers", "number,code space", "+49892#,elsewhere", v1.LineRefused},
		{"rooms", "name,account", "x#,nobody #", v1.LineRefused},
	} {
		file := c.head + "\n"
		for i := range lines {
			file += strings.ReplaceAll(c.line, "#", fmt.Sprint(100000+i)) + "\n"
		}
		for _, query := range []string{"?dryRun=true", ""} {
			if query == "" && c.outcome == v1.LineRefused {
				continue
			}
			var got string
			n := roundTrips(func() { got = f.imported("operator", c.kind+query, file) })
			if strings.Count(got, " "+c.outcome) != lines {
				t.Fatalf("%s%s, %s: %.300s", c.kind, query, c.line, got)
			}
			if n > most {
				t.Errorf("%s%s, %s: %d round trips, want %d at most", c.kind, query, c.line, n, most)
			}
		}
	}
}
