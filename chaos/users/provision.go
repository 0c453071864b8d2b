package users

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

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

// setup is the provisioning of a plan. Each stage needs those before it; its commands are independent.
type setup struct {
	*Player
	files string // a directory
}

func (p *Player) provision(ctx context.Context) error {
	if len(p.plan.Customers()) == 0 {
		return nil
	}
	dir, err := os.MkdirTemp("", "conclave-chaos-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	s := setup{p, dir}
	if err := s.writeFiles(); err != nil {
		return err
	}
	commands := func(all [][]string) func() error {
		return func() error { return inParallel(all, func(args []string) error { return p.Provision(ctx, args...) }) }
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
	for _, stage := range []func() error{commands(s.customers()), commands(s.offices()), rows("accounts", s.accounts()),
		rows("users", s.users()), rows("rooms", s.rooms()), commands(s.services()), commands(s.logins()), rows("numbers", s.numbers()), keys} {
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

func (s setup) file(name string) string { return filepath.Join(s.files, name) }

func (s setup) writeFiles() error {
	for name, r := range map[string]struct {
		sound model.Sound
		lasts time.Duration
	}{"music.wav": {model.Music, musicTime}, "greeting.wav": {model.Greeting, greetingTime}} {
		loop, sound := s.Crowd.Recording(int(r.sound)), tone.Sound{Rate: signature.Rate}
		for i := range int(r.lasts * signature.Rate / time.Second) {
			sound.Samples = append(sound.Samples, pcap.PCMU.Decode(loop[i%len(loop)]))
		}
		if err := sound.WriteWAV(s.file(name)); err != nil {
			return err
		}
	}
	return os.WriteFile(s.file("menu.yaml"), []byte(menuScript), 0o600)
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

func (s setup) customers() [][]string {
	all := [][]string{
		{"numbers", "add", s.accessNumber()},
		{"rules", "add", "trust", "--position", fmt.Sprint(s.Serial%1e9 + 1), "--called", s.trustedPattern()},
	}
	for i, site := range s.System.Sites() { // behind the trust rules of this run and of later ones
		position := fmt.Sprint(1e9 - s.Serial%1e6 - int64(i))
		source := s.System.Callers(cmp.Or(s.Location, site.Name))
		all = append(all, []string{"rules", "add", "digest", "--position", position, "--source", source.String()})
	}
	for _, c := range s.plan.Customers() {
		all = append(all, []string{"customers", "add", s.title(c)}, []string{"tariffs", "add", s.title(c), "--currency", "EUR"})
	}
	for _, e := range s.carriers() {
		all = append(all, []string{"carriers", "set", s.title(e.Name), s.phones[e.Name].device.Local().String()})
	}
	return all
}

func (s setup) offices() (all [][]string) {
	for _, c := range s.plan.Customers() {
		all = append(all, []string{"office", "set", s.title(c), "--ring-time", traffic.RingTime(c).String(), "--park-time", "10m"},
			[]string{"prompts", "upload", "music", s.file("music.wav"), "--customer", s.title(c)})
		for _, service := range model.Services {
			price := history.Price{Customer: c, Service: service, PerMinute: firstPrices[service]}
			s.prices = append(s.prices, price)
			if price.PerMinute > 0 {
				all = append(all, s.setRate(price))
			}
		}
	}
	for _, e := range s.carriers() {
		all = append(all, []string{"routes", "add", s.title(e.Name), "--number", "+" + s.outsideNumber(e.Name)})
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

func (s setup) services() (all [][]string) {
	for _, e := range s.targets(model.Queues) {
		all = append(all, []string{"groups", "add", s.queueName(e.Name), "--account", s.title(e.Name), "--kind", "queue",
			"--members", s.username(e.Name, 0), "--ring-time", "45s"})
	}
	for _, e := range s.targets(model.CallsMenu) {
		all = append(all, []string{"applications", "add", s.title(e.Name), "--account", s.title(e.Name), "--script", s.file("menu.yaml"),
			"--set", "owner=" + s.extension(e.Name)})
	}
	for _, e := range s.allUsers() {
		if e.Mailbox {
			all = append(all, []string{"voicemail", "set-greeting", s.username(e.Name, 0), s.file("greeting.wav")})
		}
	}
	return all
}

func (s setup) logins() (all [][]string) {
	for _, e := range s.targets(model.Queues) {
		all = append(all, []string{"groups", "login", s.queueName(e.Name), s.username(e.Name, 0)})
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
