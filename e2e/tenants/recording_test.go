package tenants

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
)

func (f *firm) allowRecording() *firm {
	f.command("office", "set", f.name, "--allow-recording", "--record-retention", "30")
	return f
}

func (f *firm) recordedUser() *party {
	p := f.user()
	f.send(f.token, "PATCH /sip-users/"+p.name, `{"recordCalls":"always"}`)
	return p
}

func (f *firm) recordedQueue(agent *party) (name string) {
	name = f.group(`"kind":"queue","recordCalls":true,"members":[%q]`, agent.name)
	f.send(f.token, "PUT /groups/"+name+"/agents/"+agent.name, `{"loggedIn":true}`)
	return name
}

// recordings waits until the firm, or one of its users, has exactly so many finished and running ones.
func (f *firm) recordings(of *party, finished, running int) (all []v1.Recording) {
	f.Helper()
	path := "/recordings"
	if of != nil {
		path = "/sip-users/" + of.name + path
	}
	f.await(fmt.Sprintf("%s has %d finished and %d running", path, finished, running), func() bool {
		if all = list[v1.Recording](f.world, f.token, path); len(all) > finished+running {
			f.Fatalf("%s has more than %d: %+v", path, finished+running, all)
		}
		ended := slices.DeleteFunc(slices.Clone(all), func(r v1.Recording) bool { return r.StoppedAt.IsZero() })
		return len(all) == finished+running && len(ended) == finished
	})
	return all
}

func (f *firm) recordableCall(p *party) v1.LiveCall {
	f.Helper()
	return f.liveCall(func(c v1.LiveCall) bool { return c.User == p.name && c.CanStartRecording })
}

func (f *firm) recordedCall(p *party) v1.LiveCall {
	f.Helper()
	return f.liveCall(func(c v1.LiveCall) bool { return c.User == p.name && c.Recording })
}

func (f *firm) refusesRecordKey(c *caller.Call, on bool) {
	f.Helper()
	err := c.PressRecord(f.ctx, on)
	if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != 403 {
		f.Errorf("the Record key (%v) gets %v, want 403", on, err)
	}
}

func (s *scene) recordsPhoneOf(p *party) {
	s.allowRecording()
	s.callTo(p, s.account)
	if s.requests("POST /calls/"+s.recordableCall(p).ID+"/record-phone", `{"on":true}`) {
		s.recordings(p, 0, 1)
	}
}

func TestCallRecording(t *testing.T) {
	t.Parallel()
	run(t, map[string]func(*world){
		"by the key": func(w *world) {
			f := w.firm().allowRecording()
			ann := f.user()
			outside, anns := f.outsider().calls(f.numberOf(ann.name), ann)
			root := f.recordableCall(ann).OtherCallID
			f.refusesRecordKey(outside, true)
			f.must(anns.PressRecord(f.ctx, true))
			f.recordedCall(ann)
			f.must(anns.PressRecord(f.ctx, false))
			if r := f.recordings(ann, 1, 0)[0]; !r.Announced || r.RetentionDays != 30 || r.CallID != root || r.Reason != "stopped" {
				f.Errorf("%+v", r)
			}
		},
		"a queue's call, through a transfer": func(w *world) {
			f := w.firm().allowRecording()
			ann, bob := f.user(), f.user()
			outside, anns := f.outsider().calls(f.numberOf(f.recordedQueue(ann)), ann)
			f.recordedCall(ann)
			f.refusesRecordKey(anns, false)
			f.transfers(anns, bob.name, bob)
			f.recordings(ann, 1, 0)
			f.recordings(bob, 0, 1)
			f.hangUp(outside)
			f.recordings(nil, 2, 0)
		},
	})
}

func TestCallRecordingBesideOtherFeatures(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	cases := map[string]func(*world){}
	for name, try := range recordingCases {
		cases[name] = func(w *world) {
			f := w.firm().allowRecording()
			bob, outsider := f.user(), f.outsider()
			trial, _ := bob.calls(outsider.name, outsider)
			f.recordableCall(bob) // the node's replica has the permission
			f.hangUp(trial)
			try(f, f.recordedUser(), bob)
		}
	}
	cases["the permission is granted"] = grantRecordingInACall
	run(t, cases)
}

// The legs learn of the permission at different times, here also across a hairpin.
func grantRecordingInACall(w *world) {
	f := w.firm().allowRecording()
	ann, bob, cat := f.recordedUser(), f.user(), f.recordedUser()
	f.forward(bob, f.numberOf(cat.name))
	trial, _ := ann.calls(cat.name, cat)
	f.recordedCall(ann)
	f.command("office", "set", f.name, "--allow-recording=false")
	f.recordings(nil, 1, 0) // the node's replica has the withdrawal
	f.hangUp(trial)

	anns, _ := ann.calls(bob.name, cat)
	f.must(anns.AwaitTone(f.ctx, phoneTone, time.Second))
	f.allowRecording()
	f.recordedCall(ann)
	f.recordedCall(cat)
	f.must(anns.AwaitTone(f.ctx, phoneTone, 4*time.Second))
	f.hangUp(anns)
	for _, of := range []*party{nil, ann, cat} {
		f.recordings(of, 2, 0)
	}
}

