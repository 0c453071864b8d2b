-- API tokens for one account, and for resellers. Their rows have the role readonly and, for a reseller, its first customer,
-- which satisfies the table's checks. Nodes of the previous release reject their secrets: see auth.NewTokenSecret.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE api_token ADD COLUMN IF NOT EXISTS account_id TEXT NOT NULL DEFAULT '';
-- A store.CustomerSet.
ALTER TABLE api_token ADD COLUMN IF NOT EXISTS customers TEXT NOT NULL DEFAULT '';
