package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// fileHelpers keeps a download in window.saved instead of saving it, and exposes the page's Meeting.
const fileHelpers = `{
	window.contentOf = size => ''.padEnd(size, '0123456');
	URL.createObjectURL = blob => { window.blob = blob; return ''; };
	HTMLAnchorElement.prototype.click = async function () { window.saved = { name: this.download, text: await blob.text() }; };
	window.load = name => import(new URL(name, document.querySelector('script[src$="main.js"]').src));
	load('meeting.js').then(({ Meeting }) => Object.defineProperty(Meeting.prototype, 'entered', {
		get() { return Boolean((window.meeting = this).self.call); },
	}));
}; 0`

func joinChat(t *testing.T, link string) *browser.Browser {
	b := joinBy(browser.Speaking(t, tone.Caller(0)), link)
	b.Evaluate(fileHelpers)
	b.Click("main", "Chat")
	return b
}

func dropFile(b *browser.Browser, name string, size int) {
	b.Holds("!document.querySelector('#chat-attach').disabled")
	b.Evaluate(fmt.Sprintf(`{
		const dataTransfer = new DataTransfer();
		dataTransfer.items.add(new File([contentOf(%d)], %q));
		dispatchEvent(new DragEvent('drop', { dataTransfer }));
	}`, size, name))
}

func downloadsFile(b *browser.Browser, name string, size int) {
	b.Evaluate("window.saved = {}")
	activate(b, fmt.Sprintf("[title=%q]", "Download "+name))
	b.Holds(fmt.Sprintf("saved.name === %q && saved.text === contentOf(%d)", name, size))
}

func refusesRequest(b *browser.Browser, request, code string) {
	b.Evaluate(fmt.Sprintf("window.refusal = ''; meeting.request(%s).catch(e => { refusal = e.message; }); 0", request))
	b.Holds(fmt.Sprintf("refusal === %q", code))
}

func TestChatFilesFollowTheRulesOfTheChat(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	addJury(t, ctx, n, "--lobby")
	ann := joinChat(t, linkTo(t, ctx, n, "Jury", "--role", "host", "--name", "Ann"))
	ben := joinChat(t, linkTo(t, ctx, n, "Jury", "--name", "Ben"))
	share := func(name string) (download string) {
		dropFile(ann, name, 10)
		downloadsFile(ann, name, 10)
		return browser.Value[string](ann, "JSON.stringify({ do: 'download', file: meeting.chat.at(-1).id })")
	}
	ben.Shows("You are in the lobby.")
	early := share("early.txt")
	refusesRequest(ben, early, "waiting")
	refusesRequest(ben, "{ do: 'upload', size: 1 }", "waiting")
	command(t, ctx, n, "conferences", "admit", "Jury", "Ben (browser)")
	ben.Shows("Messages go to everybody")
	refusesRequest(ben, early, "file-gone")
	refusesRequest(ben, "{ do: 'upload', size: 26 << 20 }", "file-size")
	refusesRequest(ben, "{ do: 'chat', text: 'a', file: 'no receipt' }", "file-failed")

	const markup = "<img src=x>.html"
	dropFile(ben, markup, 1000)
	ann.Shows(markup)
	ben.Holds("meeting.chat.length === 1")
	command(t, ctx, n, "conferences", "breakout", "Jury", "1", "--distribute")
	ben.Holds("meeting.self.breakoutRoom === 1")
	downloadsFile(ben, markup, 1000)
	refusesRequest(ben, share("main room.txt"), "file-gone")

	// Uploads that are never posted fill the guest's share, and no more.
	ben.Evaluate(`meeting.request({ do: 'upload', size: 25 << 20 }).then(async ({ ticket }) => {
		const request = { method: 'POST', headers: { 'Conclave-Ticket': ticket }, body: new Blob([new Uint8Array(25 << 20)]) };
		let count = 0;
		while ((await fetch('/join/chat/file', request)).ok) count++;
		window.stored = count;
	}); 0`)
	ben.Holds("window.stored === 4")
	share("after the flood.txt")
	ben.Click("main", "Leave")
	joined(t, ctx, n, 1)
	downloadsFile(ann, markup, 1000)
}

func TestChatFilesOutliveTheFocus(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	const size = 1_500_000 // several RPCs
	for _, fault := range []string{"stop", "kill"} {
		t.Run(fault, func(t *testing.T) {
			ctx := within(t, 5*time.Minute)
			c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
			c.call(1, "a1")
			name, others := c.focus("a1", "a1", "a2", "a3")
			focus, next := c.nodes[name], c.nodes[others[0]]
			door, _ := frontDoor(t, focus.API(), next.API())
			ann := joinChat(t, strings.Replace(linkTo(t, ctx, focus, "Weekly", "--name", "Ann"), focus.API(), "http://"+door, 1))
			dropFile(ann, "plan.txt", size)
			downloadsFile(ann, "plan.txt", size)
			ann.Evaluate("window.first = meeting.self.receiver")
			copied := func(n *node.Node) {
				must(t, n.AwaitMetric(ctx, "conclave_chat_file_bytes", nil, func(v float64) bool { return v > 0 }))
			}
			if fault == "stop" { // it has the only copy
				must(t, focus.Stop(ctx))
			} else {
				third := c.nodes[others[1]]
				joinChat(t, linkTo(t, ctx, third, "Weekly", "--name", "Ben"))
				copied(third)
				focus.Kill9()
			}
			ann.Holds("meeting.self.receiver !== first && meeting.self.canChat")
			copied(next)
			downloadsFile(ann, "plan.txt", size)
		})
	}
}

func TestChatLinksAreWhole(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	b := browser.Start(t)
	b.Open(linkTo(t, ctx, startNode(t, ctx), "Demo room"))
	b.Evaluate(fileHelpers)
	b.Evaluate("load('links.js').then(module => { window.links = module; }); 0")
	b.Holds("Boolean(window.links)")
	for _, want := range []string{ // bars enclose the links
		"|https://wiki.example/Go_(game)|", "(|https://wiki.example/München|).", "'|https://a.example/o'neil|'", "|https://a.example/?a[]=1|",
		"|http://a.example:81/?b=1&d=2|, |https://b.example|.", "|https://a.example/a|\u202eb",
		"https://b\u0430nk.example/", "https://bank.example@b.example/", "https://bank.example:1@b.example/", "javascript:void(0)",
	} {
		if got := browser.Value[string](b, fmt.Sprintf("links.splitLinks(%q).join('|')", strings.ReplaceAll(want, "|", ""))); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFirefoxSharesAFile(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	f := browser.StartFirefox(t, tone.Caller(0))
	f.Open(linkTo(t, ctx, startNode(t, ctx), "Demo room", "--name", "Ann"))
	f.Evaluate(fileHelpers)
	f.Click("#join")
	f.Shows("You are in.")
	f.Click("#show-chat")
	f.Shows("Messages go to everybody")
	f.Evaluate(`{
		const chosen = new DataTransfer();
		chosen.items.add(new File([contentOf(100000)], 'plan.txt'));
		Object.assign(document.querySelector('#chat-files'), { files: chosen.files }).dispatchEvent(new Event('change'));
	}`)
	f.Holds("Boolean(document.querySelector('.file')) && !document.querySelector('#transfers li')")
	f.Click(".file")
	f.Holds("window.saved?.text === contentOf(100000)")
}
