package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/crowd"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/lab"
)

// fixtures are the objects that callers need. Each run has its own, so that an existing system can serve successive runs.
type fixtures struct {
	name   string // of the customer and the account, and the prefix of room names
	number string // the access number
	rooms  []room
}

// room is a room with its codes.
type room struct {
	scenario.Room
	number      string
	guest, host string
	couple      chan *crowd.Caller // the first two, who talk in private
	takers      chan placeTaker    // with room for all Places
	mixed       string             // the mixing node of another conference server; empty: see the database
}

// code returns the access code for a role.
func (r room) code(role history.Role) string {
	if role == history.Moderator {
		return r.host
	}
	return r.guest
}

// in returns a room's name in the system under test.
func (f fixtures) in(room string) string { return f.name + " " + room }

// The run's account, in millionths.
var tariff = history.Tariff{PerMinute: 50_000, Minimum: time.Minute}

const openingBalance = 1_000_000 * 1e6

// money formats millionths for the API.
func money(millionths int64) string { return fmt.Sprintf("%d.%06d", millionths/1e6, millionths%1e6) }

// provision creates a funded account, an access number with trusted callers, and the rooms.
func (r *runner) provision(ctx context.Context) error {
	if r.system.Store() == nil {
		if r.HasLoad() {
			return errors.New("a load needs Conclave's database, and this is another conference server: choose a scenario without load")
		}
		if len(r.Office) > 0 || r.HasUsers() {
			return errors.New("users need Conclave's API, and this is another conference server: choose a scenario without users and office")
		}
		if r.Payments > 0 {
			return errors.New("payments need Conclave's API, and this is another conference server: choose a scenario without them")
		}
		return r.borrow(r.system.Rooms())
	}
	second := r.seen.Began.Unix()
	r.name, r.number = fmt.Sprintf("chaos %d", second), fmt.Sprintf("1866%07d", second%1e7)
	r.seen.Tariff = tariff
	by := r.system.Sites()[0].Nodes[0].Name
	if err := r.openAccount(ctx, by); err != nil {
		return fmt.Errorf("provision the system: %w", err)
	}
	for i, known := range r.AllRooms() {
		next := room{Room: known, number: r.number, guest: strconv.Itoa(200001 + i), host: strconv.Itoa(700001 + i),
			couple: make(chan *crowd.Caller, 2)}
		next.takers = make(chan placeTaker, len(known.Places))
		if err := r.make(ctx, by, r.addRoom(next)); err != nil {
			return fmt.Errorf("create room %s: %w", known.Name, err)
		}
		r.rooms = append(r.rooms, next)
		r.seen.Rooms = append(r.seen.Rooms, history.Room{Name: known.Name, Codes: []string{next.guest, next.host}, Home: known.Home,
			Grace: known.Grace, Bridge: known.Bridge, Recorded: known.Record})
	}
	if r.HasLoad() {
		return r.provisionLoad(ctx, by)
	}
	return nil
}

// openAccount creates the run's customer, tariff, account and access number.
func (r *runner) openAccount(ctx context.Context, by string) error {
	if err := r.make(ctx, by, admin.Post("/customers", admin.Fields{"name": r.name})); err != nil {
		return err
	}
	var customer string
	err := lab.Retry(ctx, func() (err error) {
		customer, err = r.system.API(by).ID(ctx, "customers", r.name)
		return err
	})
	if err != nil {
		return err
	}
	return r.make(ctx, by,
		admin.Post("/tariffs", admin.Fields{"name": r.name, "currency": "EUR", "waiting": "free"}),
		admin.Put(admin.Path("/tariffs/%s/rates", r.name), admin.Fields{"service": "conferencing", "perMinute": money(tariff.PerMinute),
			"firstSeconds": tariff.Minimum.Seconds(), "nextSeconds": 1}),
		admin.Post("/accounts", admin.Fields{"name": r.name, "customerId": customer, "tariffId": r.name,
			"openingBalance": money(openingBalance)}),
		// Enough credit for any scenario's callers in a database outage.
		admin.Patch(admin.Path("/accounts/%s", r.name), admin.Fields{"offlineCredit": "100000.00"}),
		admin.Post("/numbers", admin.Fields{"number": r.number, "language": "en"}),
		admin.Post("/call-rules", admin.Fields{"action": "trust", "position": r.seen.Began.Unix() % 1e9, "called": r.number + "*"}))
}

// addRoom names only the features that the room uses, because an older release refuses a field that it does not know.
func (f fixtures) addRoom(r room) admin.Request {
	fields := admin.Fields{"name": f.in(r.Name), "account": f.name, "codeSpace": f.number, "homeSite": r.Home,
		"guestCode": r.guest, "hostCode": r.host,
		// Callers must hear only one another.
		"entrySound": "none", "exitSound": "none", "announceCount": false, "music": false}
	if slices.ContainsFunc(r.Callers, func(p scenario.Party) bool { return p.Role == history.Listener }) {
		fields["guestRole"] = "listen-only"
	}
	if languages := r.Languages(); languages != nil {
		fields["interpretation"] = languages
	}
	if r.Bridge {
		fields["afterCut"] = "bridge"
	}
	if r.Video {
		fields["video"] = true
	}
	if r.Record {
		fields["recording"] = admin.Fields{"mode": "always", "announce": false}
	}
	if r.Grace > 0 {
		grace := int(r.Grace / time.Second)
		fields["moderated"], fields["endGraceSeconds"], fields["lostGraceSeconds"] = true, grace, grace
	}
	return admin.Post("/rooms", fields)
}

// make sends requests to a node in their order, and repeats each while the database does not answer.
func (r *runner) make(ctx context.Context, by string, requests ...admin.Request) error {
	for _, request := range requests {
		if err := lab.Retry(ctx, func() error { return r.system.API(by).Do(ctx, request) }); err != nil {
			return err
		}
	}
	return nil
}
