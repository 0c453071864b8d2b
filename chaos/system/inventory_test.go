package system

import (
	"net/netip"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/tools"
	"github.com/conclave-voice/conclave/testenv/wan"
)

const inventoryText = `store: postgresql://conclave:secret@192.0.2.200/conclave
token: cv_x
database: 10.3.0.200
sites:
  munich:
    callers: 192.0.2.7
    networks: [10.1.0.0/16]
    nodes:
      m1: {reach: ssh root@m1, sip: "10.1.0.1:5060", api: "http://10.1.0.1:8080"}
  paris:
    callers: 192.0.2.8
    nodes:
      p1: {sip: "10.2.0.1:5060", api: "http://10.2.0.1:8080"}
commands:
  start: docker start $NODE
`

func TestInventoryIsRead(t *testing.T) {
	i, err := ParseInventory("i.yaml", []byte(inventoryText))
	if err != nil {
		t.Fatal(err)
	}
	site, n, err := i.node("m1")
	if err != nil || site.Name != "munich" || strings.Join(n.Reach, "+") != "ssh+root@m1" || n.SIP != netip.MustParseAddrPort("10.1.0.1:5060") {
		t.Errorf("%+v, %v", n, err)
	}
	if i.Commands[startCommand] != "docker start $NODE" || i.Commands[stopCommand] != "systemctl stop conclave" {
		t.Errorf("%v", i.Commands)
	}
	for old, c := range map[string]struct{ new, says string }{
		"database: 10.3.0.200":   {"database: here", "i.yaml, line 3"},
		"callers: 192.0.2.8":     {"networks: []", "site paris: name its nodes, and an address"},
		"start: docker":          {"begin: docker", `there is no key "begin" here: there are freeze, kill`},
		`sip: "10.2.0.1:5060", `: {"", "node p1: say where it takes calls"},
		"store: postgresql://conclave:secret@192.0.2.200/conclave": {"store: secret", "line 1: write a URL"},
	} {
		_, err := ParseInventory("i.yaml", []byte(strings.Replace(inventoryText, old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.says) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v\nwant %s", c.new, err, c.says)
		}
	}
}

// Another conference server has no database, and says which rooms it has.
func TestInventoryOfAnotherServer(t *testing.T) {
	text := `sites: {here: {callers: 127.0.0.9, nodes: {yate: {sip: "127.0.0.1:5090"}}}}
rooms: [{number: "600", node: yate}, {number: "601", node: yate, code: "1234"}]
`
	i, err := ParseInventory("i.yaml", []byte(text))
	if err != nil || len(i.Rooms) != 2 || i.Rooms[1] != (Room{"601", "1234", "yate"}) {
		t.Fatalf("%+v, %v", i.Rooms, err)
	}
	h, err := OpenHosts(i)
	if err != nil || h.Store() != nil || len(h.Rooms()) != 2 {
		t.Errorf("%v", err)
	}
	err = h.API("yate").Do(t.Context(), admin.Post("/cluster/rotate-keys", nil))
	if err == nil || !strings.Contains(err.Error(), "choose a scenario without it") {
		t.Errorf("a command of Conclave: %v", err)
	}
	if err := h.Close(); err != nil {
		t.Error(err)
	}
	for _, bad := range []string{
		strings.Replace(text, "node: yate, code", "node: asterisk, code", 1),
		strings.Replace(text, `number: "600", `, "", 1),
		"store: postgresql://x/y\n" + text,
		strings.SplitAfter(text, "\n")[0],
	} {
		if _, err := ParseInventory("i.yaml", []byte(bad)); err == nil {
			t.Errorf("taken: %s", bad)
		}
	}
}

// The firewall rules match the cuts, and nft accepts them.
func TestFirewall(t *testing.T) {
	i, err := ParseInventory("i.yaml", []byte(inventoryText))
	if err != nil {
		t.Fatal(err)
	}
	places := []string{"munich", "paris", scenario.Database}
	rules := func(site string, faults ...string) string {
		t.Helper()
		var active []scenario.Fault
		for _, text := range faults {
			active = append(active, fault(t, text))
		}
		text, err := i.firewall(site, states(places, wan.Impairment{}, active))
		if err != nil {
			t.Fatal(err)
		}
		load(t, text)
		return text
	}
	if text := rules("paris"); strings.Contains(text, "chain") {
		t.Errorf("without faults: %s", text)
	}
	if text := rules("paris", "cut munich to paris"); !strings.Contains(text, "ip saddr { 10.1.0.0/16 } drop") || strings.Contains(text, "daddr") {
		t.Errorf("cut from munich, at paris: %s", text)
	}
	if text := rules("munich", "cut munich to paris"); strings.Contains(text, "drop") {
		t.Errorf("cut from munich, at munich: %s", text)
	}
	if text := rules("paris", "cut db, only database", "cut munich paris, only rtp"); !strings.Contains(text, "ip saddr { 10.3.0.200 } meta l4proto tcp th sport 5432-5432 drop") ||
		!strings.Contains(text, "ip daddr { 10.3.0.200 } meta l4proto tcp th dport 5432-5432 drop") || !strings.Contains(text, "ip saddr { 10.1.0.0/16 } meta l4proto udp th dport 20000-29999 drop") {
		t.Errorf("classes: %s", text)
	}
	if _, err := i.firewall("paris", []wan.State{{Link: wan.Link{From: "munich", To: "paris"}, Impairment: wan.Impairment{Delay: time.Second}}}); err == nil || !strings.Contains(err.Error(), "run the scenario in a lab") {
		t.Errorf("a delay is taken: %v", err)
	}
}

// load runs a script through nft(8) twice, in a private namespace.
func load(t *testing.T, script string) {
	t.Helper()
	if _, err := exec.LookPath("nft"); err != nil {
		return // the texts are still checked
	}
	tools.NeedNamespaces(t)
	set, err := netns.New(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	host, err := set.Add(t.Context(), "host")
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		cmd := exec.Command("nft", "-f", "-")
		cmd.Stdin = strings.NewReader(script)
		var out strings.Builder
		cmd.Stderr = &out
		if err := host.Do(cmd.Run); err != nil {
			t.Fatalf("%v: %s\n%s", err, &out, script)
		}
	}
}
