package dialplan

import (
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestHandlerHasAllOfAnAccessNumber(t *testing.T) {
	n := store.AccessNumber{ID: "id", Number: "1", Application: "app", CodeSpace: "codes", RoomID: "room", CustomerID: "acme", Language: "de",
		Languages: []string{"es"}, EarlyMedia: true, Forwarding: store.Forwarding{Contact: "ann"}, ApplicationID: "ivr", ShowsWithheld: true}
	h := reflect.ValueOf(HandlerOf(n))
	for field, want := range reflect.ValueOf(n).Fields() {
		if got := h.FieldByName(field.Name); want.IsZero() || !got.IsValid() || !reflect.DeepEqual(got.Interface(), want.Interface()) {
			t.Errorf("%s is %v, and becomes %v", field.Name, want, got)
		}
	}
}
