package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/jambonz/audiostream"
	"github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/store"
)

// usualSpeech is what conclave dev speaks by, if the machine has it.
const usualSpeech = "espeak-ng --stdout -v {language}"

// speech reads how programs have texts spoken.
func (c Config) speech() (sounds.Speech, error) {
	if _, err := exec.LookPath("espeak-ng"); c.Speech == "" && c.Seed && err == nil {
		c.Speech = usualSpeech
	}
	var key []byte
	if c.SpeechKeyFile != "" {
		var err error
		if key, err = os.ReadFile(c.SpeechKeyFile); err != nil {
			return sounds.Speech{}, fmt.Errorf("--speech-key-file: %w; name a file with the key of the speech server", err)
		}
	}
	speech, err := sounds.NewSpeech(c.Speech, strings.TrimSpace(string(key)))
	if err != nil {
		return speech, fmt.Errorf("--speech: %w; name a URL, or a command such as %q", err, usualSpeech)
	}
	return speech, nil
}

// programs is what calls need that programs of customers steer. Their addresses pass the guard that webhooks have.
func (n *Node) programs(s settings) program.Config {
	reach := n.reach()
	n.outward = &http.Transport{DialContext: reach.Dial, MaxResponseHeaderBytes: 16 << 10, MaxIdleConnsPerHost: 16, MaxIdleConns: 256,
		// Node.js closes a connection after 5 s, and a request that meets that would fail.
		IdleConnTimeout: 4 * time.Second}
	return program.Config{Check: reach.CheckURL, Dial: reach.Dial, Connections: program.NewConnections(),
		Clients: n.clients, Clock: n.clock, Logger: n.logger.Named("program"),
		Client: &http.Client{Transport: n.outward,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }},
		Audio: audiostream.NewIntake(n.parsers, n.customerShare), Recognizer: n.stt.Recognizer,
		Sounds: sounds.New(sounds.Config{Client: &http.Client{Transport: n.outward}, Speech: s.speech, Workers: n.parsers,
			ProcessorShare: quota.ProcessorShare(n.customerShare).Twice(), Clock: n.clock, Logger: n.logger.Named("program")})}
}

// sendVoiceMail e-mails the message of the verb voicemail.
func (n *Node) sendVoiceMail(ctx context.Context, call callinfo.Call, to string, wav []byte) error {
	text := fmt.Sprintf("%s has called %s at %s UTC, and left the message that is attached.\n",
		call.From, call.To, call.StartedAt.Format(time.DateTime))
	return n.emailMessage(ctx, mailbox.Email{Customer: call.Customer, To: to, Subject: "Voice mail from " + call.From, Text: text, WAV: wav})
}

// emailMessage sends voice mail to one of the customer's people. Other addresses would let customers send mail to anybody.
func (n *Node) emailMessage(ctx context.Context, e mailbox.Email) error {
	address, _, err := store.CleanEmail(e.To)
	if err != nil {
		return err
	}
	if _, err := n.store.PersonByEmail(ctx, store.Scope{CustomerID: e.Customer}, address); errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("%s is not one of the customer's people; add it with conclave people add", address)
	} else if err != nil {
		return fmt.Errorf("%w: %w", mailbox.ErrAddressUnchecked, err)
	}
	return n.mail.SendAs(mail.Sender{Customer: e.Customer}, mail.Message{Subject: e.Subject, Text: e.Text,
		Attachments: []mail.Attachment{{Name: "message.wav", Type: "audio/wav", Content: e.WAV}}}, address)
}

// feedWebhooks has webhooks told of the stream's events.
func (n *Node) feedWebhooks(ctx context.Context) error {
	feed := &webhook.Feed{Store: n.store, Hub: n.events, Deliverer: n.webhooks,
		Leads: func() bool { return n.cluster == nil || n.cluster.Raft().Leading }}
	return feed.Run(ctx)
}

// customerShare is a customer's share of the CPU for each kind of work. It protects audio, so it applies only during calls.
func (n *Node) customerShare() float64 {
	if !n.media.Active() {
		return 0
	}
	return float64(n.config.CustomerCPU) / 100
}
