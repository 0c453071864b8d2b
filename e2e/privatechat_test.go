package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/released"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// watchedPage collects what a page's WebSockets receive in the global received, and the last file that it saves in saved.
const watchedPage = `{
	window.received = '';
	window.WebSocket = class extends WebSocket {
		constructor(...args) {
			super(...args);
			this.addEventListener('message', ({ data }) => new Response(data).text().then(text => received += text));
		}
	};
	const create = URL.createObjectURL;
	URL.createObjectURL = blob => (blob.text().then(text => window.saved = text), create(blob));
	HTMLAnchorElement.prototype.click = () => {};
}`

func joinWatched(t *testing.T, link string) *browser.Browser {
	t.Helper()
	b := browser.Speaking(t, tone.Caller(0))
	b.OnLoad(lossySockets + watchedPage)
	joinBy(b, link).Click("main", "Chat")
	b.Shows("Messages go to everybody")
	return b
}

func writeTo(b *browser.Browser, name string) {
	b.Holds(fmt.Sprintf(`(select => {
		const option = [...select.options].find(o => o.text.startsWith(%q));
		return option && (option.selected = true) && select.dispatchEvent(new Event('change'));
	})(document.querySelector('#chat-to'))`, name))
}

func hasDraft(b *browser.Browser, text string) {
	b.Holds(fmt.Sprintf("document.querySelector('#chat-text').value.trim() === %q", text))
}

func TestAPrivateMessageStaysPrivate(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	addJury(t, ctx, n)
	eve := joinWatched(t, linkTo(t, ctx, n, "Jury", "--role", "host", "--name", "Eve"))
	ann := joinWatched(t, linkTo(t, ctx, n, "Jury", "--name", "Ann"))
	ben := joinWatched(t, linkTo(t, ctx, n, "Jury", "--name", "Ben"))
	writeTo(ann, "Ben")
	ann.Type("#chat-text", "secret 1\r")
	ben.Click("main", "Reply privately")
	ben.Type("#chat-text", "secret 2\r")
	hasChat(ann, "secret 1", "secret 2")

	ann.Evaluate("lose.sent = true")
	ben.Evaluate("lose.received = true")
	ann.Type("#chat-text", "secret 3\rsecret 4")
	ann.Reload()
	ann.Click("main", "Chat")
	ann.Shows("Only you and Ben", "Sending…")
	hasDraft(ann, "secret 4")
	ben.Reload()
	hasChat(ben, "secret 1", "secret 2", "secret 3")
	ann.Hides("Sending…")

	ann.Evaluate(`{
		const dataTransfer = new DataTransfer();
		dataTransfer.items.add(new File(['x'], 'secret.txt'));
		dispatchEvent(new DragEvent('drop', { dataTransfer }));
	}`)
	ann.Shows("Files cannot be sent privately")
	ben.Click("main", "Leave")
	ann.Shows("is not in your room or has left")
	ann.Click("main", "Send")
	ann.Shows("Not delivered")
	ann.Type("#chat-text", "secret 5")
	activate(ann, "#chat-save")
	ann.Holds("/Ben.*\\n +secret 2.*Not delivered\\n +secret 4/s.test(window.saved)")
	writeTo(ann, "Everybody")
	hasDraft(ann, "")
	ann.Type("#chat-text", "for all\r")
	hasChat(ann, "secret 1", "secret 2", "secret 3", "secret 4", "for all")
	activate(ann, "#chat-save")
	ann.Holds("saved.includes('for all') && !saved.includes('secret')")
	eve.Holds("received.includes('for all') && !/secret[ .]/.test(received)")

	t.Log("the chats can be saved after leaving, and after the end")
	ben.Click("main", "Save the private chat with Ann (browser)")
	ben.Holds("/^Jury - Private chat with Ann.*secret 1.*secret 2.*secret 3/s.test(window.saved)")
	ben.Hides("Save the chat")
	command(t, ctx, n, "conferences", "end", "Jury")
	ann.Shows("The conference has ended.")
	appearanceCheck(t, ann)("chats-after-the-end")
	ann.Click("main", "Save the private chat with Ben (browser)")
	ann.Holds("saved.includes('secret 2') && !saved.includes('for all')")
	ann.Click("main", "Save the chat")
	ann.Holds("saved.startsWith('Jury - Chat') && saved.includes('for all') && !saved.includes('secret')")
	eve.Shows("The conference has ended.", "Save the chat")
	eve.Hides("private chat")
	eve.Click("main", "Join again")
	eve.Shows("You are in.")
	command(t, ctx, n, "conferences", "end", "Jury")
	eve.Shows("The conference has ended.")
	eve.Hides("Save the chat")
}

