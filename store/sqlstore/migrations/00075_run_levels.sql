-- The protocol level of each run tells which stopped nodes have an older release. Those up to 0.2.0 leave it at 0.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE node_run ADD COLUMN IF NOT EXISTS protocol_level BIGINT NOT NULL DEFAULT 0;
