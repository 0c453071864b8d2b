package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// pageClient speaks the meeting page's protocol without its user interface, so that tests can send what the page never would.
// join('ann', code) makes a silent call, and the global ann collects its updates.
const pageClient = `import('./line.js').then(({ Line }) => window.join = (name, code) => {
	const sound = new AudioContext(), silence = new ConstantSourceNode(sound, { offset: 0 }), out = sound.createMediaStreamDestination();
	silence.connect(out);
	silence.start();
	const line = new Line({ room: location.pathname.split('/').at(-1), name, code, microphone: out.stream }), chat = new Map();
	const p = window[name] = {
		line, self: {}, people: [], results: [], dialogs: 0,
		send: command => line.wish(JSON.stringify(command)),
		say: text => p.send({ do: 'chat', text }),
		forget: () => chat.clear(),
		read: () => [...chat.values()].map(m => m.text).sort().join(),
	};
	line.addEventListener('confirmed', () => p.dialogs++);
	line.addEventListener('over', ({ detail }) => p.over = detail);
	line.addEventListener('news', ({ detail: update }) => {
		Object.assign(p, { self: update.self, count: update.count, people: update.people ?? p.people });
		for (const m of update.chat ?? []) chat.set(m.id, m);
		for (const r of update.results ?? []) p.results.push(r.do + ':' + (r.error ?? 'ok'));
	});
})`

func openPageClient(t *testing.T, link string) *browser.Browser {
	t.Helper()
	b := browser.Speaking(t, tone.Caller(5))
	b.Open(link)
	b.Press("x") // audio needs a user gesture
	b.Holds(pageClient)
	return b
}

func TestPageCommandsAndTheirRefusals(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	n := startNode(t, ctx)
	b := openPageClient(t, linkTo(t, ctx, n, "Demo room"))
	b.Evaluate("join('host', '987654')")
	for _, step := range [][2]string{
		{"0", "host.self.moderator && host.self.canChat && host.self.canCall && host.self.canRecord"},
		{"host.send({do: 'lobby', on: true})", "host.self.lobby"},
		{"join('ann', '123456'); join('eve', '123456')",
			"ann.self.inLobby && eve.self.inLobby && host.people.filter(p => p.inLobby).length == 2"},
		{"host.say('private')", "host.read() == 'private' && host.count == 1"},
		{"eve.send({do: 'admit', id: eve.self.id}); eve.say('hello')", "eve.results == 'admit:forbidden,chat:waiting'"},
		{"host.send({do: 'admit', id: ann.self.id})", "ann.self.canChat && ann.people.length == 2"},
		{"ann.say('hi')", "ann.read() == 'hi' && host.read() == 'hi,private'"},
		{"ann.say('😀'.repeat(2001)); ann.line.wish('{'); ann.send({do: 'call', number: '+49891234560'}); ann.send({do: 'end'})",
			"ann.results == 'chat:too-long,:invalid,call:forbidden,end:forbidden'"},
		{"ann.say('😀'.repeat(2000))", "host.read().endsWith('😀'.repeat(2000))"},
		{"for (let i = 0; i < 30; i++) ann.say('flood')", "ann.results.includes('chat:rate-limited')"},
		{"host.send({do: 'mute', id: ann.self.id, on: true})", "ann.self.silenced && host.people.some(p => p.silenced)"},
		{"for (const d of ['lock', 'mute-all', 'record']) host.send({do: d, on: true})",
			"ann.self.locked && ann.self.allMuted && ann.self.recording"},
		{"host.send({do: 'record', on: false})", "!ann.self.recording"},
		{"host.send({do: 'call', number: '+49 89 1234561'})", "host.results == 'call:busy'"},
		{"host.send({do: 'deny', id: eve.self.id}); host.send({do: 'remove', id: ann.self.id}); host.send({do: 'end'})",
			"eve.over?.cause == 'ejected' && ann.over?.cause == 'ejected' && host.over?.cause == 'ended'"},
		{"0", "eve.read() == '' && eve.people.length == 0"},
	} {
		b.Evaluate(step[0])
		b.Holds(step[1])
	}
}

