-- The call log tells a menu or a mailbox from a person, and lists of conferences can leave phone calls out.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE call ADD COLUMN IF NOT EXISTS handler TEXT NOT NULL DEFAULT '';
ALTER TABLE conference ADD COLUMN IF NOT EXISTS two_party BIGINT NOT NULL DEFAULT 0;

DROP INDEX IF EXISTS conference_without_calls;
CREATE INDEX CONCURRENTLY conference_without_calls ON conference (customer_id, id) WHERE two_party = 0;
