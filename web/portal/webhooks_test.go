package portal

import (
	"regexp"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestWebhookFormOffersEveryEventType(t *testing.T) {
	source, err := files.ReadFile("assets/views/webhookforms.js")
	if err != nil {
		t.Fatal(err)
	}
	table := regexp.MustCompile(`(?s)const eventTypes = \{.*?\};`).Find(source)
	var offered []store.EventType
	for _, m := range regexp.MustCompile(`'(\w+\.[\w-]+)'`).FindAllSubmatch(table, -1) {
		offered = append(offered, store.EventType(m[1]))
	}
	slices.Sort(offered)
	if want := slices.Sorted(slices.Values(store.EventTypes())); !slices.Equal(offered, want) {
		t.Errorf("the form offers %q, want %q", offered, want)
	}
}
