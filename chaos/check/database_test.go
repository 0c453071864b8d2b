package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

func wentBackAlarm(from, to float64) history.Alarm {
	return history.Alarm{Seen: at(70), What: "The database went back in time. Changes from " + at(from).UTC().Format(time.DateTime) +
		" to " + at(to).UTC().Format(time.RFC3339) + " may be lost."}
}

// failedOver is loaded with a promotion at 60 s, which discards 20 s of commits. All comes back.
func failedOver() history.Run {
	r := loaded()
	r.Tariff = history.Tariff{PerMinute: 50_000, Minimum: time.Minute}
	r.Faults = []history.Fault{
		{Kind: "lag", Text: "lag", From: at(40), To: at(61)},
		{Kind: "promote", Text: "promote", From: at(60), To: at(62)},
		{Kind: oldPrimaryReturns, Text: oldPrimaryReturns, From: at(80), To: at(81)},
	}
	for _, c := range r.Load.Calls {
		record := &history.Record{Began: c.Answered, Ended: c.Ended, Lasted: 3 * time.Second, Amount: 50_000, Charged: 50_000, Entries: 1}
		r.Stays = append(r.Stays, history.Stay{From: c.From, Record: record})
		entry := history.Entry{Reason: "payment " + c.From, Amount: 1e6}
		r.Payments = append(r.Payments, history.Payment{Entry: entry, Kind: "top-up", Node: "a-2", Sent: c.Dialed})
		r.Entries = append(r.Entries, entry)
	}
	r.Database = &history.Database{Primary: "db", Replica: "a", Watched: 200,
		Losses: []history.Loss{{From: at(62), To: at(65), Entries: 40}},
		Alarms: []history.Alarm{wentBackAlarm(40, 62)}, Inspections: []history.Inspection{{At: at(200)}}}
	r.Rooms = []history.Room{{Name: "red", Codes: []string{"1"}, Recorded: true}}
	r.Calls = []history.Call{{ID: 1, Room: "1", Node: "a-2", Dialed: at(41), Answered: at(41), Joined: at(45), Ended: at(55)}}
	r.Recordings = []history.Recording{{ID: "r", Room: "red", Started: at(45), Stopped: at(55), Audio: 10 * time.Second, Sound: true}}
	return r
}

