package storage

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/server/flagvalue"
	"github.com/conclave-voice/conclave/store/money"
)

// Settings are the operator's. Package settings has their help texts.
type Settings struct {
	Store, StoreFile string        // a DSN, or a file with one; without either, SQLite in the data directory
	StoreRegion      string        // of CockroachDB
	Timeout          time.Duration // of a query during call setup
	OfflineCredit    string        // a decimal, or auto
	CopyMaxAge       time.Duration // of the replica that admits calls in an outage; 0: any age
	JournalSize      int           // MiB
	JournalRetention time.Duration // of delivered records
	JournalGather    time.Duration // how long records wait for a batch at a busy node
	AuditRetention   int           // days; 0: for ever
}

// Defaults returns the default settings.
func Defaults() Settings {
	return Settings{Timeout: time.Second, OfflineCredit: "auto", CopyMaxAge: 24 * time.Hour, JournalSize: 1024,
		JournalRetention: 48 * time.Hour, JournalGather: 100 * time.Millisecond, AuditRetention: 400}
}

// Bounds of the journal's size, in MiB: four segments, and what is still read in a moment.
const minJournal, maxJournal = 32, 64 << 10

// Check validates the settings, and returns the offline credit.
func (c Settings) Check() (money.Amount, error) {
	switch {
	case c.Timeout < 50*time.Millisecond || c.Timeout > 5*time.Second:
		return 0, fmt.Errorf("--store-timeout %v: write 50ms to 5s; callers wait for it", c.Timeout)
	case c.CopyMaxAge < 0:
		return 0, fmt.Errorf("--copy-max-age %v: write 0 (any age) or more", c.CopyMaxAge)
	case c.JournalRetention < time.Hour:
		return 0, fmt.Errorf("--journal-retention %v: write 1h or more, and more than the age of the backup that you would restore",
			c.JournalRetention)
	case c.JournalSize < minJournal || c.JournalSize > maxJournal:
		return 0, fmt.Errorf("--journal-size %d: write %d to %d MiB", c.JournalSize, minJournal, maxJournal)
	case c.AuditRetention < 0 || c.AuditRetention > flagvalue.MaxDays:
		return 0, fmt.Errorf("--audit-retention %d: write 0 (for ever) to %d days", c.AuditRetention, flagvalue.MaxDays)
	}
	if strings.EqualFold(c.OfflineCredit, "auto") {
		return billing.AutoCredit, nil
	}
	credit, err := money.Parse(c.OfflineCredit)
	if err != nil || credit < 0 {
		return 0, fmt.Errorf("--offline-credit %q: write auto, or an amount of 0 or more such as 20.00", c.OfflineCredit)
	}
	return credit, nil
}

// Embedded reports whether no database is named, so that it is SQLite in the data directory.
func (c Settings) Embedded() bool { return c.Store == "" && c.StoreFile == "" }

// gather is longer for the embedded database. Its transactions take this node's CPU time, and no other node waits for their rows.
func (c Settings) gather() time.Duration {
	if c.Embedded() {
		return 10 * c.JournalGather
	}
	return c.JournalGather
}

// DSN is where the store is.
func (c Settings) DSN(dataDir string) (string, error) {
	switch {
	case c.Store != "" && c.StoreFile != "":
		return "", errors.New("--store and --store-file: give one of them")
	case c.StoreFile != "":
		dsn, err := flagvalue.Secret(c.StoreFile)
		if err != nil {
			return "", fmt.Errorf("--store-file: %w", err)
		}
		return dsn, nil
	case c.Store != "":
		return c.Store, nil
	}
	return filepath.Join(dataDir, "conclave.db"), nil
}
