package check

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

func TestVideoPrivacy(t *testing.T) {
	for _, tt := range []struct {
		who, whom int
		second    float64
		want      string
	}{
		{ann, bob, 5, ""},
		{ann, bob, 10.5, ""}, // the hold is on its way
		{ann, bob, 31, ""},   // muted
		{lis, ann, 5, ""},
		{ann, bob, 12, "who held its call"},
		{bob, ann, 12, "while it held its call"},
		{ann, cid, 63, "who talked in private"},
		{dan, ann, 63, "while it talked in private"},
		{eve, fay, 5, "who waited for the moderator"},
		{ann, eve, 5, "who was in room blue"},
		{ann, lis, 5, "who may only listen"},
		{ann, ann, 5, "saw itself"},
		{ann, 0, 5, "none of the callers"},
	} {
		r := healthy()
		r.Rooms[1].Grace = time.Minute
		r.Calls[bob-1].Pauses = []history.Pause{{Hold: true, From: at(10), To: at(15)}, {From: at(25), To: at(35)}}
		r.Calls[cid-1].Private, r.Calls[dan-1].Private = history.Private{With: dan, From: at(60)}, history.Private{With: cid, From: at(60)}
		for i := range r.Calls {
			r.Calls[i].Hears = nil
		}
		r.Calls[tt.who-1].Sees = []history.Span{{Who: tt.whom, From: at(tt.second), To: at(tt.second)}}
		broken := newWorld(r, Budgets{}).privacy().Broken
		if len(broken) != min(len(tt.want), 1) || len(broken) > 0 && !strings.Contains(broken[0].What, tt.want) {
			t.Errorf("%+v: %v", tt, broken)
		}
	}
}

func TestVideoMustArrive(t *testing.T) {
	r := healthy()
	r.Calls[eve-1].Video, r.Calls[fay-1].Video = true, true
	r.Calls[eve-1].Sees = []history.Span{{Who: fay, From: at(5), To: at(90)}}
	if broken := newWorld(r, Budgets{}).video().Broken; len(broken) != 1 || broken[0].Calls[0] != fay {
		t.Errorf("%v", broken)
	}
}
