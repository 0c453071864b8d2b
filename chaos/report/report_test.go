package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func at(s float64) time.Time { return noon.Add(time.Duration(s * float64(time.Second))) }

// sample returns a run with callers at two sites that are partitioned. One node returns too late.
func sample(rooms, callers int) history.Run {
	random := rand.New(rand.NewPCG(1, 2))
	r := history.Run{Scenario: "home-site-cut", Seed: 42, Began: at(0), Ended: at(180), OnlyHeard: true,
		Text:  "shows: A room's home site is cut off.\nsites: {a: 3, b: 3}\nfaults:\n  - at 20s for 40s: cut a b\n",
		Sites: []history.Site{{Name: "a", Nodes: []string{"a-1", "a-2", "a-3"}}, {Name: "b", Nodes: []string{"b-1", "b-2", "b-3"}}},
		Faults: []history.Fault{
			{ID: 1, Kind: "cut", On: []string{"a", "b"}, Text: "cut a b", From: at(30), To: at(70)},
			{ID: 2, Kind: "cut", On: []string{"a", "db"}, Text: "cut a db", From: at(60), To: at(90)},
			{ID: 3, Kind: "kill", On: []string{"a-1"}, Text: "kill focus of red", From: at(110), To: at(130)},
		}}
	for n := range rooms {
		code, name := fmt.Sprint(200001+n), fmt.Sprint("room-", n+1)
		r.Rooms = append(r.Rooms, history.Room{Name: name, Codes: []string{code}, Home: "a"})
		r.Tenures = append(r.Tenures,
			history.Tenure{ID: name + "1", Room: code, Kind: "main", Site: "a", Node: "a-1", Epoch: uint64(3 + n), From: at(2), To: at(111.5)},
			history.Tenure{ID: name + "2", Room: code, Kind: "main", Site: "a", Node: "a-2", Epoch: uint64(90 + n), From: at(111.5), To: at(150)},
			history.Tenure{ID: name + "3", Room: code, Kind: "local", Site: "b", Node: "b-2", Epoch: uint64(5 + n), From: at(33), To: at(150)})
		first := len(r.Calls) + 1
		for i := range callers {
			site := []string{"a", "b"}[i%2]
			c := history.Call{ID: len(r.Calls) + 1, From: fmt.Sprint(4930100 + len(r.Calls)), SIPCallID: fmt.Sprint("c", len(r.Calls)), Site: site,
				Node: fmt.Sprintf("%s-%d", site, 2+i%2), Room: code, Role: history.Speaker, End: "hung up", Status: 200}
			c.Dialed = at(random.Float64() * 3)
			c.Answered, c.Joined, c.Ended = c.Dialed.Add(100*time.Millisecond), c.Dialed.Add(2800*time.Millisecond), at(148+random.Float64()*2)
			breaks, late := [2]float64{110, 112 + random.Float64()}, 0.0
			if site == "b" {
				breaks = [2]float64{30, 33 + random.Float64()}
			} else if n == 0 && i == 2 {
				late = 7
			}
			c.Silent = []history.Span{{From: at(breaks[0]), To: at(breaks[1] + late)}}
			c.Moves = []time.Time{at(breaks[1] + late)}
			for other := range callers {
				if other == i {
					continue
				}
				who := first + other
				hear := func(from, to float64) {
					c.Hears = append(c.Hears, history.Span{Who: who, From: at(from), To: at(to)})
				}
				switch {
				case other%2 != i%2:
					hear(4, 30)
				case site == "a":
					hear(4, 110)
					hear(113+late, 150)
				default:
					hear(4, 30)
					hear(34, 150)
				}
			}
			seats := []history.Seat{{Conference: name + "1", From: at(2), To: at(breaks[1])}, {Conference: name + "2", From: at(breaks[1]), To: at(150)}}
			if site == "b" {
				seats[1].Conference = name + "3"
			}
			r.Calls, r.Stays = append(r.Calls, c), append(r.Stays, history.Stay{SIPCallID: c.SIPCallID, Room: code, Seats: seats})
		}
	}
	for s := range 170 {
		r.Writes = append(r.Writes, history.Sample{At: at(float64(s)), Value: 5 + 40*random.Float64()})
	}
	r.Logs = []history.LogLine{
		{At: at(31.6), Node: "b-2", File: "b-2.log:120", Text: "[WARN]  callflow: the conference's node is lost: node=a-1 at=a silence=1.51s"},
		{At: at(111.7), Node: "a-2", File: "a-2.log:311", Text: "[WARN]  callflow: the conference's node is lost: node=a-1 at=a silence=207ms"}}
	return r
}

