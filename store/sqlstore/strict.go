package sqlstore

import (
	"io"
	"io/fs"
	"strings"
)

// strict shows the migrations as SQLite has to read them to refuse wrong types, which
// it accepts in ordinary tables: STRICT is switched on, and BIGINT is called INTEGER,
// which has 64 bits there and is the only name a strict table knows. The others read
// the mark /* STRICT */ as the comment that it is. A step is one transaction, for SQLite
// cannot be told to add a column unless it is there, when a step is begun anew. A constraint
// is dropped by changing the text of the table, as SQLite's manual of ALTER TABLE has it;
// that has to come before another change of the schema, from which other connections learn. A
// default cannot be changed; of the usage records of before, exports make batches as of new ones.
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
