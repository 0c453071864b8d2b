-- The protection period, legal holds, and the erasures that wait for them: see personal.Protection.

-- +goose NO TRANSACTION
-- +goose Up

-- Days; 0: the default; -2: none.
ALTER TABLE retention ADD COLUMN IF NOT EXISTS protection BIGINT NOT NULL DEFAULT 0;

-- The customers of a database that is in use could erase at once so far. They still can, until the operator sets a period.
INSERT INTO retention (customer_id, traces, histories, usage_records, voice_mail, unauthorized, max_unauthorized, protection)
    SELECT '', 0, 0, 0, 0, 0, 0, -2 WHERE EXISTS (SELECT 1 FROM customer) OR EXISTS (SELECT 1 FROM node_run)
    ON CONFLICT (customer_id) DO UPDATE SET protection = excluded.protection;

-- A hold has either a customer, or the notations of a number with spaces between them.
CREATE TABLE IF NOT EXISTS legal_hold (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL,
    notations TEXT NOT NULL,
    reason TEXT NOT NULL,
    created_at BIGINT NOT NULL
) /* STRICT */;

-- An erasure that has deferred rows is reviewed when the protection has another version, and at review_at unless that is 0.
ALTER TABLE erasure ADD COLUMN IF NOT EXISTS deferred_under TEXT NOT NULL DEFAULT '';
ALTER TABLE erasure ADD COLUMN IF NOT EXISTS review_at BIGINT NOT NULL DEFAULT 0;
CREATE INDEX IF NOT EXISTS erasure_deferred ON erasure (deferred_under, review_at) WHERE deferred_under <> '';
