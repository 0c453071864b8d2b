package revision

import (
	"math"
	"reflect"
	"testing"
)

func TestMerge(t *testing.T) {
	row := func(name, state string, balance, version int64) Row { return Row{name, state, balance, version} }
	layout := Layout{Columns: []string{"name", "state", "balance", "version"}, Volatile: []string{"balance"}, Counters: []string{"version"}}
	unique, revocable := layout, layout
	unique.UniqueKey, revocable.Revocable = true, true
	open, blocked, renamed := row("a", "open", 5, 1), row("a", "blocked", 5, 2), row("b", "open", 9, 2)
	block, add, remove := Change{open, blocked}, Change{nil, open}, Change{open, nil}
	made, replayed := Later{Made: Fields{"state"}}, Later{Replayed: Fields{Whole}}
	for name, c := range map[string]struct {
		layout   Layout
		change   Change
		current  Row
		later    Later
		want     Row
		conflict bool
	}{
		"update":                          {layout, block, open, Later{}, blocked, false},
		"update that is there":            {layout, block, blocked, made, blocked, false},
		"update beside a later one":       {layout, block, renamed, Later{Made: Fields{"name"}}, row("b", "blocked", 9, 3), false},
		"update of another value":         {layout, block, row("a", "paused", 5, 2), Later{}, row("a", "paused", 5, 2), true},
		"update that was made and undone": {layout, block, open, made, open, true},
		"update behind its successor":     {layout, block, open, replayed, open, false},
		"update of a missing row":         {layout, block, nil, Later{}, nil, true},
		"update behind the removal":       {layout, block, nil, replayed, nil, false},
		"insert":                          {layout, add, nil, Later{}, open, false},
		"insert of a taken key":           {layout, add, blocked, Later{}, blocked, true},
		"insert that is there":            {unique, add, blocked, Later{}, blocked, false},
		"insert behind the removal":       {unique, add, nil, replayed, nil, false},
		"insert that was made and undone": {layout, add, nil, Later{Made: Fields{Whole}}, nil, true},
		"removal":                         {layout, remove, row("a", "open", 0, 7), Later{}, nil, false},
		"removal that is there":           {layout, remove, nil, made, nil, false},
		"removal of a changed row":        {layout, remove, renamed, Later{}, renamed, true},
		"revocation of a changed row":     {revocable, remove, renamed, made, nil, false},
	} {
		if got, conflict := c.layout.Merge(c.change, c.current, c.later); !reflect.DeepEqual(got, c.want) || conflict != c.conflict {
			t.Errorf("%s: %v, conflict %v; want %v, %v", name, got, conflict, c.want, c.conflict)
		}
	}
}

func TestPackKeepsValuesExact(t *testing.T) {
	tables := []Table{{"t", []string{"a", "b", "c"}, []Change{{After: Row{"1", int64(math.MaxInt64 - 1), nil}}}}}
	packed, err := Pack(tables)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := Unpack(packed); err != nil || !reflect.DeepEqual(got, tables) {
		t.Errorf("%v, %v", got, err)
	}
	if _, err := Unpack(packed[:len(packed)/2]); err == nil {
		t.Error("half a revision was read")
	}
}
