-- A SIP user's devices, as JSON. In the user's row they reach the replica and the revisions together with it.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS devices TEXT NOT NULL DEFAULT '';
