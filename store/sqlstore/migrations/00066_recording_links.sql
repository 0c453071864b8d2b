-- Links by which recordings are watched without a sign-in.

-- +goose NO TRANSACTION
-- +goose Up

-- There is no foreign key: a replay may bring a link back before its recording, and older nodes delete recordings without their links.
CREATE TABLE IF NOT EXISTS recording_link (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL,
    recording_id TEXT NOT NULL,
    hash TEXT NOT NULL,
    created_at BIGINT NOT NULL,
    expires_at BIGINT NOT NULL
) /* STRICT */;
CREATE INDEX IF NOT EXISTS recording_link_hash ON recording_link (hash);
CREATE INDEX IF NOT EXISTS recording_link_recording ON recording_link (recording_id, id);
CREATE INDEX IF NOT EXISTS recording_link_expiry ON recording_link (expires_at);
