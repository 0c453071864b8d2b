package run

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"strconv"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// loadNumber is the number that leads straight into the nth room of the load. It extends the run's access number.
func (f fixtures) loadNumber(nth int) string { return fmt.Sprintf("%s%04d", f.number, nth) }

// provisionLoad imports the rooms of the load and their numbers through a node of the first site.
func (r *runner) provisionLoad(ctx context.Context, by string) (err error) {
	rooms := [][]string{{"name", "account", "code space", "guest code", "host code", "home site"}}
	numbers := [][]string{{"number", "room", "early media"}}
	for i := range r.Load.Rooms {
		room := history.Room{Name: fmt.Sprintf("load %d", i+1), Home: r.Sites[i%len(r.Sites)].Name,
			Codes: []string{strconv.Itoa(300001 + i), strconv.Itoa(800001 + i)}}
		rooms = append(rooms, []string{r.in(room.Name), r.name, r.number, room.Codes[0], room.Codes[1], room.Home})
		numbers = append(numbers, []string{r.loadNumber(i), r.in(room.Name), "yes"})
		r.seen.Rooms = append(r.seen.Rooms, room)
	}
	// The imports are not what the scenario tests, and must not disturb the node before the first call.
	if r.WAN != (wan.Impairment{}) {
		defer func() { err = errors.Join(err, r.linkDatabase(ctx, r.WAN)) }()
		if err := r.linkDatabase(ctx, wan.Impairment{}); err != nil {
			return err
		}
	}
	if err := r.importRows(ctx, by, "rooms", rooms); err != nil {
		return err
	}
	return r.importRows(ctx, by, "numbers", numbers)
}

// linkDatabase sets both directions between the first site and the database.
func (r *runner) linkDatabase(ctx context.Context, i wan.Impairment) error {
	link := wan.Link{From: r.system.Sites()[0].Name, To: scenario.Database}
	return errors.Join(
		r.system.Link(ctx, wan.State{Link: link, Impairment: i}),
		r.system.Link(ctx, wan.State{Link: link.Reverse(), Impairment: i}))
}

func (r *runner) importRows(ctx context.Context, by, kind string, rows [][]string) error {
	var file bytes.Buffer
	err := csv.NewWriter(&file).WriteAll(rows)
	if err == nil {
		err = r.make(ctx, by, admin.Upload("/spreadsheets/"+kind, file.Bytes()))
	}
	if err != nil {
		return fmt.Errorf("import %s: %w", kind, err)
	}
	return nil
}
