-- Erasures of personal data: see package personal.

-- +goose NO TRANSACTION
-- +goose Up

-- body is the JSON of personal.Erasure, and the other columns repeat parts of it. node has taken its last step.
CREATE TABLE IF NOT EXISTS erasure (
    id TEXT NOT NULL PRIMARY KEY,
    requester TEXT NOT NULL,
    dry_run BIGINT NOT NULL,
    until_at BIGINT NOT NULL,
    due_at BIGINT NOT NULL,
    node TEXT NOT NULL,
    version BIGINT NOT NULL,
    body TEXT NOT NULL
) /* STRICT */;
CREATE INDEX IF NOT EXISTS erasure_requester ON erasure (requester, id);
CREATE INDEX IF NOT EXISTS erasure_until ON erasure (dry_run, until_at);
CREATE INDEX IF NOT EXISTS erasure_due ON erasure (due_at) WHERE due_at > 0;

-- Records from began_at on have arrived after an erasure that may concern them.
CREATE TABLE IF NOT EXISTS late_delivery (
    id TEXT NOT NULL PRIMARY KEY,
    began_at BIGINT NOT NULL
) /* STRICT */;
