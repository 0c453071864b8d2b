-- The SIP user of each stay and usage record.

-- +goose NO TRANSACTION
-- +goose Up

-- user_key is as in the table call. user_name is the user's name at the time.
ALTER TABLE participant ADD COLUMN IF NOT EXISTS user_key TEXT NOT NULL DEFAULT '';
ALTER TABLE participant ADD COLUMN IF NOT EXISTS user_name TEXT NOT NULL DEFAULT '';
ALTER TABLE xdr ADD COLUMN IF NOT EXISTS user_key TEXT NOT NULL DEFAULT '';
ALTER TABLE xdr ADD COLUMN IF NOT EXISTS user_name TEXT NOT NULL DEFAULT '';
