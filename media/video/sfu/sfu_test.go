package sfu

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
)

func TestLayersFollowTheViewsAndTheSpeaker(t *testing.T) {
	w := newWorld(t, "x", "y")
	a, b, c := w.join("a", "x").withCamera(), w.join("b", "x").withCamera(), w.join("c", "y").withCamera()
	w.shows("b0 c0", "a0 c0", "a0 b0")
	c.Peer.SetView(selection.View{Tiles: 1, StageHeight: 360})
	w.shows("b0 c0", "a0 c0", "a1")
	w.speaker = "b"
	w.shows("b0 c0", "a0 c0", "b1")
	w.speaker = "c"
	w.shows("b0 c0", "a0 c0", "b1")
	if s := a.Peer.Status(); s.Send[video.Camera] != 1 || s.Speaker != "c" || c.Peer.Status().Speaker != "b" {
		t.Errorf("a has %+v, c has %+v", s, c.Peer.Status())
	}
	b.Peer.Close()
	w.shows("c0", "", "a1")

	for node, room := range w.rooms {
		room.Close()
		if len(room.router.rooms)+len(room.router.roomsOf) > 0 || room.router.load.Sources.Load() != 0 {
			t.Errorf("%s has not forgotten the room", node)
		}
	}
}

func TestLayerCrossesALinkOnceAndOnlyWhileWatched(t *testing.T) {
	w := newWorld(t, "x", "y")
	w.join("a", "x").withCamera()
	watchers := []*endpoint{w.join("b", "y"), w.join("c", "y")}
	crosses := func(want uint64) {
		t.Helper()
		sent := &w.rooms["x"].router.load.LinkPacketsOut
		sent.Store(0)
		w.run(100 * tickInterval)
		if sent.Load() != want {
			t.Errorf("%d packets for 100 frames, want %d", sent.Load(), want)
		}
	}
	w.shows("", "a0", "a0")
	crosses(100)
	for _, e := range watchers {
		e.Peer.SetView(selection.View{})
	}
	w.shows("", "", "")
	crosses(0)
}

func TestEachHopRepairsItsLoss(t *testing.T) {
	w := newWorld(t, "x", "y")
	a, b := w.join("a", "x").withCamera(), w.join("b", "y")
	w.loss, w.linkLoss = 0.05, 0.05
	w.shows("", "a0")
	a.keyFrames, b.decoded["a0"] = 0, 0
	w.run(3000 * tickInterval)
	if b.decoded["a0"] < 2980 || a.keyFrames > 0 || a.Peer.Stats().Lost < 100 {
		t.Errorf("%d of 3000 frames, with %d key frames; %+v", b.decoded["a0"], a.keyFrames, a.Peer.Stats())
	}
}

func TestKeyFrameRequestsAreMergedAndLimited(t *testing.T) {
	w := newWorld(t, "x", "y")
	a := w.join("a", "x").withCamera()
	watchers := []*endpoint{w.join("b", "x"), w.join("c", "x"), w.join("d", "y")}
	w.shows("", "a0", "a0", "a0")
	for range 20 * time.Second / tickInterval {
		for _, e := range watchers {
			e.sendRTCP(&rtcp.PictureLossIndication{})
		}
		w.run(tickInterval)
	}
	if a.keyFrames < 10 || a.keyFrames > 25 {
		t.Errorf("%d key frames for 3,000 requests", a.keyFrames)
	}
}

// It is enough that the node at either end knows.
func TestHiddenMemberIsCutOffAtOnce(t *testing.T) {
	for _, node := range []string{"x", "y"} {
		w := newWorld(t, "x", "y")
		a := w.join("a", "x").withCamera()
		w.join("b", "y").withCamera()
		w.shows("b0", "a0")
		a.Visible, a.Sees = false, false
		w.sendRoster(node)
		w.run(tickInterval) // the packets on the link
		w.showsNow("", "")
		w.shows("", "")
		a.Visible, a.Sees = true, true
		w.sendRoster(node)
		w.shows("b0", "a0")
	}
}

func TestEachSideOfAPartitionKeepsItsVideo(t *testing.T) {
	w := newWorld(t, "x", "y")
	a := w.join("a", "x").withCamera()
	w.join("b", "x").withCamera()
	w.join("c", "y").withCamera()
	w.shows("b0 c0", "a0 c0", "a0 b0")
	w.linkLoss = 1
	w.shows("b0", "a0", "")
	if len(a.Peer.Status().Tiles) != 1 {
		t.Errorf("tiles: %v", a.Peer.Status().Tiles)
	}
	w.linkLoss = 0
	w.shows("b0 c0", "a0 c0", "a0 b0")
}

func TestCongestedLinkIsLeftToAudio(t *testing.T) {
	w := newWorld(t, "x", "y")
	w.join("a", "x").withCamera()
	w.join("b", "y").Peer.SetView(selection.View{Tiles: 1, Height: 360})
	w.shows("", "a1")
	w.linkLoss = 0.35
	w.run(6 * time.Second)
	w.shows("", "")
	w.linkLoss = 0
	w.run(30 * time.Second)
	w.shows("", "a1")
}

