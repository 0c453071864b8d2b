package server

import (
	"fmt"
	"net/url"
	"os"
	"strings"

	"github.com/conclave-voice/conclave/api/brand"
	"github.com/conclave-voice/conclave/api/mail"
)

// openMail makes what sends mail. Without a server it refuses letters.
func (n *Node) openMail() error {
	c := mail.Config{Server: n.config.MailServer, From: n.config.MailFrom, User: n.config.MailUser, Plain: n.config.MailPlain,
		PerDay: n.config.MailPerDay, Letterhead: brand.NewLetterheads(n.reader, n.logger.Named("mail")).Current}
	if c.PerDay < 1 || c.PerDay > 10_000_000 {
		return fmt.Errorf("--mail-per-day %d: write 1 to 10000000", c.PerDay)
	}
	if n.config.MailPasswordFile != "" {
		text, err := os.ReadFile(n.config.MailPasswordFile)
		if err != nil {
			return fmt.Errorf("--mail-password-file: %w", err)
		}
		c.Password = strings.TrimSpace(string(text))
	}
	if n.config.PortalURL != "" {
		if u, err := url.Parse(n.config.PortalURL); err != nil || u.Scheme != "https" && u.Scheme != "http" ||
			u.Host == "" || u.RawQuery+u.Fragment != "" {
			return fmt.Errorf("--portal-url %q: write an address such as https://conferences.example.com", n.config.PortalURL)
		}
	}
	var err error
	if n.mail, err = mail.New(c, n.clock, n.logger.Named("mail")); err != nil {
		return fmt.Errorf("--mail-server, --mail-from: %w", err)
	}
	return nil
}
