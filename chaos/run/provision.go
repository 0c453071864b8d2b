package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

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

// money formats millionths for the CLI.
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
	for _, args := range [][]string{
		{"customers", "add", r.name},
		{"tariffs", "add", r.name, "--currency", "EUR"},
		{"tariffs", "set-rate", r.name, money(tariff.PerMinute), "--first", fmt.Sprint(tariff.Minimum.Seconds()), "--next", "1"},
		{"accounts", "add", r.name, "--customer", r.name, "--tariff", r.name, "--balance", money(openingBalance)},
		// Enough credit for any scenario's callers in a database outage.
		{"accounts", "edit", r.name, "--offline-credit", "100000.00"},
		{"numbers", "add", r.number},
		{"rules", "add", "trust", "--position", strconv.FormatInt(second%1e9, 10), "--called", r.number + "*"},
	} {
		if err := r.make(ctx, by, args...); err != nil {
			return fmt.Errorf("provision the system: %w", err)
		}
	}
	for i, known := range r.AllRooms() {
		next := room{Room: known, number: r.number, guest: strconv.Itoa(200001 + i), host: strconv.Itoa(700001 + i),
			couple: make(chan *crowd.Caller, 2)}
		args := []string{"rooms", "add", r.in(known.Name), "--account", r.name, "--code-space", r.number, "--home-site", known.Home,
			"--guest-code", next.guest, "--host-code", next.host,
			// Callers must hear only one another.
			"--entry-sound", "none", "--exit-sound", "none", "--announce-count=false", "--music=false"}
		if slices.ContainsFunc(known.Callers, func(p scenario.Party) bool { return p.Role == history.Listener }) {
			args = append(args, "--guest-role", "listen-only")
		}
		next.takers = make(chan placeTaker, len(known.Places))
		if languages := known.Languages(); languages != nil {
			args = append(args, "--interpretation", strings.Join(languages, ","))
		}
		if known.Bridge {
			args = append(args, "--after-cut", "bridge")
		}
		if known.Video {
			args = append(args, "--video")
		}
		if known.Record {
			args = append(args, "--record", "always", "--record-announce=false")
		}
		if known.Grace > 0 {
			grace := strconv.Itoa(int(known.Grace / time.Second))
			args = append(args, "--moderated", "--end-grace", grace, "--lost-grace", grace)
		}
		if err := r.make(ctx, by, args...); err != nil {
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

func (r *runner) make(ctx context.Context, by string, args ...string) error {
	return lab.Retry(ctx, func() error {
		_, err := r.system.Do(ctx, by, args...)
		return err
	})
}
