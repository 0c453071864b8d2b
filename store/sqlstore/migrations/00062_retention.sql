-- Retention periods, and pruning. See sweeps.go.

-- +goose NO TRANSACTION
-- +goose Up

-- Days; 0: the default; -1: for ever. The row without a customer has the operator's defaults.
CREATE TABLE IF NOT EXISTS retention (
    customer_id TEXT NOT NULL PRIMARY KEY,
    traces BIGINT NOT NULL,
    histories BIGINT NOT NULL,
    usage_records BIGINT NOT NULL,
    voice_mail BIGINT NOT NULL,
    unauthorized BIGINT NOT NULL,
    max_unauthorized BIGINT NOT NULL
) /* STRICT */;

-- The store.PruningLease, and the highest ids that were ever pruned.
CREATE TABLE IF NOT EXISTS pruning (
    id BIGINT NOT NULL PRIMARY KEY CHECK (id = 1),
    holder TEXT NOT NULL,
    term BIGINT NOT NULL,
    since BIGINT NOT NULL,
    last_call TEXT NOT NULL,
    last_conference TEXT NOT NULL
) /* STRICT */;

INSERT INTO pruning (id, holder, term, since, last_call, last_conference) VALUES (1, '', 0, 0, '', '') ON CONFLICT (id) DO NOTHING;

ALTER TABLE xdr ADD COLUMN IF NOT EXISTS anonymized BIGINT NOT NULL DEFAULT 0;

-- A row leaves these indexes when it is pruned. No other index fits their conditions or their order, so planners have no choice.
DROP INDEX IF EXISTS xdr_personal;
CREATE INDEX CONCURRENTLY xdr_personal ON xdr (customer_id, recorded_at, id) WHERE anonymized = 0;
DROP INDEX IF EXISTS participant_personal;
CREATE INDEX CONCURRENTLY participant_personal ON participant (customer_id, left_at, id)
    WHERE left_at <> 0 AND COALESCE(conference_id, '') = '' AND caller || called || user_key || user_name <> '';
DROP INDEX IF EXISTS webhook_event_personal;
CREATE INDEX CONCURRENTLY webhook_event_personal ON webhook_event (webhook_id, ended_at, id) WHERE ended_at <> 0 AND data <> '{}';
DROP INDEX IF EXISTS call_unauthorized;
CREATE INDEX CONCURRENTLY call_unauthorized ON call (direction, ended_at, id)
    WHERE ended_at <> 0 AND direction <> 'out' AND customer_id || user_key IN ('', '@');

-- Exports read xdr_exported instead.
DROP INDEX IF EXISTS xdr_arrived;
