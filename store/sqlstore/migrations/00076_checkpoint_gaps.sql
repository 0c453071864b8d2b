-- The end of a period after a checkpoint that no journal accounts for: see gaps.go.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE journal_checkpoint ADD COLUMN IF NOT EXISTS gap_until BIGINT NOT NULL DEFAULT 0;
