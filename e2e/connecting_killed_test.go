package e2e

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A node that connects numbers is killed. A connected pair keeps talking; in another pair one phone still rings, and the waiting party is
// notified. No phone rings twice.
func TestNodeThatConnectsNumbersIsKilled(t *testing.T) {
	t.Parallel()
	ctx := within(t, 180*time.Second)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	w := loadWords(t)
	by, left := "a1", "a2"
	var phones []*baresip.Phone
	for i, number := range []string{"49891", "49892", "49893", "49894"} {
		p := baresip.Start(t, baresip.Options{Name: "+" + number + "234567", Tone: tone.Caller(i), Answers: i < 3})
		phones = append(phones, p)
		command(t, ctx, c.nodes[left], "carriers", "set", number, p.Address())
		command(t, ctx, c.nodes[left], "routes", "add", number, "--number", number)
	}
	command(t, ctx, c.nodes[left], "accounts", "edit", "acme-1", "--calls-to", "*")
	command(t, ctx, c.nodes[left], "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60")

	command(t, ctx, c.nodes[by], "calls", "connect", "+49891234567", "+49892234567", "--account", "acme-1")
	must(t, phones[0].Hears(ctx, tone.Caller(1), time.Second))
	told := make(chan error, 1)
	go func() {
		_, err := c.nodes[by].Command(ctx, "calls", "connect", "+49893234567", "+49894234567", "--account", "acme-1")
		told <- err
	}()
	_, err := phones[3].Await(ctx, baresip.Incoming)
	must(t, err)
	must(t, phones[2].Hears(ctx, 425, time.Second))
	c.nodes[by].Kill9()
	must(t, phones[0].Hears(ctx, tone.Caller(1), time.Second))
	must(t, phones[1].Hears(ctx, tone.Caller(0), time.Second))
	w.hears(ctx, phones[2], prompt.CalledNoAnswer)
	closedByNode(t, ctx, phones[2])
	if err := <-told; err == nil {
		t.Error("the command has not noticed that its node has gone")
	}
	must(t, phones[1].Hangup(ctx))
	closedByNode(t, ctx, phones[0])
	must(t, c.nodes[by].Restart(ctx))
	must(t, c.nodes[by].WaitReady(ctx))
	paid(t, ctx, c.nodes[left], map[string]string{"49891234567": "0.05 hangup", "49892234567": "0.05 hangup", "49893234567": "0.05 no-answer", "49894234567": "0.00"})
	c.balanced()
}
