-- When a room's conferences have captions, and the transcripts of these.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE room ADD COLUMN IF NOT EXISTS captions TEXT NOT NULL DEFAULT '';

-- The row of a removed transcript stays as a tombstone, because journals may deliver its lines again.
CREATE TABLE IF NOT EXISTS transcript (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    account_id TEXT NOT NULL,
    room_id TEXT NOT NULL,
    conference_id TEXT NOT NULL,
    room_name TEXT NOT NULL,
    language TEXT NOT NULL,
    retention BIGINT NOT NULL CHECK (retention >= 0),
    started_at BIGINT NOT NULL,
    started_by TEXT NOT NULL,
    ended_at BIGINT NOT NULL,
    removed_at BIGINT NOT NULL DEFAULT 0
) /* STRICT */;
CREATE INDEX IF NOT EXISTS transcript_customer ON transcript (customer_id, id);
CREATE INDEX IF NOT EXISTS transcript_room ON transcript (room_id, id);
CREATE INDEX IF NOT EXISTS transcript_kept ON transcript (ended_at) WHERE removed_at = 0;

CREATE TABLE IF NOT EXISTS transcript_line (
    transcript_id TEXT NOT NULL REFERENCES transcript (id),
    id TEXT NOT NULL,
    conference_id TEXT NOT NULL,
    participant_id TEXT NOT NULL,
    speaker TEXT NOT NULL,
    started_at BIGINT NOT NULL,
    ended_at BIGINT NOT NULL,
    said TEXT NOT NULL,
    PRIMARY KEY (transcript_id, id)
) /* STRICT */;
CREATE INDEX IF NOT EXISTS transcript_line_conference ON transcript_line (conference_id);