func write(t *testing.T, r history.Run) string {
	t.Helper()
	var page bytes.Buffer
	if err := HTML(&page, r, check.All(r, check.Budgets{}), check.Budgets{}); err != nil {
		t.Fatal(err)
	}
	// -artifacts keeps it for inspection.
	if err := os.WriteFile(filepath.Join(t.ArtifactDir(), "page.html"), page.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
	return page.String()
}

// single are the tags without an end tag.
var single = map[string]bool{"meta": true}

// wellFormed checks a page for mismatched tags, broken links and external resources.
func wellFormed(t *testing.T, page string) {
	t.Helper()
	var open []string
	ids, links := map[string]bool{}, []string{}
	for to := html.NewTokenizer(strings.NewReader(page)); ; {
		switch kind := to.Next(); kind {
		case html.ErrorToken:
			if len(open) > 0 {
				t.Errorf("never closed: %v", open)
			}
			for _, l := range links {
				if !ids[strings.TrimPrefix(l, "#")] {
					t.Errorf("the link %s leads nowhere", l)
				}
			}
			return
		case html.StartTagToken, html.SelfClosingTagToken:
			tag := to.Token()
			if kind == html.StartTagToken && !single[tag.Data] {
				open = append(open, tag.Data)
			}
			if tag.Data == "script" || tag.Data == "link" || tag.Data == "img" {
				t.Errorf("there is a %s", tag.Data)
			}
			for _, a := range tag.Attr {
				switch {
				case a.Key == "id" && ids[a.Val]:
					t.Errorf("two have the id %s", a.Val)
				case a.Key == "id":
					ids[a.Val] = true
				case a.Key == "href":
					links = append(links, a.Val)
				case a.Key == "src" || strings.HasPrefix(a.Key, "on"):
					t.Errorf("%s has %s=%q", tag.Data, a.Key, a.Val)
				}
			}
		case html.EndTagToken:
			tag := to.Token().Data
			if len(open) == 0 || open[len(open)-1] != tag {
				t.Fatalf("</%s> within %v", tag, open)
			}
			open = open[:len(open)-1]
		}
	}
}

func TestPageIsWholeAndStandsAlone(t *testing.T) {
	for _, c := range []struct {
		name string
		run  history.Run
		has  []string
	}{
		{"nothing", history.Run{Began: at(0), Ended: at(1)}, []string{"1 promise was broken", "Nobody called"}},
		{"few calls", sample(1, 8), []string{"1 promise was broken", "For 4 promises", "cut a b", "call 3 (4930102 at a-2)",
			"silence=207ms", "--seed 42", "dropped calls per million", "billed wrongly"}},
		{"many calls", sample(40, 12), []string{"32 other rooms", "480"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			page := write(t, c.run)
			wellFormed(t, page)
			for _, text := range c.has {
				if !strings.Contains(page, text) {
					t.Errorf("it does not say %q", text)
				}
			}
		})
	}
}

func TestPageNamesTheBuildAndMissedAims(t *testing.T) {
	r := sample(1, 4)
	r.Program, r.Faults[0].Missed = "old/conclave", true
	page := write(t, r)
	wellFormed(t, page)
	for _, text := range []string{"--seed 42 --program old/conclave", "have missed their step"} {
		if !strings.Contains(page, text) {
			t.Errorf("it does not say %q", text)
		}
	}
}

// External text is escaped everywhere.
func TestTextFromOutsideIsEscaped(t *testing.T) {
	const evil = `"><script>alert(1)</script><a href="javascript:x" onclick='y'>`
	r := sample(1, 4)
	r.Scenario, r.Text, r.Rooms[0].Name, r.Sites[0].Name = evil, evil, evil, "a"
	r.Faults[0].Text, r.Faults[0].Kind, r.Logs[0].Text, r.Logs[1].File = evil, evil, evil, evil
	r.Calls[0].From, r.Calls[0].Reason, r.Calls[0].End, r.Calls[0].Role = evil, evil, evil, evil
	r.Tenures[0].Node = evil
	r.Left = []history.Remnant{{Where: evil, Rule: evil, What: evil}}
	wellFormed(t, write(t, r))
}

func TestJSONCanBeJudgedAgain(t *testing.T) {
	r := sample(1, 4)
	verdicts := check.All(r, check.Budgets{})
	var text bytes.Buffer
	if err := JSON(&text, r, verdicts, check.Budgets{}); err != nil {
		t.Fatal(err)
	}
	var back Result
	if err := json.Unmarshal(text.Bytes(), &back); err != nil {
		t.Fatal(err)
	}
	again := check.All(back.Run, back.Budgets)
	if got, want := fmt.Sprint(again), fmt.Sprint(verdicts); got != want {
		t.Errorf("judged again:\n%s\nwant\n%s", got, want)
	}
}
