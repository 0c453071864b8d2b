package caller

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/emiago/sipgo/sip"
)

// Message is a MESSAGE as the phone has received it.
type Message struct {
	From, Name, Type, Date, Text string
	Node                         netip.AddrPort
}

// inbox has the last messages of a line.
type inbox struct {
	mu       sync.Mutex
	kept     responses
	status   int // of the responses; 0 is 200
	received []Message
	dropped  int
}

// Send sends a request outside a dialog, with headers such as "Expires: 0", and returns the final response. A header replaces the
// phone's own of that name.
func (l *Line) Send(ctx context.Context, method sip.RequestMethod, target, body string, headers ...string) (*sip.Response, error) {
	a := l.Account()
	d := l.phone.newDialog(a.User, target, a.Server)
	build := func() (*sip.Request, netip.AddrPort) {
		r := d.newRequest(method)
		for _, h := range headers {
			name, value, _ := strings.Cut(h, ": ")
			r.RemoveHeader(name)
			r.AppendHeader(sip.NewHeader(name, value))
		}
		r.SetBody([]byte(body))
		return r, d.next
	}
	return l.phone.answerChallenges(ctx, a.login(), a.Password, build)
}

// Text sends an instant message, and fails unless it gets a status.
func (l *Line) Text(ctx context.Context, to, text string, status int) error {
	res, err := l.Send(ctx, sip.MESSAGE, to, text, "Content-Type: text/plain")
	if err == nil && res.StatusCode != status {
		err = fmt.Errorf("the message %.40q to %s gets %d %v, want %d", text, to, res.StatusCode, res.GetHeaders("Warning"), status)
	}
	return err
}

// Unregister removes the line's registration.
func (l *Line) Unregister(ctx context.Context) error {
	res, err := l.Send(ctx, sip.REGISTER, l.Account().User, "", "Expires: 0")
	if err == nil && res.StatusCode != 200 {
		err = &Refused{"REGISTER", res.StatusCode, res.Reason}
	}
	return err
}

// AnswerMessages sets the status of the responses to messages.
func (l *Line) AnswerMessages(status int) {
	l.inbox.mu.Lock()
	defer l.inbox.mu.Unlock()
	l.inbox.status = status
}

// Messages returns the messages that the line has accepted, without retransmissions.
func (l *Line) Messages() []Message {
	l.inbox.mu.Lock()
	defer l.inbox.mu.Unlock()
	return slices.Clone(l.inbox.received)
}

// take returns the response to a MESSAGE.
func (in *inbox) take(r *sip.Request, node netip.AddrPort) string {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.kept.respond(r, func(r *sip.Request) *sip.Response {
		if in.status >= 300 {
			return response(r, in.status, "Refused", "")
		}
		m := Message{r.From().Address.User, r.From().DisplayName, header(r, "Content-Type"), header(r, "Date"), string(r.Body()), node}
		add(&in.received, m, &in.dropped)
		return response(r, 200, "OK", "")
	})
}
