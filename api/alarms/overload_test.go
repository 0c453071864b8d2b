package alarms

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

func siteWith(name string, statuses ...v1.NodeStatus) v1.SiteDetail {
	s := v1.SiteDetail{Site: v1.Site{Site: name, Mode: "auto"}}
	for i, status := range statuses {
		s.Members = append(s.Members, v1.NodeDetail{Node: v1.Node{Site: name, Node: name[:1] + string(rune('1'+i)), Alive: true}, NodeStatus: status})
	}
	return s
}

func TestOverloadAlarms(t *testing.T) {
	const outage = "!The database is unavailable."
	for _, c := range []struct {
		name   string
		status string   // as a node sends it
		want   []string // prefixes; "!" marks a severe alarm
	}{
		{"healthy at a distant database", `{"store":"ok","journalRecords":400,"journalLagSeconds":2.5}`, nil},
		{"two hiccups", `{"store":"ok","storeTimeouts":{"count":2},"journalFailures":{"count":2}}`, nil},
		{"previous release", `{"ready":"ready","store":"ok","journalRecords":400,"deadLetters":0}`, nil},
		{"previous release with a backlog", `{"store":"ok","journalRecords":20000}`, []string{"20000 journal records of node m1 are queued"}},
		{"behind", `{"store":"ok","journalRecords":20000,"journalLagSeconds":75.2}`,
			[]string{"The journal is 1m15s behind at node m1, with 20000 records waiting."}},
		{"outage", `{"store":"away","journalLagSeconds":75,"storeTimeouts":{"count":1},"journalFailures":{"count":3}}`, []string{outage}},
		{"timing out", `{"store":"ok","storeTimeouts":{"count":3}}`,
			[]string{"!The database keeps timing out for node m1: 3 times in the last 5 minutes."}},
		{"timing out, and away just now", `{"store":"away","journalLagSeconds":75,"storeTimeouts":{"count":3}}`,
			[]string{outage, "!The database keeps timing out", "The journal is 1m15s behind"}},
		{"failing", `{"store":"ok","journalLagSeconds":12,"journalFailures":{"count":3}}`,
			[]string{"Journal deliveries keep failing at node m1: 3 attempts"}},
		{"credit in use", `{"store":"ok","offlineCreditStays":1,"offlineStays":{"count":9}}`,
			[]string{"!Offline credit is in use at node m1 for 1 stay that"}},
		{"credit in use in an outage", `{"store":"away","offlineCreditStays":2}`, []string{outage, "!Offline credit is in use"}},
		{"overload", `{"store":"ok","overloadRefusals":{"count":70}}`,
			[]string{"!Call setup was overloaded at node m1: 70 calls refused with 503 in the last 5 minutes."}},
		{"credit was used", `{"store":"ok","offlineStays":{"count":9}}`,
			[]string{"Offline credit was used at node m1 for 9 stays in the last 5 minutes."}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var status v1.NodeStatus
			if err := json.Unmarshal([]byte(c.status), &status); err != nil {
				t.Fatal(err)
			}
			got := Of([]v1.SiteDetail{siteWith("munich", status)})
			if !slices.EqualFunc(got, c.want, func(a v1.Alarm, want string) bool {
				text, severe := strings.CutPrefix(want, "!")
				return strings.HasPrefix(a.What, text) && a.Severe == severe && a.Do != ""
			}) {
				t.Errorf("got %+v, want %q", got, c.want)
			}
		})
	}
}

func TestOneAlarmNamesAllAffectedNodes(t *testing.T) {
	start := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	early := v1.NodeStatus{StoreTimeouts: v1.Occurrences{Count: 4, Since: start}}
	late := v1.NodeStatus{StoreTimeouts: v1.Occurrences{Count: 3, Since: start.Add(time.Minute)}}
	for _, c := range []struct {
		sites            []v1.SiteDetail
		text, site, node string
	}{
		{[]v1.SiteDetail{siteWith("munich", v1.NodeStatus{}, early)}, "node m2: 4 times", "munich", "m2"},
		{[]v1.SiteDetail{siteWith("munich", late, early)}, "nodes m1, m2: 7 times", "munich", ""},
		{[]v1.SiteDetail{siteWith("munich", early), siteWith("paris", late)}, "nodes m1, p1: 7 times", "", ""},
	} {
		got := Of(c.sites)
		if len(got) != 1 || !strings.Contains(got[0].What, c.text) || got[0].Site != c.site || got[0].Node != c.node || !got[0].Since.Equal(start) {
			t.Errorf("%s: got %+v", c.text, got)
		}
	}
}