// In recordingCases, ann is always recorded, and bob is not.
var recordingCases = map[string]func(f *firm, ann, bob *party){
	"hold and a failed transfer": func(f *firm, ann, _ *party) {
		outside, anns := f.outsider().calls(f.numberOf(ann.name), ann)
		f.recordedCall(ann)
		f.must(anns.Hold(f.ctx))
		if anns.Transfer(f.ctx, "nobody") == nil {
			f.Fatal("the transfer has succeeded")
		}
		f.must(anns.Resume(f.ctx))
		f.must(outside.AwaitTone(f.ctx, phoneTone, time.Second))
		f.recordings(nil, 0, 1)
	},
	"a transfer to a colleague who is not recorded": func(f *firm, ann, bob *party) {
		_, anns := f.outsider().calls(f.numberOf(ann.name), ann)
		f.recordedCall(ann)
		f.transfers(anns, bob.name, bob)
		f.recordableCall(bob)
		f.recordings(nil, 1, 0)
		f.recordings(bob, 0, 0)
	},
	"an attended transfer to a queue": func(f *firm, ann, bob *party) {
		_, first := f.outsider().calls(f.numberOf(ann.name), ann)
		f.recordedCall(ann)
		f.must(first.Hold(f.ctx))
		second, bobs := ann.calls(f.recordedQueue(bob), bob)
		f.recordings(nil, 0, 2)
		f.must(first.TransferTo(f.ctx, second))
		f.must(bobs.AwaitTone(f.ctx, outsideTone, time.Second))
		f.recordings(ann, 2, 0)
		f.recordings(bob, 1, 1)
	},
	"park": func(f *firm, ann, bob *party) {
		_, bobs := f.outsider().calls(f.numberOf(f.recordedQueue(bob)), bob)
		f.recordedCall(bob)
		f.must(bobs.Transfer(f.ctx, "*701"))
		f.recordings(nil, 1, 0)
		ann.dial("*701")
		f.recordings(ann, 0, 1)
		f.recordings(nil, 1, 1)
	},
	"pickup": func(f *firm, ann, bob *party) {
		go f.outsider().try(f.numberOf(bob.name)) // the end of the case ends it
		_, err := bob.line.Ringing(f.ctx)
		f.must(err)
		ann.dial("**" + bob.name)
		f.recordings(ann, 0, 1)
		f.recordings(bob, 0, 0)
	},
	"forwarding": func(f *firm, ann, bob *party) {
		f.forward(bob, ann.name)
		f.outsider().calls(f.numberOf(bob.name), ann)
		f.recordings(ann, 0, 1)
		f.recordings(bob, 0, 0)
	},
	"a hairpin, and erasure": func(f *firm, ann, _ *party) {
		cat := f.recordedUser()
		_, cats := f.outsider().calls(f.numberOf(cat.name), cat)
		f.recordedCall(cat)
		anns := f.transfers(cats, f.numberOf(ann.name), ann)
		f.liveCall(func(c v1.LiveCall) bool { return c.HairpinCallID != "" })
		f.recordedCall(ann)
		f.hangUp(anns)
		f.recordings(nil, 2, 0)
		f.recordings(ann, 1, 0)
		f.records()
		f.command("personal-data", "erase", "--yes", "--user", ann.name)
		f.recordings(nil, 1, 0)
	},
	"a hairpin between two recorded users": func(f *firm, ann, bob *party) {
		cat := f.recordedUser()
		f.forward(bob, f.numberOf(cat.name))
		anns, _ := ann.calls(bob.name, cat)
		f.recordedCall(cat)
		f.hangUp(anns)
		for _, of := range []*party{nil, ann, cat} {
			f.recordings(of, 1, 0)
		}
	},
	"a mailbox": func(f *firm, ann, bob *party) {
		f.send(f.token, "PATCH /sip-users/"+bob.name, `{"voiceMail":"on"}`)
		f.send(f.token, "PATCH /sip-users/"+bob.name+"/forwarding", `{"doNotDisturb":true}`)
		anns := ann.dial(bob.name)
		f.must(anns.AwaitNoTone(f.ctx, phoneTone, 4*time.Second))
		f.refusesRecordKey(anns, true)
		f.recordings(nil, 0, 0)
	},
	"another customer": func(f *firm, ann, _ *party) {
		other := f.world.firm()
		dan := other.user()
		_, dans := ann.calls(other.numberOf(dan.name), dan)
		if name := f.recordings(ann, 0, 1)[0].RoomName; strings.Contains(name, dan.name) {
			f.Errorf("%q names another customer's user", name)
		}
		other.refusesRecordKey(dans, true)
		other.recordings(nil, 0, 0)
		other.allowRecording().recordableCall(dan)
		f.must(dans.PressRecord(f.ctx, true))
		other.recordings(dan, 0, 1)
		f.recordings(nil, 0, 1)
	},
	"intercom": func(f *firm, ann, bob *party) {
		f.command("office", "set", f.name, "--intercom")
		anns, _ := ann.calls("*80"+bob.name, bob)
		f.must(anns.AwaitTone(f.ctx, phoneTone, 4*time.Second))
		f.refusesRecordKey(anns, true)
		f.recordings(nil, 0, 0)
	},
	"the permission is withdrawn": func(f *firm, ann, bob *party) {
		ann.calls(bob.name, bob)
		line := f.recordedCall(ann)
		f.command("office", "set", f.name, "--allow-recording=false")
		f.recordings(nil, 1, 0)
		f.send(f.token, "POST /calls/"+line.ID+"/record", `{"on":true}`) // a program needs none
		f.recordings(nil, 1, 1)
	},
	"a program pauses it": func(f *firm, ann, bob *party) {
		anns, _ := ann.calls(bob.name, bob)
		f.send(f.token, "POST /calls/"+f.recordedCall(ann).ID+"/record", `{"on":false}`)
		f.must(anns.AwaitTone(f.ctx, phoneTone, 2*time.Second))
		f.recordings(nil, 1, 0)
		f.must(anns.PressRecord(f.ctx, true))
		f.recordings(ann, 1, 1)
	},
}
