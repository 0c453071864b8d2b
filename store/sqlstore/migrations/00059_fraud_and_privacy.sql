-- Blocks, fraud limits and resellers' ceilings; withheld numbers and SIP users in the records; call links.

-- +goose NO TRANSACTION
-- +goose Up

-- blocked_by and ends_calls count only while the account is blocked. A limit of 0 is none.
ALTER TABLE account ADD COLUMN IF NOT EXISTS blocked_by TEXT NOT NULL DEFAULT '';
ALTER TABLE account ADD COLUMN IF NOT EXISTS ends_calls BIGINT NOT NULL DEFAULT 0;
ALTER TABLE account ADD COLUMN IF NOT EXISTS max_call_s BIGINT NOT NULL DEFAULT 0;
ALTER TABLE account ADD COLUMN IF NOT EXISTS max_inbound BIGINT NOT NULL DEFAULT 0;
CREATE INDEX IF NOT EXISTS account_ending_calls ON account (id) WHERE ends_calls = 1;
CREATE INDEX IF NOT EXISTS account_caller_id ON account (calls_from) WHERE calls_from <> '';

ALTER TABLE customer ADD COLUMN IF NOT EXISTS blocked_by TEXT NOT NULL DEFAULT '';

-- The JSON of store.Ceiling, or empty.
ALTER TABLE api_token ADD COLUMN IF NOT EXISTS ceiling TEXT NOT NULL DEFAULT '';

ALTER TABLE access_number ADD COLUMN IF NOT EXISTS shows_withheld BIGINT NOT NULL DEFAULT 0;

ALTER TABLE call ADD COLUMN IF NOT EXISTS concealed BIGINT NOT NULL DEFAULT 0;
ALTER TABLE call ADD COLUMN IF NOT EXISTS guest BIGINT NOT NULL DEFAULT 0;
ALTER TABLE call ADD COLUMN IF NOT EXISTS user_key TEXT NOT NULL DEFAULT '';
ALTER TABLE participant ADD COLUMN IF NOT EXISTS concealed BIGINT NOT NULL DEFAULT 0;
ALTER TABLE xdr ADD COLUMN IF NOT EXISTS concealed BIGINT NOT NULL DEFAULT 0;

CREATE TABLE IF NOT EXISTS call_link (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    target TEXT NOT NULL,
    name TEXT NOT NULL,
    max_calls BIGINT NOT NULL,
    max_per_address BIGINT NOT NULL,
    created_at BIGINT NOT NULL,
    expires_at BIGINT NOT NULL
) /* STRICT */;

CREATE INDEX IF NOT EXISTS call_link_customer ON call_link (customer_id, id);
CREATE INDEX IF NOT EXISTS call_link_expiry ON call_link (expires_at);
