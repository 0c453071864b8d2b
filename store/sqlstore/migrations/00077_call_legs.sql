-- The legs of one call find one another, and a leg is found by its SIP Call-ID: see calllegs.go.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE call ADD COLUMN IF NOT EXISTS root_id TEXT NOT NULL DEFAULT '';
ALTER TABLE call ADD COLUMN IF NOT EXISTS from_carrier BIGINT NOT NULL DEFAULT 0;

DROP INDEX IF EXISTS call_root;
CREATE INDEX CONCURRENTLY call_root ON call (root_id) WHERE root_id <> '';
DROP INDEX IF EXISTS call_sip_id;
CREATE INDEX CONCURRENTLY call_sip_id ON call (substr(sip_call_id, 1, 100));
DROP INDEX IF EXISTS call_step_key;
CREATE INDEX CONCURRENTLY call_step_key ON call_step (detail) WHERE step = 'search-key';
