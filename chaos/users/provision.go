package users

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/crowd/signature"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/traffic"
	"github.com/conclave-voice/conclave/testenv/pcap"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const (
	greetingTime = 2 * time.Second
	// musicTime holds whole periods of a signature and whole packets, so that the loop has no seam.
	musicTime = 10240 * time.Millisecond
)

// firstPrices differ, so that a record of the wrong service is noticed. A call to another customer is free until a change.
var firstPrices = map[model.Service]int64{model.Incoming: 60_000, model.Outgoing: 120_000, model.Conferencing: 180_000, model.OnNet: 0}

const menuScript = `variables: {owner: nobody}
hooks:
  /:
    - {verb: answer}
    - {verb: gather, input: [digits], numDigits: 1, timeout: 120, actionHook: /chosen}
  /chosen:
    - {verb: dial, if: {digits: [1]}, target: [{type: user, name: "${owner}"}]}
`

// setup is the provisioning of a plan. Each stage needs those before it; its requests are independent.
type setup struct{ *Player }

func (p *Player) provision(ctx context.Context) error {
	if len(p.plan.Customers()) == 0 {
		return nil
	}
	s := setup{p}
	requests := func(all []admin.Request) func() error {
		return func() error { return s.provisionAll(ctx, all) }
	}
	rows := func(kind string, all [][]string) func() error {
		return func() error {
			if len(all) == 1 {
				return nil
			}
			return p.Import(ctx, kind, all)
		}
	}
	keys := func() error { return s.setKeys(ctx) }
	for _, stage := range []func() error{requests(s.customers()), requests(s.offices()), rows("accounts", s.accounts()),
		rows("sip-users", s.users()), rows("rooms", s.rooms()), requests(s.services()), requests(s.logins()),
		rows("numbers", s.numbers()), keys} {
		if err := stage(); err != nil {
			return err
		}
	}
	if err := s.setEmergencyRoutes(ctx); err != nil {
		return err
	}
	if err := s.setHours(ctx); err != nil {
		return err
	}
	if err := s.setOffices(ctx); err != nil {
		return err
	}
	return s.setMobiles(ctx)
}

func inParallel[T any](all []T, do func(T) error) error {
	var group errgroup.Group
	group.SetLimit(6)
	for _, one := range all {
		group.Go(func() error { return do(one) })
	}
	return group.Wait()
}

// provisionAll sends independent requests.
func (s setup) provisionAll(ctx context.Context, all []admin.Request) error {
	return inParallel(all, func(r admin.Request) error { return s.Provision(ctx, r) })
}

// lacks reports whether err says that the nodes are too old for a feature. It warns then, because the run does not test it.
func (p *Player) lacks(feature string, err error) bool {
	if !admin.Unsupported(err) {
		return false
	}
	p.Log.Warn("the run leaves out a feature that the nodes lack", "feature", feature, "error", err)
	return true
}

// leaveOut removes a party's episodes from the plan.
func (s setup) leaveOut(party string) {
	needsIt := func(story model.Episode) bool { return slices.Contains(story.Parties(), party) }
	s.plan.Episodes = slices.DeleteFunc(slices.Clone(s.plan.Episodes), needsIt)
}

// wav returns a file with a sound's signature.
func (s setup) wav(of model.Sound, lasts time.Duration) []byte {
	loop, sound := s.Crowd.Recording(int(of)), tone.Sound{Rate: signature.Rate}
	for i := range int(lasts * signature.Rate / time.Second) {
		sound.Samples = append(sound.Samples, pcap.PCMU.Decode(loop[i%len(loop)]))
	}
	return sound.WAV()
}

func (s setup) uploadPrompt(customer, name string, wav []byte) admin.Request {
	return admin.Upload(admin.Path("/prompts?customer=%s&name=%s&file=%s.wav", s.title(customer), name, name), wav)
}

func (s setup) editOffice(customer string, f admin.Fields) admin.Request {
	return admin.Patch(admin.Path("/customers/%s/office", s.title(customer)), f)
}

// targets are the parties that some verbs are aimed at.
func (s setup) targets(verbs ...model.Verb) []model.Endpoint {
	found := map[string]bool{}
	for _, e := range s.plan.Episodes {
		for _, step := range e.Steps {
			if slices.Contains(verbs, step.Verb) {
				found[step.Target] = true
			}
		}
	}
	var all []model.Endpoint
	for _, name := range slices.Sorted(maps.Keys(found)) {
		all = append(all, s.endpoints[name])
	}
	return all
}

func (s setup) carriers() []model.Endpoint {
	mobiles := s.mobiles()
	called := s.targets(model.Dials, model.Transfers)
	return append(slices.DeleteFunc(called, func(e model.Endpoint) bool { return e.IsUser() || slices.Contains(mobiles, e) }), mobiles...)
}

func (s setup) allUsers() []model.Endpoint {
	return slices.DeleteFunc(slices.Clone(s.plan.Endpoints), func(e model.Endpoint) bool { return !e.IsUser() })
}

