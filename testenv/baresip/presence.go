package baresip

import (
	"context"
	"fmt"
	"regexp"
	"strings"
)

// contacts is baresip's file "contacts".
func (o Options) contacts() string {
	if o.Colleague == "" {
		return ""
	}
	return fmt.Sprintf("<sip:%s@%s;transport=%s>;presence=p2p\n", o.Colleague, o.Registrar, o.transport())
}

// Message sends an instant message to the colleague. It does not wait for the response.
func (p *Phone) Message(ctx context.Context, text string) error {
	_, err := p.control.command(ctx, "message", text)
	return err
}

// headerLines matches the rest of a line, and further lines that are not empty.
const headerLines = `.*\n(?:.*\S.*\n)*`

// AwaitMessage waits until the phone has accepted a message of a user. It reads the SIP trace: without a terminal, baresip shows none.
func (p *Phone) AwaitMessage(ctx context.Context, from, text string) error {
	received := regexp.MustCompile(`From:.*<sip:` + regexp.QuoteMeta(from) + `@` + headerLines + `Call-ID: (\S+)` + headerLines + `\r\n` +
		regexp.QuoteMeta(text))
	return p.process.Poll(ctx, func() error {
		log := p.Log()
		if m := received.FindStringSubmatch(log); m != nil {
			if regexp.MustCompile(`SIP/2.0 200 ` + headerLines + `Call-ID: ` + regexp.QuoteMeta(m[1])).MatchString(log) {
				return nil
			}
		}
		return fmt.Errorf("%s has accepted no message %q from %s", p.options.Name, text, from)
	})
}

// Publish publishes that the user is online or offline.
func (p *Phone) Publish(ctx context.Context, online bool) error {
	if online {
		return p.sendCommand(ctx, "presence_online")
	}
	return p.sendCommand(ctx, "presence_offline")
}

// AwaitColleague waits until the phone shows the colleague as "Online", "Busy" or "Offline".
func (p *Phone) AwaitColleague(ctx context.Context, status string) error {
	return p.process.Poll(ctx, func() error {
		list, err := p.control.command(ctx, "contacts", "")
		if err == nil && !strings.Contains(list, status) {
			err = fmt.Errorf("%s does not show its colleague as %s: %q", p.options.Name, status, list)
		}
		return err
	})
}
