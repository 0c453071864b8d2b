package conference

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
)

func TestVideoFollowsTheRoster(t *testing.T) {
	router := sfu.NewRouter(sfu.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
	ctx, stop := context.WithTimeout(t.Context(), 30*time.Second)
	done, changed := make(chan error), make(chan struct{}, 1)
	go func() { done <- router.Run(ctx) }()
	defer func() { stop(); <-done }()
	h := newHall(t, func(c *Config, room *Spec) { c.Video, room.Video, room.Moderated = router, true, true })

	var peers []*sfu.Peer
	join := func(role store.Role) guest {
		g := h.join(role)
		p := router.NewPeer(sfu.PeerConfig{Out: []sfu.Format{{Codec: video.VP8}}, Changed: func() {
			select {
			case changed <- struct{}{}:
			default:
			}
		}})
		p.Publish(video.Camera, []sfu.Encoding{{Layer: video.Layer{Codec: video.VP8}}})
		p.Start()
		g.seat.SetVideo(p)
		peers = append(peers, p)
		return g
	}
	// offered waits until each participant, in the order of joining, is offered these others.
	offered := func(when string, want ...string) {
		t.Helper()
		for {
			got := make([]string, len(peers))
			for i, p := range peers {
				var shown []string
				for _, tile := range p.Status().Tiles {
					shown = append(shown, strings.TrimPrefix(tile.Participant, "p"))
				}
				got[i] = strings.Join(slices.Sorted(slices.Values(shown)), "")
			}
			if slices.Equal(got, want) {
				return
			}
			select {
			case <-changed:
			case <-ctx.Done():
				t.Fatalf("%s: %q, want %q", when, got, want)
			}
		}
	}

	first := join(store.RoleSpeaker)
	join(store.RoleSpeaker)
	if visible, sees := first.seat.view.roster.Sight(first.id); visible || sees {
		t.Error("a guest has video while it waits for the moderator")
	}
	join(store.RoleModerator)
	offered("at first", "23", "13", "12")
	for _, c := range []struct {
		command Command
		want    []string
	}{
		{Command{Verb: Mute, Participant: "p1", On: true}, []string{"23", "13", "12"}},
		{Command{Verb: Hold, Participant: "p1", On: true}, []string{"", "3", "2"}},
		{Command{Verb: Hold, Participant: "p1"}, []string{"23", "13", "12"}},
		{Command{Verb: Whisper, Participant: "p3", To: "p2"}, []string{"2", "1", "12"}},
		{Command{Verb: Whisper, Participant: "p3", To: "p2", On: true}, []string{"", "", ""}},
		{Command{Verb: Whisper, Participant: "p3"}, []string{"23", "13", "12"}},
		{Command{Verb: OpenBreakout, Breakout: roster.BreakoutPlan{Groups: 1, Distribute: true}}, []string{"2", "1", ""}},
		{Command{Verb: Broadcast, Participant: "p3", On: true}, []string{"23", "13", ""}},
		{Command{Verb: CloseBreakout}, []string{"23", "13", "12"}},
		{Command{Verb: SetRole, Participant: "p1", Role: store.RoleListenOnly}, []string{"23", "3", "2"}},
		{Command{Verb: Eject, Participant: "p2"}, []string{"3", "", ""}},
		{Command{Verb: SetLobby, On: true}, []string{"3", "", ""}},
	} {
		c.command.By = By{API: "test"}
		if err := first.seat.Conference().Do(c.command); err != nil {
			t.Fatal(err)
		}
		offered(fmt.Sprint("after ", c.command.Verb), c.want...)
	}
	join(store.RoleSpeaker)
	join(store.RoleModerator)
	offered("with a guest in the lobby", "35", "", "5", "", "3")

	moderate := func(k Command) {
		k.By = By{API: "test"}
		if err := first.seat.Conference().Do(k); err != nil {
			t.Fatal(err)
		}
	}
	moderate(Command{Verb: SetRole, Participant: "p3", Role: store.RoleSpeaker})
	for _, p := range []*sfu.Peer{peers[2], peers[4]} {
		p.Publish(video.Screen, []sfu.Encoding{{Layer: video.Layer{Codec: video.VP8}}})
	}
	offered("with two screens", "3355", "", "55", "", "33")
	moderate(Command{Verb: RestrictShare, On: true})
	offered("with restricted sharing", "355", "", "55", "", "3")
	moderate(Command{Verb: SetRole, Participant: "p3", Role: store.RoleModerator})
	moderate(Command{Verb: SetRole, Participant: "p5", Role: store.RoleSpeaker})
	offered("with the roles exchanged", "335", "", "5", "", "33")
}