func (s setup) customers() []admin.Request {
	all := []admin.Request{
		admin.Post("/numbers", admin.Fields{"number": s.accessNumber(), "language": "en"}),
		admin.Post("/call-rules", admin.Fields{"action": "trust", "position": s.Serial%1e9 + 1, "called": s.trustedPattern()}),
	}
	for i, site := range s.System.Sites() { // behind the trust rules of this run and of later ones
		position := 1e9 - s.Serial%1e6 - int64(i)
		source := s.System.Callers(cmp.Or(s.Location, site.Name))
		all = append(all, admin.Post("/call-rules", admin.Fields{"action": "digest", "position": position, "source": source.String()}))
	}
	for _, c := range s.plan.Customers() {
		all = append(all, admin.Post("/customers", admin.Fields{"name": s.title(c)}),
			admin.Post("/tariffs", admin.Fields{"name": s.title(c), "currency": "EUR", "waiting": "free"}))
	}
	for _, e := range s.carriers() {
		address := s.phones[e.Name].device.Local().String()
		all = append(all, admin.Put(admin.Path("/carriers/%s", s.title(e.Name)), admin.Fields{"address": address, "transport": "udp"}))
	}
	return all
}

func (s setup) offices() (all []admin.Request) {
	music := s.wav(model.Music, musicTime)
	for _, c := range s.plan.Customers() {
		all = append(all, s.editOffice(c, admin.Fields{"ringSeconds": traffic.RingTime(c).Seconds(), "parkSeconds": 600}),
			s.uploadPrompt(c, "music", music))
		for _, service := range model.Services {
			price := history.Price{Customer: c, Service: service, PerMinute: firstPrices[service]}
			s.prices = append(s.prices, price)
			if price.PerMinute > 0 {
				all = append(all, s.setRate(price))
			}
		}
	}
	for _, e := range s.carriers() {
		all = append(all, admin.Post("/routes", admin.Fields{"carrier": s.title(e.Name), "prefix": "+" + s.outsideNumber(e.Name), "weight": 1}))
	}
	return all
}

func (s setup) accounts() [][]string {
	rows := [][]string{{"name", "customer", "tariff", "balance", "calls to", "calls a day"}}
	for _, e := range s.allUsers() {
		rows = append(rows, []string{s.title(e.Name), s.title(e.Customer), s.title(e.Customer), "10000.00", "49", "10000.00"})
	}
	return rows
}

func (s setup) users() [][]string {
	rows := [][]string{{"username", "account", "password", "extension", "voice mail"}}
	for _, e := range s.allUsers() {
		mailbox := map[bool]string{true: "on", false: "off"}[e.Mailbox]
		rows = append(rows, []string{s.username(e.Name, 0), s.title(e.Name), s.phones[e.Name].password, s.extension(e.Name), mailbox})
	}
	return rows
}

// rooms have no sounds of their own, which would hide callers.
func (s setup) rooms() [][]string {
	rows := [][]string{{"name", "account", "code space", "guest code", "home site",
		"after cut", "moderated", "entry sound", "exit sound", "announce count", "music"}}
	for _, e := range s.targets(model.Joins) {
		rows = append(rows, []string{s.title(e.Name), s.title(e.Name), s.accessNumber(), s.roomCode(e.Name), scenario.SiteOf(e.Node),
			"bridge", "no", "none", "none", "no", "no"})
	}
	return rows
}

func (s setup) services() (all []admin.Request) {
	for _, e := range s.targets(model.Queues) {
		all = append(all, admin.Post("/groups", admin.Fields{"name": s.queueName(e.Name), "account": s.title(e.Name), "kind": "queue",
			"members": []string{s.username(e.Name, 0)}, "ringSeconds": 45}))
	}
	for _, e := range s.targets(model.CallsMenu) {
		all = append(all, admin.Post("/applications", admin.Fields{"name": s.title(e.Name), "account": s.title(e.Name), "script": menuScript,
			"variables": admin.Fields{"owner": s.extension(e.Name)}}))
	}
	greeting := s.wav(model.Greeting, greetingTime)
	for _, e := range s.allUsers() {
		if e.Mailbox {
			all = append(all, admin.Upload(admin.Path("/sip-users/%s/mailbox/greeting?file=greeting.wav", s.username(e.Name, 0)), greeting))
		}
	}
	return all
}

func (s setup) logins() (all []admin.Request) {
	for _, e := range s.targets(model.Queues) {
		agent := admin.Path("/groups/%s/agents/%s", s.queueName(e.Name), s.username(e.Name, 0))
		all = append(all, admin.Put(agent, admin.Fields{"loggedIn": true}))
	}
	return all
}

func (s setup) numbers() [][]string {
	rows := [][]string{{"number", "forward to", "account", "application", "room"}}
	forward := func(kind string, e model.Endpoint, to string) {
		rows = append(rows, []string{s.number(kind, e.Name), "sip:" + to + "@conclave", s.title(e.Name), "", ""})
	}
	for _, e := range s.allUsers() {
		forward(userFromOutside, e, s.username(e.Name, 0))
		forward(userFromPhones, e, s.username(e.Name, 0))
	}
	for _, e := range s.targets(model.Queues) {
		forward(queueFromOutside, e, s.queueName(e.Name))
	}
	for _, e := range s.targets(model.CallsMenu) {
		rows = append(rows, []string{s.number(menuFromOutside, e.Name), "", "", s.title(e.Name), ""})
	}
	for _, e := range s.targets(model.Joins) {
		rows = append(rows, []string{s.number(roomFromPhones, e.Name), "", "", "", s.title(e.Name)})
	}
	return rows
}