// At first the focus serves the only page, so that no other node has the chat when it is killed.
func TestEarlierChatAndPrivateMessagesOutliveTheFocus(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 6*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "edge"}, []string{"b1"})
	edge := c.nodes["edge"]
	command(t, ctx, edge, "rooms", "edit", "Weekly", "--chat-history")
	host := openPageClient(t, linkTo(t, ctx, edge, "Weekly"))
	host.Evaluate("join('host', '7654321')")
	host.Holds("host.self.canChat")
	focus, _ := c.focus("edge", "a1", "a2")
	door, _ := frontDoor(t, c.nodes[focus].API(), edge.API())
	ann := joinWatched(t, strings.Replace(linkTo(t, ctx, edge, "Weekly", "--role", "host", "--name", "Ann"), edge.API(), "http://"+door, 1))
	host.Evaluate("host.line.leave()")
	ann.Holds("document.querySelector('#chat-to').length === 1")
	ann.Type("#chat-text", "agenda <ü>\r")
	hasChat(ann, "agenda <ü>")
	c.nodes[focus].Kill9()
	ann.Type("#chat-text", "again\r")
	hasChat(ann, "agenda <ü>", "again")
	must(t, c.nodes[focus].Restart(ctx))

	ben := joinWatched(t, linkTo(t, ctx, c.nodes["b1"], "Weekly", "--name", "Ben"))
	hasChat(ben, "agenda <ü>", "again")
	writeTo(ben, "Ann")
	c.awaitVoters("a1", "a2", "edge")
	focus, _ = c.focus("edge")
	c.nodes[focus].Kill9()
	ben.Type("#chat-text", "secret\r")
	hasChat(ann, "agenda <ü>", "again", "secret")
	ben.Hides("Sending…")
}

func TestPrivateMessagesWaitForTheLastOlderNode(t *testing.T) {
	testenv.Long(t)
	old, current := released.Program(t, released.Floor), node.Several(t)
	ctx, dsn := within(t, 5*time.Minute), postgres.Start(t)
	in := install(t, ctx, old, dsn, dsn, "a1", "a2", "a3")
	in.start(old, "a1", "a2", "a3")
	provisionNode(t, ctx, in.nodes["a1"])
	in.awaitVoters("a1", "a2", "a3")
	must(t, in.nodes["a1"].Upgrade(ctx, current))
	must(t, in.nodes["a2"].Upgrade(ctx, current))
	ann, ben := openPageClient(t, linkTo(t, ctx, in.nodes["a1"], "Weekly")), openPageClient(t, linkTo(t, ctx, in.nodes["a3"], "Weekly"))
	for b, refusal := range map[*browser.Browser]string{ann: "upgrading", ben: "invalid"} {
		b.Evaluate("join('me', '7654321')")
		b.Holds("me.self.canChat && !me.self.canSignal")
		b.Evaluate("me.send({do: 'private', id: me.people[0].id, text: 'secret'}); me.say('public')")
		b.Holds(fmt.Sprintf("me.results == 'private:%s' && me.read() == 'public'", refusal))
	}
	in.nodes["a3"].Kill9()
	ann.Holds("me.self.canSignal && !me.read().includes('secret')")
}
