package program

import (
	"errors"
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
)

func enqueueSales(properties string) string {
	return `[{"verb": "enqueue", "name": "sales", "actionHook": "/queued"` + properties + `}]`
}

const queued = `
	0s answer
	0s queue sales: waits`

func TestEnqueue(t *testing.T) {
	const waitHook = `, "waitHook": "/wait"`
	run(t, map[string]scenario{
		"music until the timeout": {
			verbs: enqueueSales(`, "timeout": 30`),
			want: queued + `
				0s play music
				30s stop music
				30s queue left timeout
				30s hook /queued queue_result=timeout queue_sid=queue:account:sales queue_time=30
				30s end program`,
		},
		"the caller abandons": {
			verbs: enqueueSales(""), during: hangsUp(7),
			want: queued + `
				0s play music
				7s end hangup
				7s hook /queued queue_result=hangup * queue_time=7`,
		},
		"waitHook is asked again after some music, or after a digit": {
			verbs: enqueueSales(waitHook), hooks: map[string]string{"/wait": `[{"verb": "say", "text": "wait"}]`},
			during: func(_ *testing.T, n *testNode, call *fakeLine) {
				n.at(25)
				n.app.setHook("/wait", `[{"verb": "leave"}]`)
				call.press("1")
			},
			want: queued + `
				0s hook /wait queue_place=1 queue_position=0 queue_sid=queue:account:sales queue_size=1 queue_time=0
				0s play wait
				1s play music
				21s stop music
				21s hook /wait * queue_time=21
				21s play wait
				22s play music
				25s stop music
				25s hook /wait * queue_time=25
				25s queue left left
				25s hook /queued queue_result=leave *
				25s end program`,
		},
		"a wrong verb in waitHook leaves the caller waiting": {
			verbs: enqueueSales(waitHook), hooks: map[string]string{"/wait": dialBob("")}, during: hangsUp(5),
			want: queued + `
				0s hook /wait *
				0s error *dial cannot be used*
				0s play music
				5s end hangup
				5s hook /queued queue_result=hangup *`,
		},
		"callback": {
			verbs: enqueueSales(waitHook), hooks: map[string]string{"/wait": `[{"verb": "callback"}]`},
			want: queued + `
				0s hook /wait *
				0s callback
				0s queue left callback
				0s hook /queued queue_result=callback *
				0s end program`,
		},
		"a caller who cannot be called back keeps waiting": {
			verbs: enqueueSales(waitHook), hooks: map[string]string{"/wait": `[{"verb": "callback"}]`},
			refuses: map[string]error{"CallBack": errors.New("anonymous")}, during: hangsUp(1.5),
			want: queued + `
				0s hook /wait *
				0s error callback: anonymous
				0s play not-callable
				1s hook /wait *
				1s error callback: anonymous
				1s play not-callable
				1.5s end hangup
				1.5s hook /queued queue_result=hangup *`,
		},
		"the queue is full": {
			verbs: enqueueSales(""), refuses: map[string]error{"Stand": fmt.Errorf("%w: full", callinfo.ErrNotNow)},
			want: `
				0s answer
				0s error enqueue: *full
				0s hook /queued queue_result=error *
				0s end program`,
		},
		"a claim with verbs": {
			verbs: enqueueSales(""),
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				call.refused(t, control.Command{Verb: control.Claim, Text: "support"}, callinfo.ErrNotNow)
				claim := control.Command{Verb: control.Claim, Text: "sales", Verbs: parse(t, `[{"verb": "say", "text": "your turn"}]`)}
				call.command(t, claim)
				call.refused(t, claim, callinfo.ErrNotNow)
			},
			want: queued + `
				0s play music
				2s stop music
				2s queue left answered
				2s play your turn
				3s end program`,
		},
		"the caller keeps its place if the agent does not come": {
			verbs: enqueueSales(`, "timeout": 20`),
			during: func(t *testing.T, n *testNode, call *fakeLine) {
				n.at(2)
				call.command(t, control.Command{Verb: control.Claim, Text: "sales", Room: new(control.PairOf(call.Call(), "agent"))})
			},
			want: queued + `
				0s play music
				2s stop music
				2s enter "100 to agent" as moderator
				7s leave
				7s queue sales: waits
				7s play music
				20s stop music
				20s queue left timeout
				20s hook /queued queue_result=timeout * queue_time=20
				20s end program`,
		},
	})
}

func TestDequeue(t *testing.T) {
	// Bob has waited longer, and Eve has the better priority.
	takes := func(properties, taken, other string) scenario {
		return scenario{
			verbs:      `[{"verb": "pause", "length": 2}, {"verb": "dequeue", "name": "sales", "actionHook": "/dequeued"` + properties + `}]`,
			concurrent: true,
			during: func(t *testing.T, n *testNode, agent *fakeLine) {
				callers := map[string]*fakeLine{"bob": n.start(t, "bob", enqueueSales(""))}
				n.at(1)
				callers["eve"] = n.start(t, "eve", enqueueSales(`, "priority": 1`))
				n.at(5)
				callers[other].hangUp()
				n.at(6)
				agent.release()
				callers[taken].release()
			},
			want: fmt.Sprintf(`
				0s bob: answer
				0s bob: queue sales: waits
				0s bob: play music
				1s eve: answer
				1s eve: queue sales: waits
				1s eve: play music
				2s answer
				2s enter "100 to queue sales" as moderator
				2s %[1]s: stop music
				2s %[1]s: enter "100 to queue sales" as moderator
				2s %[1]s: queue sales: talks answered
				5s %[2]s: end hangup
				5s hook /queued queue_result=hangup *
				6s released
				6s hook /dequeued dequeue_result=complete
				6s end program
				6s %[1]s: released
				6s %[1]s: queue left
				6s hook /queued queue_result=bridged *
				6s %[1]s: end program`, taken, other),
		}
	}
	first := takes(`, "beep": true`, "eve", "bob")
	first.want += `
		2s queue sales: agent
		2s queue left
		2s play tone-beep`
	run(t, map[string]scenario{
		"the caller with the best priority": first,
		"a caller by its id":                takes(`, "callSid": "bob"`, "bob", "eve"),
		"an empty queue": {
			verbs: `[{"verb": "dequeue", "name": "sales", "actionHook": "/dequeued"}]`,
			want: `
				0s answer
				0s queue sales: agent
				5s queue left
				5s hook /dequeued dequeue_result=timeout
				5s end program`,
		},
	})
}
