package tenants

import (
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// firm is a customer with a tariff, an account and a token. Only its outbound calls have a price.
type firm struct {
	*world
	name, id, tariff, account, token string
	host                             string // of its phones
	talks                            bool   // its phones can be answered by a command
}

func (w *world) firm() *firm {
	n := serial.Add(1)
	f := &firm{world: w, name: "Firm" + unique(), host: fmt.Sprintf("127.%d.%d.9", 1+n/200, n%200)}
	f.id = w.send("", "POST /customers", `{"name":%q}`, f.name).ID
	f.tariff = w.send("", "POST /tariffs", `{"name":%q,"currency":"USD"}`, f.name).ID
	for service, price := range map[string]string{"incoming": "0", "conferencing": "0", "outgoing": "0.30"} {
		f.price(service, price)
	}
	f.account, f.token = f.addAccount(), f.addToken(`"role":"customer","customerId":%q`, f.id).Secret
	return f
}

func (f *firm) price(service, perMinute string) {
	f.send("", "PUT /tariffs/"+f.tariff+"/rates", `{"service":%q,"perMinute":%q,"firstSeconds":60,"nextSeconds":60}`, service, perMinute)
}

func (f *firm) addAccount() string {
	const body = `{"customerId":%q,"name":"%s-%s","tariffId":%q,"openingBalance":"100"}`
	id := f.send("", "POST /accounts", body, f.id, f.name, unique(), f.tariff).ID
	f.send("", "PATCH /accounts/"+id, `{"calls":{"to":["49"]}}`)
	return id
}

func (f *firm) addToken(fields string, args ...any) made {
	return f.send("", "POST /tokens", `{"name":"token%s",%s}`, unique(), fmt.Sprintf(fields, args...))
}

// user registers the phone of a new user of the first account. Its name begins with that of the firm.
func (f *firm) user() *party { return f.userOf(f.account) }

func (f *firm) userOf(account string) *party {
	name := strings.ToLower(f.name) + "u" + unique()
	f.send("", "PUT /sip-users/"+name, `{"account":%q,"password":%q}`, account, password)
	return f.register(name)
}

const password = "correct horse"

func (f *firm) register(name string) *party {
	p := &party{world: f.world, name: name, phone: f.openPhone(f.host)}
	var err error
	p.line, err = p.phone.Register(f.ctx, caller.Account{Server: f.sip, User: name, Password: password, Tone: phoneTone, Talks: f.talks})
	f.must(err)
	if f.sip.String() != f.node.SIP() {
		f.await("the API's node knows the registration", func() bool {
			_, user := f.ask("", "GET /sip-users/"+name, "")
			return strings.Contains(user, `"phones":[`)
		})
	}
	return p
}

// number returns a new access number with some fields.
func (f *firm) number(fields string, args ...any) string {
	number := "+4989" + unique() + "1234"
	f.send("", "POST /numbers", `{"number":%q,%s}`, number, fmt.Sprintf(fields, args...))
	return number
}

// numberOf returns a new number that leads to a user or a group, at the first account's cost.
func (f *firm) numberOf(name string) string {
	return f.number(`"forwarding":{"account":%q,"contact":"sip:%s@conclave"}`, f.account, name)
}

// group returns the name of a new group.
func (f *firm) group(fields string, args ...any) string {
	name := strings.ToLower(f.name) + "g" + unique()
	f.send(f.token, "POST /groups", `{"name":%q,"account":%q,%s}`, name, f.account, fmt.Sprintf(fields, args...))
	return name
}

// queue returns the number of a new queue, at which some agents have logged in.
func (f *firm) queue(agents ...*party) string {
	var members []string
	for _, agent := range agents {
		members = append(members, agent.name)
	}
	name := f.group(`"kind":"queue","members":["%s"]`, strings.Join(members, `","`))
	for _, member := range members {
		f.send(f.token, "PUT /groups/"+name+"/agents/"+member, `{"loggedIn":true}`)
	}
	return f.numberOf(name)
}

// room returns a new room and its own number.
func (f *firm) room() (id, number string) {
	space := f.number(`"customerId":%q`, f.id)
	const body = `{"name":"%s room","account":%q,"codeSpace":%q,"moderated":false}`
	id = f.send("", "POST /rooms", body, f.name, f.account, space[1:]).ID
	return id, f.number(`"roomId":%q`, id)
}

// script returns the number of a new application with some verbs.
func (f *firm) script(verbs string, args ...any) string {
	return f.application(`"script":%q`, `{"hooks":{"/":[`+fmt.Sprintf(verbs, args...)+`]}}`)
}

// hotline returns a number that answers, and waits.
func (f *firm) hotline() string { return f.script(`{"verb":"answer"},{"verb":"pause","length":80}`) }

func (f *firm) application(fields string, args ...any) string {
	id := f.send(f.token, "POST /applications", `{"name":"app%s","account":%q,%s}`, unique(), f.account, fmt.Sprintf(fields, args...)).ID
	return f.number(`"applicationId":%q`, id)
}

func (f *firm) forward(user *party, to string) {
	f.send(f.token, "PATCH /sip-users/"+user.name+"/forwarding", `{"always":%q}`, to)
}

// liveCall waits for a live call that matches.
func (f *firm) liveCall(matches func(v1.LiveCall) bool) (c v1.LiveCall) {
	f.Helper()
	f.await("the call is listed", func() bool {
		calls := list[v1.LiveCall](f.world, f.token, "/live-calls")
		i := slices.IndexFunc(calls, matches)
		if i >= 0 {
			c = calls[i]
		}
		return i >= 0
	})
	return c
}

func inbound(c v1.LiveCall) bool { return c.Direction == "in" && !c.AnsweredAt.IsZero() }

// records waits until the firm's calls have ended and are charged, and returns the usage records as the operator sees them.
func (f *firm) records() []v1.XDR {
	f.Helper()
	f.await("all calls are settled", func() bool {
		reserves := func(a v1.Account) bool { return a.Reserved != 0 }
		return len(list[v1.LiveCall](f.world, f.token, "/live-calls")) == 0 &&
			len(list[v1.Call](f.world, f.token, "/calls?outcome=in-progress")) == 0 &&
			!slices.ContainsFunc(list[v1.Account](f.world, f.token, "/accounts"), reserves)
	})
	return list[v1.XDR](f.world, "", "/xdrs?customer="+f.id)
}

// pays checks the sum of an account's records.
func (f *firm) pays(account, want string) {
	f.Helper()
	var sum money.Amount
	records := f.records()
	for _, x := range records {
		if x.AccountID == account {
			sum += x.Amount
		}
	}
	if sum != money.MustParse(want) {
		f.Errorf("the account pays %s, want %s: %+v", sum, want, records)
	}
}
