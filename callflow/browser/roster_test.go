package browser

import (
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

func TestRaisedHandsAreListedInALargeConference(t *testing.T) {
	now := time.Unix(1e9, 0)
	r, _ := roster.Start(now, roster.Settings{})
	for i := range maxListed + 50 {
		r.Join(now, store.ParticipantID(fmt.Sprint(i)), store.RoleSpeaker, "")
	}
	r.SetHand(now, "240", true)
	r.SetHand(now, "3", true)
	people := new(rosterViews).of(r, viewpoint{sees: roster.SeesMasked}).people
	if last := people[len(people)-1]; len(people) != maxListed+1 || last.ID != "240" || last.Turn != 1 || people[3].Turn != 2 {
		t.Errorf("%d are listed, with %+v and %+v", len(people), people[3], last)
	}
}
