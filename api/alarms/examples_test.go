package alarms

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/losses"
)

// topic is a section of the reference page: alarms that one part of the manual explains.
type topic struct {
	title, page string
	alarms      []v1.Alarm
}

// examples raises each alarm once.
func examples(t *testing.T) []topic {
	// sites returns the alarms of a healthy site of three nodes, after each of these changes alone.
	sites := func(changes ...string) (list []v1.Alarm) {
		for _, change := range changes {
			s := siteWith("munich", slices.Repeat([]v1.NodeStatus{{Store: "ok"}}, 3)...)
			if err := json.Unmarshal([]byte("{"+change+"}"), &s); err != nil {
				t.Fatalf("%s: %v", change, err)
			}
			list = append(list, Of([]v1.SiteDetail{s})...)
		}
		return list
	}
	// nodes changes only the site's first node.
	nodes := func(changes ...string) (list []v1.Alarm) {
		for _, change := range changes {
			list = append(list, sites(`"members":[{`+change+`},{},{}]`)...)
		}
		return list
	}
	carrier := func(cause string) string {
		return `"carriers":{"problems":[{"carrier":"Example","detail":"…","cause":"` + cause + `"}]}`
	}
	peer := func(cause string) string {
		return `"unencrypted":{"peers":[{"node":"b1","detail":"…","cause":"` + cause + `"}]}`
	}
	refused := func(problem string) string { return `"store":"away","storeProblem":"` + problem + `"` }
	address := func(state string) string {
		return `"continuity":{"serviceAddresses":[{"address":"192.0.2.1",` + state + `}]}`
	}
	noon := time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)
	later := noon.Add(time.Hour)

	return []topic{
		{"A node is down", "guides/recover.md#a-node-is-down", nodes(`"alive":false`, `"problem":"…"`)},
		{"A site is unreachable", "guides/recover.md#a-site-is-down", sites(`"members":[{"alive":false}]`, `"mode":"down"`,
			`"views":[{"from":{"site":"berlin"},"verdict":"down","mode":"auto"}]`)},
		{"A site has no leader", "operator/operations.md#a-site-without-a-quorum", sites(`"raft":{"voters":["m1","m2","m3"]}`, `"raft":{}`)},
		{"Calls did not move", "operator/outages.md#which-calls-survive", nodes(`"stuckCalls":2,"calls":9`,
			`"continuity":{"failovers":[{"node":"m2","moved":40,"lost":2},{"node":"b1","moved":40,"lost":2}]}`)},
		{"Overload", "operator/operations.md#size-a-node",
			nodes(`"participants":950,"capacity":1000`, `"ready":"overloaded"`, `"overloadRefusals":{"count":12}`)},
		{"The database is down", "guides/recover.md#the-database-is-down", slices.Concat(sites(`"members":[{"store":"away"}]`),
			nodes(`"store":"away"`, refused(v1.StoreReadOnly), `"offlineCreditStays":5`, `"ready":"journal full"`))},
		{"The database is slow or rejects records", "operator/operations.md#status-and-alarms",
			nodes(`"storeTimeouts":{"count":3}`, `"journalFailures":{"count":3}`, `"journalLagSeconds":40,"journalRecords":900`,
				`"journalRecords":12000`, `"offlineStays":{"count":5}`, `"copyAgeSeconds":600`, `"deadLetters":2`)},
		{"After a promotion or a restore", "operator/database-failover.md", slices.Concat(
			[]v1.Alarm{lostSpan(losses.Span{Rewind: store.Rewind{From: noon, To: later}}, nil), gapAlarm(losses.Gap{From: noon, To: later})},
			nodes(refused(v1.StoreSuperseded), refused(v1.StoreOldSchema), refused(v1.StoreReplaying), `"lostRevocations":"…"`),
			Rewinds{Store: unreadable{}}.Read(t.Context(), []v1.SiteDetail{siteWith("munich", v1.NodeStatus{Store: "ok"})}))},
		{"The replay is held", "operator/database-failover.md#roll-back-a-change",
			append(nodes(refused(v1.StoreHeld)), HoldAlarm(noon, "operator"))},
		{"Carriers", "operator/carriers.md#alarms", nodes(carrier("down"), carrier("unregistered"), carrier("rejecting"))},
		{"Answer ratio", "operator/carriers.md#answer-ratio-and-delay",
			nodes(`"carriers":{"lowAnswerRatios":[{"carrier":"Example","ratio":0.12,"usual":0.6}]}`)},
		{"Upgrades", "guides/upgrade.md#if-a-node-is-left-behind",
			append(nodes(`"outdated":true`, peer("old")), OfUpgrade([]gossip.Member{{Site: "munich", Node: "m1"}})...)},
		{"Encryption between nodes", "operator/operations.md#encryption-between-nodes",
			nodes(peer("tls-broken"), peer("tls-blocked"), `"unencrypted":{"calls":3}`)},
		{"Service addresses", "operator/service-addresses.md", slices.Concat(
			nodes(address(`"problem":"…"`), address(`"served":false`)), sites(`"members":[{`+address(`"served":true`)+`},{}]`))},
		{"Standby sites", "operator/standby-sites.md#check", slices.Concat(
			StandbyAlarms("munich", v1.Standby{Site: "berlin", LagSeconds: 9, Calls: 800, Room: new(500), RefusingTrunks: []string{"192.0.2.7"}}),
			sites(`"members":[{"continuity":{"standby":{"site":"berlin","problem":"…"}}},{}]`))},
		{"Recordings", "operator/recording-storage.md#copies", Of([]v1.SiteDetail{siteWith("munich", v1.NodeStatus{Recordings: v1.RecordingStorage{
			SingleCopy: 3, SingleCopySeconds: 1800, AwaitingUpload: 3, BucketFailingSeconds: 1800, Undeleted: 2, DeletionError: "…"}})})},
		{"Speech recognition", "operator/outages-features.md#captions", nodes(`"recognizerProblem":"…"`)},
		{"Push gateways", "integrator/push.md", nodes(`"carriers":{"pushGateways":[{"gateway":"apps","detail":"…"}]}`)},
		{"Clocks", "operator/operations.md#doctor-checks", nodes(`"clockOffsetSeconds":4`)},
	}
}

// variants are the beginnings of sentences that only add a detail to an alarm of the examples.
var variants = []string{"Its calls cannot fail over", "are lost too", "Start the stopped nodes", "The losses named here",
	"but none that were lost"}

// unreadable is a database whose queries fail.
type unreadable struct{ backend.Rewinds }

func (unreadable) Losses(context.Context) (losses.Evidence, error) {
	return losses.Evidence{}, errors.New("…")
}
