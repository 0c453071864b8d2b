-- Schemas before 73 have no packed traces, so the erasures of their nodes must be repeated: see erasures_repeated.go.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE erasure ADD COLUMN IF NOT EXISTS complete_version BIGINT NOT NULL DEFAULT 0;
UPDATE erasure SET complete_version = version;
CREATE INDEX IF NOT EXISTS erasure_incomplete ON erasure (id) WHERE dry_run = 0 AND complete_version <> version;