func TestDatabaseGoesBack(t *testing.T) {
	type run = *history.Run
	kill := func(r run, from, to float64) {
		r.Faults = append(r.Faults, history.Fault{Kind: "kill", On: []string{"a-1"}, Text: "kill a-1", From: at(from), To: at(to)})
	}
	free := func(r run, gap time.Duration) {
		c, record := &r.Load.Calls[10], r.Stays[10].Record
		c.Node, c.Ended = "a-2", c.Answered.Add(3*time.Minute)
		record.Ended, record.Lasted = c.Ended, 3*time.Minute-gap
		record.Amount = 50_000 * int64(record.Lasted/time.Second) / 60
		record.Charged = record.Amount
		kill(r, 20, 35)
	}
	unpaid := func(r run, i int) { r.Payments[i].Failure, r.Entries = "503", slices.Delete(r.Entries, i, i+1) }
	for _, c := range []struct {
		name   string
		change func(run)
		want   string // the name of the verdict, and a part of the only violation; empty: there is none
	}{
		{"all is back", func(run) {}, ""},
		{"a stay is lost", func(r run) { r.Stays[50].Record = nil }, "ledger: is not charged"},
		{"its node died at once", func(r run) { r.Stays[50].Record = nil; kill(r, 51, 52) }, ""},
		{"its node died after it", func(r run) { r.Stays[50].Record = nil; kill(r, 56, 70) }, "ledger: is not charged"},
		{"another node died as it came", func(r run) { r.Stays[50].Record, r.Load.Calls[50].Node = nil, "a-2"; kill(r, 50, 70) }, ""},
		{"but not long before", func(r run) { r.Stays[50].Record, r.Load.Calls[50].Node = nil, "a-2"; kill(r, 42, 70) }, "ledger: not charged"},
		{"a stay twice", func(r run) { r.Stays = append(r.Stays, r.Stays[50]) }, "ledger: charged 2 times"},
		{"a stay too long", func(r run) { r.Stays[50].Record.Lasted = 9 * time.Second }, "ledger: is charged for 9.0 s"},
		{"a long outage is free", func(r run) { free(r, 15*time.Second) }, ""},
		{"a short outage is free", func(r run) { free(r, 8*time.Second) }, "ledger: is charged for 2:52 min"},
		{"a wrong price", func(r run) { r.Stays[50].Record.Amount = 100_000 }, "ledger: the tariff says 0.050000"},
		{"a payment is lost", func(r run) { r.Entries = slices.Delete(r.Entries, 50, 51) }, "ledger: the ledger lacks it"},
		{"a payment twice", func(r run) { r.Entries = append(r.Entries, r.Entries[50]) }, "ledger: booked 2 times"},
		{"a payment changed", func(r run) { r.Entries[50].Amount++ }, "ledger: booked as 1.000001"},
		{"a stray entry", func(r run) { r.Entries = append(r.Entries, history.Entry{Amount: 1}) }, "ledger: nobody asked for"},
		{"a payment fails in the failover", func(r run) { unpaid(r, 61) }, ""},
		{"a payment fails long after it", func(r run) { unpaid(r, 90) }, "ledger: failed although nothing was broken"},
		{"a call ends in the failover", func(r run) { r.Load.Calls[60].Failure = "ended by the node" }, "load: refused or dropped"},
		{"entries stay away", func(r run) { r.Database.Losses[0] = history.Loss{From: at(62), Entries: 40, Missing: 2} }, "replay: 2 never"},
		{"entries are late", func(r run) { r.Database.Losses[0].To = at(130) }, "replay: back after 1:08 min"},
		{"their node was dead", func(r run) { r.Database.Losses[0].To = at(130); kill(r, 60, 90) }, ""},
		{"no alarm", func(r run) { r.Database.Alarms = nil }, "alarm: No alarm said"},
		{"the span begins late", func(r run) { r.Database.Alarms[0] = wentBackAlarm(50, 62) }, "alarm: The alarms were"},
		{"the span ends early", func(r run) { r.Database.Alarms[0] = wentBackAlarm(40, 50) }, "alarm: The alarms were"},
		{"no alarm without lag", func(r run) { r.Database.Alarms, r.Faults = nil, r.Faults[1:] }, ""},
		{"a stray write", func(r run) { r.Database.Inspections[0].Changed = []string{"xdr"} }, "fencing: these tables: xdr"},
		{"a recording is gone", func(r run) { r.Recordings[0].Failure = "not found" }, "recordings: cannot be played"},
		{"its disk was full", func(r run) {
			r.Recordings[0].Failure, r.Recordings[0].Stopped = "not found", at(45)
			r.Faults = append(r.Faults, history.Fault{Kind: "disk", On: []string{"a-1"}, From: at(44), To: at(46)})
		}, ""},
		{"it was gone meanwhile", func(r run) { r.Recordings[0].Interim = "503" }, "recordings: could not be played during the run"},
		{"a recording is short", func(r run) { r.Recordings[0].Audio = time.Second }, "recordings: has 1.0 s of audio"},
		{"a recording is silent", func(r run) { r.Recordings[0].Sound = false }, "recordings: is silent"},
		{"a recording never was", func(r run) { r.Recordings[0].Stopped = at(46) }, "recordings: has no recording of the 9.0 s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := failedOver()
			c.change(&r)
			var broken []string
			for _, v := range All(r, Budgets{}) {
				for _, b := range v.Broken {
					if slices.Contains([]string{Ledger, Load, Replay, Alarm, Fencing, Recordings}, v.Name) {
						broken = append(broken, v.Name+": "+b.What)
					}
				}
			}
			name, part, _ := strings.Cut(c.want, ": ")
			if c.want == "" && broken != nil ||
				c.want != "" && (len(broken) != 1 || !strings.HasPrefix(broken[0], name) || !strings.Contains(broken[0], part)) {
				t.Errorf("broken: %q, want %q", broken, c.want)
			}
		})
	}
}
