package e2e

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/fields"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/browser"
)

func roomSettings() []fields.Field {
	return slices.DeleteFunc(slices.Clone(fields.Rooms.Fields), func(f fields.Field) bool { return f.TypeIn(v1.RoomSettings{}) == nil })
}

// sample returns a value that a new room does not have: as its flag takes it, and as the API shows it.
func sample(f fields.Field) (args []string, want any) {
	special := map[string]any{
		"hostCode": "975310", "guestCode": "864200", "language": "de", "schedule.start": "2099-03-02T10:00",
		"schedule.zone": "Asia/Tokyo", "schedule.repeat": "FREQ=DAILY", "schedule.until": "2099-12-31",
	}
	usual := f.Get(fields.RoomView(fields.RoomDefaults()))
	switch f.Kind {
	case fields.Bool:
		want = !usual.(bool)
	case fields.Int:
		want = usual.(int) + 7
	case fields.Enum:
		for _, choice := range f.Control.Choices {
			if choice[0] != usual {
				want = choice[0]
			}
		}
	case fields.Duration:
		seconds := cmp.Or(map[string]int{"schedule.lengthSeconds": 2700, "schedule.warningSeconds": 120}[f.Path], 420)
		return []string{fmt.Sprint(seconds, "s")}, seconds
	case fields.List:
		if f.Path == "interpretation" {
			return []string{"es,pt-BR"}, []string{"es", "pt-BR"}
		}
		return []string{"+4989123456"}, []string{"4989123456"}
	case fields.Dates:
		return []string{"2099-03-09"}, []string{"2099-03-09"}
	case fields.Map:
		keys := map[string]string{}
		for i, a := range store.KeyActions() {
			key := fmt.Sprintf("*%02d", i)
			args, keys[key] = append(args, key+"="+string(a.Action)), string(a.Action)
		}
		return args, keys
	default:
		if want = special[f.Path]; want == nil {
			want = "sample"
		}
	}
	return []string{fmt.Sprint(want)}, want
}

// A room gets an unusual value in each field, and a key for each action, from the CLI. It still has them all when it is recreated
// from its spreadsheet, and when it is copied or saved in the portal.
func TestRoomFieldsEndToEnd(t *testing.T) {
	t.Parallel()
	ctx := within(t, 120*time.Second)
	n := startNode(t, ctx)
	check := func(way, name string, carried func(fields.Field) bool) (room v1.Room) {
		t.Helper()
		must(t, n.Read(ctx, &room, "rooms", "show", name))
		for _, f := range roomSettings() {
			if _, want := sample(f); carried(f) && !reflect.DeepEqual(f.Get(room), want) {
				t.Errorf("%s: %s is %v, want %v", way, f.Path, f.Get(room), want)
			}
		}
		return room
	}

	add := []string{"rooms", "add", "Unusual", "--account", "conf1234"}
	for _, f := range roomSettings() {
		args, _ := sample(f)
		for _, arg := range args {
			add = append(add, "--"+f.Flag+"="+arg)
		}
	}
	command(t, ctx, n, add...)
	room := check("CLI", "Unusual", func(fields.Field) bool { return true })

	b := browser.Start(t)
	b.Open(n.API() + "/console/#/rooms/" + room.ID)
	b.Click("main", "Copy")
	b.Shows("Copy of Unusual")
	b.Click("main", "Create room")
	b.Shows("Unusual (copy) is ready")
	check("portal", "Unusual (copy)", func(f fields.Field) bool { return f.Kind != fields.Code }) // a copy gets its own
	b.Open(n.API() + "/console/#/rooms/" + room.ID + "/edit")
	b.Shows("Edit Unusual")
	b.Click("main", "Save")
	b.Shows("Saved Unusual")
	check("portal, saved unchanged", "Unusual", func(fields.Field) bool { return true })

	file := filepath.Join(t.TempDir(), "rooms.csv")
	command(t, ctx, n, "rooms", "export", file)
	command(t, ctx, n, "rooms", "remove", room.ID)
	sheet, err := os.ReadFile(file)
	must(t, err)
	must(t, os.WriteFile(file, bytes.ReplaceAll(sheet, []byte(room.ID), nil), 0o600)) // a line without an id adds a room
	command(t, ctx, n, "rooms", "import", file)
	check("spreadsheet", "Unusual", func(f fields.Field) bool { return f.Column != "" })
}
