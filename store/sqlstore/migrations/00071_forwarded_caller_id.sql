-- Whose number a carrier is shown for a call that a customer passes on.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE carrier ADD COLUMN IF NOT EXISTS forwarded_caller_id TEXT NOT NULL DEFAULT '';
