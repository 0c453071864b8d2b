package office

import (
	"context"
	"path/filepath"

	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/office/mailbox/mwi"
	"github.com/conclave-voice/conclave/office/voicemail"
	"github.com/conclave-voice/conclave/store"
)

// voiceMailDir is in the node's data directory.
const voiceMailDir = "voicemail"

// VoiceMailConfig is the parts of a node that only voice mail uses.
type VoiceMailConfig struct {
	// MinFree is the number of bytes to leave free on the disk.
	MinFree uint64
	// Email is as mailbox.EmailConfig.Send.
	Email func(context.Context, mailbox.Email) error
	// Recognizer transcribes messages. It may be nil.
	Recognizer *recognizer.Service
}

func (s *System) addVoiceMail() {
	c, core := s.config, s.config.Core
	clock, logger := core.Node.Clock, core.Node.Logger.ResetNamed("voicemail")
	audio := &clips.Store{Dir: filepath.Join(c.DataDir, voiceMailDir), Self: core.Node.Place, MinFree: c.VoiceMail.MinFree}
	if c.Peers != nil {
		audio.Peers = clips.Remote{Topology: c.Peers.Topology, Client: c.Peers.Client}
		clips.Serve(c.Peers.Server, audio)
	}
	emailer := mailbox.NewEmailer(mailbox.EmailConfig{User: core.Directory.User, Send: c.VoiceMail.Email, Clock: clock, Logger: logger})
	transcriber := mailbox.NewTranscriber(c.VoiceMail.Recognizer, emailer.Queue)
	s.Mailboxes = mailbox.New(mailbox.Config{State: s.State, Clips: audio, Delivered: transcriber.Queue, Clock: clock, Logger: logger})
	s.background(s.Mailboxes.Run)
	s.background(func(ctx context.Context) error { return emailer.Run(ctx, s.Mailboxes) })
	s.background(func(ctx context.Context) error { return transcriber.Run(ctx, s.Mailboxes) })
	s.VoiceMail = &voicemail.Application{Mailboxes: s.Mailboxes, Directory: core.Directory, Guard: core.Codes.Guard}
	core.Register(store.ApplicationVoiceMail, s.VoiceMail)
	s.background(mwi.New(mwi.Config{
		Mailboxes: s.Mailboxes, Directory: core.Directory, Registrar: core.Registrar, Notifier: s.Notifier, Clock: clock, Logger: logger,
	}).Run)
}