// Phones wait, and are admitted or turned away by a key, the CLI and the portal. Waiting is free.
func TestLobbyWithPhones(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	n, words := startNode(t, ctx), loadWords(t)
	command(t, ctx, n, "rooms", "add", "Jury", "--account", "conf1234", "--lobby", "--host-code", "112233", "--guest-code", "445566")
	host := silent(t, "host")
	dialIn(t, ctx, n, host, "112233#")
	joined(t, ctx, n, 1)
	var guests []*baresip.Phone
	for i := range 3 {
		guests = append(guests, phone(t, i, baresip.Options{}))
		dialIn(t, ctx, n, guests[i], "445566#")
		words.hears(ctx, guests[i], prompt.InLobby)
		if i == 0 {
			words.hears(ctx, host, prompt.GuestInLobby)
		}
	}
	hearsExactly(t, ctx, host, 3)
	must(t, host.SendDigits(ctx, "#4"))
	hearsExactly(t, ctx, host, 3, 0)
	hearsExactly(t, ctx, guests[1], 3)
	if out, err := n.Command(ctx, "conferences", "deny", "Jury", "caller0"); !strings.Contains(fmt.Sprint(out, err), "not in the lobby") {
		t.Errorf("denying a guest who is in: %s, %v", out, err)
	}
	portal := browser.Start(t)
	portal.Open(n.API() + "/console/#/conferences/" + show(t, ctx, n, func(shown) bool { return true }, "Jury").ID)
	portal.Shows("in the lobby")
	portal.Click("tr[contains(., 'caller2')]", "Admit")
	hearsExactly(t, ctx, host, 3, 0, 2)
	command(t, ctx, n, "conferences", "deny", "Jury", "caller1")
	portal.Click("main", "Turn lobby off")
	portal.Shows("Turn lobby on")
	command(t, ctx, n, "conferences", "end", "Jury")
	records := await(t, ctx, "four records", func() (list []v1.XDR, _ bool) {
		must(t, n.Read(ctx, &list, "xdrs", "list"))
		return list, len(list) == 4
	})
	for _, r := range records {
		if (r.WaitedSeconds == 0) != (r.Caller == "host") || (r.Amount == 0) != (r.Caller == "caller1") {
			t.Errorf("%s has waited %d s, and pays %s", r.Caller, r.WaitedSeconds, r.Amount)
		}
	}
}

// The moderator is at an edge. The guests' pages are at the focus, which is killed, and a phone waits at another site.
func TestLobbyAndChatOutliveTheFocus(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 6*time.Minute)
	c := startClusterWith(t, ctx, flags{"--country", "DE"}, []string{"a1", "a2", "edge"}, []string{"b1"})
	edge := c.nodes["edge"]
	called := baresip.Start(t, baresip.Options{Name: "+49891234567", Tone: tone.Caller(1), Answers: true})
	for _, args := range [][]string{
		{"tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing"},
		{"carriers", "set", "Person", called.Address()},
		{"routes", "add", "Person", "--number", "4989"},
		{"carriers", "set", "Busy", sipp.Answer(t, sipp.Answerer{Status: 486}).Address()},
		{"routes", "add", "Busy", "--number", "4930"},
	} {
		command(t, ctx, edge, args...)
	}
	link := linkTo(t, ctx, edge, "Weekly")
	h := openPageClient(t, link)
	h.Evaluate("join('host', '7654321')")
	h.Holds("host.self.canChat")
	h.Evaluate("host.send({do: 'lobby', on: true})")
	h.Holds("host.self.lobby")
	h.Evaluate("for (const number of ['112', 'x', '040 1234567', '030 1234567', '089 1234567']) host.send({do: 'call', number})")
	must(t, called.HearsNone(ctx, time.Second))
	must(t, called.SendDigits(ctx, "1"))
	h.Holds("host.results.sort() == 'call:busy,call:emergency,call:invalid-number,call:not-allowed,call:ok' && host.count == 2")

	focus, others := c.focus("edge", "a1", "a2")
	first := c.open("edge")[0].ID
	door, cut := frontDoor(t, c.nodes[focus].API(), c.nodes[others[0]].API())
	g, waiting := openPageClient(t, strings.Replace(link, edge.API(), "http://"+door, 1)), c.call(0, "b1")
	g.Evaluate(fmt.Sprintf("join('ann', %[1]q); join('eve', %[1]q)", operatorCode))
	h.Holds("host.people.filter(p => p.inLobby).length == 3")
	h.Evaluate("host.say('secret'); host.send({do: 'admit', id: host.people.find(p => p.name.startsWith('ann')).id})")
	g.Holds("ann.self.canChat")
	cut()
	h.Evaluate("host.say('1')")
	g.Holds("ann.dialogs > 1 && eve.dialogs > 1 && ann.read() == '1'")

	g.Evaluate("ann.dialogs = eve.dialogs = 0; ann.forget()") // only the edge's copy can bring the first message back
	h.Holds("host.read() == '1,secret'")
	c.nodes[focus].Kill9()
	h.Evaluate("host.say('2')")
	g.Holds("ann.dialogs && eve.dialogs && ann.read() == '1,2' && eve.self.inLobby")
	g.Evaluate("ann.say('3')")
	h.Holds("host.read() == '1,2,3,secret' && host.self.lobby && host.count == 3 && host.people.filter(p => p.inLobby).length == 2")
	g.Holds("eve.read() == '' && eve.people.length == 0 && ann.people.length == 3")
	hearsExactly(t, ctx, called, 2)
	hearsExactly(t, ctx, waiting, 2)
	command(t, ctx, c.nodes["b1"], "conferences", "admit", "Weekly", "caller0")
	hearsExactly(t, ctx, called, 2, 0)
	hearsExactly(t, ctx, waiting, 2, 1)
	for _, id := range []string{first, "Weekly"} {
		if history := command(t, ctx, edge, "conferences", "history", id); strings.Contains(history, "secret") {
			t.Errorf("the history has chat:\n%s", history)
		}
	}
}
