package program

import (
	"fmt"
	"testing"
)

// refers sends a REFER, and logs the status that its sender is told.
func (l *fakeLine) refers(t *testing.T) {
	if !l.session.Referred(DialHooks{}, object{}, func(status int) { l.log(fmt.Sprint("notify ", status)) }) {
		t.Error("no referHook has taken the REFER")
	}
}

func TestBridgeHooks(t *testing.T) {
	bridged := func(during func(*testing.T, *testNode, *fakeLine)) func(*testing.T, *testNode, *fakeLine) {
		return func(t *testing.T, n *testNode, call *fakeLine) {
			n.at(2)
			call.calleeAnswers("bob")
			n.at(3)
			call = n.failover(t, call)
			n.at(4)
			during(t, n, call)
			n.at(9)
			call.release()
		}
	}
	refers := bridged(func(t *testing.T, _ *testNode, call *fakeLine) { call.refers(t) })
	holds := bridged(func(_ *testing.T, n *testNode, call *fakeLine) {
		call.session.PeerHolds(true, DialHooks{})
		n.at(5.5)
		call.session.PeerHolds(false, DialHooks{})
	})
	const failover, end = ringsBob + "\n3s failover", "\n9s released\n9s hook /dialed *\n9s end program"
	run(t, map[string]scenario{
		"a REFER without verbs is declined, and the call goes on": {
			verbs: dialBob(`, "referHook": "/refer"`), during: refers,
			want: failover + `
				4s hook /refer *referred_call_sid:to-bob referring_call_sid:call*
				4s notify 603` + end,
		},
		"a failed referHook does not end the call": {
			verbs: dialBob(`, "referHook": "/refer"`), hooks: map[string]string{"/refer": "500"}, during: refers,
			want: failover + `
				4s hook /refer *
				4s error referHook: *500*
				4s notify 500` + end,
		},
		"the onHoldHook repeats until the call is resumed": {
			verbs: dialBob(`, "onHoldHook": "/held"`), hooks: map[string]string{"/held": `[{"verb": "say", "text": "wait"}]`}, during: holds,
			want: failover + `
				4s music off
				4s hook /held hold_detail=map[from:bob to:100]
				4s play wait
				5s hook /held *
				5s play wait
				5.5s stop wait
				5.5s music on` + end,
		},
		"an onHoldHook cannot route the call": {
			verbs: dialBob(`, "onHoldHook": "/held"`), hooks: map[string]string{"/held": `[{"verb": "hangup"}]`}, during: holds,
			want: failover + `
				4s music off
				4s hook /held *
				4s error *hangup cannot be used in an onHoldHook*
				4s music on` + end,
		},
	})
}

func TestSIPRequestIsNotRepeated(t *testing.T) {
	run(t, map[string]scenario{
		"after a failover": {
			verbs: `[{"verb": "sip:request", "method": "INFO", "actionHook": "/sent"}]`, during: failsOver(0.5),
			want: `
				0s answer
				0s send INFO
				0.5s failover
				0.5s hook /sent err=* result=failed
				0.5s end program`,
		},
	})
}
