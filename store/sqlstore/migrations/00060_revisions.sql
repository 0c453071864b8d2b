-- Replay of configuration changes, and of the charges of a lost disk.

-- +goose NO TRANSACTION
-- +goose Up

CREATE SEQUENCE IF NOT EXISTS revision_number;

-- A row says that the database has a configuration change, or has decided about it. revisions.go lists the states.
-- fields is the JSON of the changed columns by row. node and reason are those of a dead letter.
CREATE TABLE IF NOT EXISTS revision (
    id TEXT NOT NULL PRIMARY KEY,
    number BIGINT NOT NULL,
    at BIGINT NOT NULL,
    state TEXT NOT NULL,
    fields TEXT NOT NULL,
    node TEXT NOT NULL,
    reason TEXT NOT NULL
) /* STRICT */;

CREATE INDEX IF NOT EXISTS revision_order ON revision (number);
CREATE INDEX IF NOT EXISTS revision_time ON revision (at);

-- The database has the charges of a node from a period, because the holder of their copy has delivered them.
CREATE TABLE IF NOT EXISTS journal_copy (
    node TEXT NOT NULL,
    holder TEXT NOT NULL,
    copied_from BIGINT NOT NULL,
    copied_until BIGINT NOT NULL,
    PRIMARY KEY (node, holder, copied_from)
) /* STRICT */;

-- When an operator has declared the node lost; 0: never. Its standby then settles the stays that were in progress.
ALTER TABLE node_run ADD COLUMN IF NOT EXISTS lost_at BIGINT NOT NULL DEFAULT 0;
