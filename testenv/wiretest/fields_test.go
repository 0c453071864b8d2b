package wiretest

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

type embedded struct{ Flattened int }

type message struct {
	embedded
	Tagged   time.Time `json:"tagged"`
	Optional *message  `json:",omitempty"`
	Skipped  int       `json:"-"`
	Nested   []struct {
		Inner int
	} `json:"Nested"`
}

func TestFieldsWithoutTagsAreFound(t *testing.T) {
	var got []string
	for _, field := range untagged(reflect.TypeFor[map[string]message](), "", map[reflect.Type]bool{}) {
		_, name, _ := strings.Cut(field, "wiretest.")
		got = append(got, name)
	}
	if want := []string{"embedded.Flattened", "message.Optional", "message.Inner"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestKeysIncludeThoseOfEmbeddedStructs(t *testing.T) {
	if got, want := Keys(reflect.TypeFor[message]()), []string{"Flattened", "tagged", "Optional", "Nested"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