func TestNodesAgreeOnTheRoomsLimit(t *testing.T) {
	w := newWorld(t, "x", "y")
	for _, room := range w.rooms {
		room.config.MaxSources = 1
	}
	a, b := w.join("a", "x").withCamera(), w.join("b", "y").withCamera()
	w.shows("", "a0")
	if b.Peer.Status().Notice != RoomLimit {
		t.Errorf("status: %+v", b.Peer.Status())
	}
	a.Peer.Publish(video.Camera, nil)
	w.shows("b0", "")
}

func TestSuspendedTimeIsNotActive(t *testing.T) {
	w := newWorld(t, "x")
	a := w.join("a", "x").withCamera()
	w.join("b", "x").withCamera()
	w.run(10 * time.Second)
	a.Peer.Suspend(NoFunds)
	w.shows("", "")
	if s := a.Peer.Stats(); s.Active.Round(time.Second) != 10*time.Second || !s.Demand || a.Peer.Status().Notice != NoFunds {
		t.Errorf("%+v, %+v", s, a.Peer.Status())
	}
	a.Peer.Suspend("")
	w.shows("b0", "a0")
}

// pictureLog is a Recorder that notes the source and layer of each packet.
type pictureLog []string

func (l *pictureLog) StartTrack(video.Source) RecordedTrack { return l }
func (l *pictureLog) End()                                  { *l = append(*l, "end") }
func (l *pictureLog) Write(p video.Packet) bool {
	*l = append(*l, string(p.Payload[4:]))
	return false
}

func TestRecordingBeginsWithItsOwnLayer(t *testing.T) {
	w, log := newWorld(t, "x", "y"), &pictureLog{}
	w.rooms["y"].SetRecorder(log)
	a := w.join("a", "x").withCamera()
	w.join("b", "y").Peer.SetView(selection.View{})
	w.run(3 * time.Second)
	a.Peer.Close()
	w.run(time.Second)
	if !slices.Equal(slices.Compact(*log), pictureLog{"a1", "end"}) {
		t.Errorf("recorded: %q", *log)
	}
}

func TestLargestCustomerIsShedFirstAndAllForAudio(t *testing.T) {
	w := newWorld(t, "x")
	router := w.rooms["x"].router
	router.config.MaxBitrate = 8000
	large, small := router.NewRoom(RoomConfig{Customer: "large"}), router.NewRoom(RoomConfig{Customer: "small"})
	for _, c := range []struct {
		bytes        uint64
		pressure     Pressure
		large, small selection.Limit
	}{
		{800, Pressure{}, selection.Unlimited, selection.Unlimited},
		{2000, Pressure{}, selection.NoVideo, selection.Unlimited},
		{800, Pressure{Audio: true}, selection.NoVideo, selection.NoVideo},
		{800, Pressure{}, selection.Unlimited, selection.Unlimited},
	} {
		for range 20 {
			w.clock.Advance(time.Second)
			large.bytesOut.Add(c.bytes)
			small.bytesOut.Add(100)
			router.Balance(c.pressure)
		}
		if large.limit.Load() != uint32(c.large) || small.limit.Load() != uint32(c.small) {
			t.Errorf("%+v: limits %d and %d", c, large.limit.Load(), small.limit.Load())
		}
	}
}

func TestTransportFeedbackAgreesWithPion(t *testing.T) {
	random, recorder := rand.New(rand.NewPCG(1, 2)), twcc.NewRecorder(1)
	arrivals, now, sequence := map[uint16]time.Duration{}, time.Second, uint16(65000)
	for round := range 100 {
		for range 50 {
			sequence++
			if random.IntN(4) >= round%3 {
				now += time.Duration(random.IntN(1+round)) * time.Millisecond
				arrivals[sequence] = now
				recorder.Record(2, sequence, now.Microseconds())
			}
		}
		b, err := rtcp.Marshal(recorder.BuildFeedbackPacket())
		if err != nil {
			t.Fatal(err)
		}
		for packet := range splitRTCP(b) {
			readTransportFeedback(packet, func(sequence uint16, received bool, arrival time.Duration) {
				if want, arrived := arrivals[sequence]; received != arrived || arrived && arrival != want {
					t.Fatalf("packet %d: %v at %v, want %v", sequence, received, arrival, want)
				}
				delete(arrivals, sequence)
			})
		}
	}
	if len(arrivals) > 0 {
		t.Errorf("%d packets were not reported", len(arrivals))
	}
}

// Nothing that a watcher sends disturbs the picture of another.
func FuzzEndpoint(f *testing.F) {
	f.Add([]byte("\x8f\xcd\x00\x05ssrcssrc\x00\x00\x00\x02\x00\x00\x01\x00\x20\x02\x01\x01"))
	f.Add([]byte("\x90\x61\x00\x01timessrc\xbe\xde\x00\x01\x300\x00\x00\x00\x01\x10\x00"))
	f.Fuzz(func(t *testing.T, b []byte) {
		w := newWorld(t, "x")
		w.join("a", "x").withCamera()
		hostile, other := w.join("b", "x"), w.join("c", "x")
		w.run(10 * tickInterval)
		hostile.Peer.ReceiveRTCP(b)
		hostile.Peer.ReceiveRTP(b, 0)
		clear(other.decoded)
		w.run(10 * tickInterval)
		if other.decoded["a0"] != 10 {
			t.Errorf("decoded: %v", other.decoded)
		}
	})
}
