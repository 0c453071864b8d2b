-- The recording of a phone call is found by its call, and by the users who took part.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS record_calls TEXT NOT NULL DEFAULT '';

ALTER TABLE recording ADD COLUMN IF NOT EXISTS root_id TEXT NOT NULL DEFAULT '';
ALTER TABLE recording ADD COLUMN IF NOT EXISTS first_user TEXT NOT NULL DEFAULT '';
ALTER TABLE recording ADD COLUMN IF NOT EXISTS second_user TEXT NOT NULL DEFAULT '';

DROP INDEX IF EXISTS recording_root;
CREATE INDEX CONCURRENTLY recording_root ON recording (root_id) WHERE root_id <> '';
