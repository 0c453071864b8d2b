package sqlstore

import (
	"io"
	"io/fs"
	"strings"
)

// strict rewrites the migrations so that SQLite refuses wrong types. It enables the mark /* STRICT */, which other databases read as a
// comment, and replaces BIGINT with INTEGER, a strict table's only 64-bit integer type. Each step is one transaction, because SQLite lacks
// ADD COLUMN IF NOT EXISTS for restarted steps. A constraint is dropped by editing the table's text, as in SQLite's ALTER TABLE manual;
// another schema change must follow, so that other connections notice. Defaults cannot be changed, so exports batch old usage records like
// new ones.
type strict struct{ fs.FS }

var strictly = strings.NewReplacer("/* STRICT */", "STRICT", "BIGINT", "INTEGER",
	"DEFAULT 1;\nALTER TABLE xdr ALTER COLUMN export_batch SET DEFAULT 0;", "DEFAULT 0;",
	"ADD COLUMN IF NOT EXISTS", "ADD COLUMN", "CREATE INDEX CONCURRENTLY", "CREATE INDEX", "-- +goose NO TRANSACTION\n", "",
	"ALTER TABLE xdr DROP CONSTRAINT IF EXISTS xdr_id_fkey;", `PRAGMA writable_schema = ON;
UPDATE sqlite_schema SET sql = replace(sql, ' REFERENCES participant (id)', '') WHERE type = 'table' AND name = 'xdr';
PRAGMA writable_schema = RESET;`,
	"ALTER TABLE xdr DROP CONSTRAINT IF EXISTS fk_id_ref_participant;", "",
	"CREATE SEQUENCE IF NOT EXISTS revision_number;", "",
	"ALTER TABLE participant ALTER COLUMN conference_id DROP NOT NULL;", `PRAGMA writable_schema = ON;
UPDATE sqlite_schema SET sql = replace(sql, 'conference_id TEXT NOT NULL', 'conference_id TEXT') WHERE type = 'table' AND name = 'participant';
PRAGMA writable_schema = RESET;`)

func (s strict) Open(name string) (fs.File, error) {
	f, err := s.FS.Open(name)
	if err != nil || !strings.HasSuffix(name, ".sql") {
		return f, err
	}
	text, err := io.ReadAll(f)
	if err != nil {
		f.Close()
		return nil, err
	}
	return strictFile{f, strings.NewReader(strictly.Replace(string(text)))}, nil
}

type strictFile struct {
	fs.File
	text *strings.Reader
}

func (f strictFile) Read(b []byte) (int, error) { return f.text.Read(b) }
