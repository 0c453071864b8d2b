-- A call's row holds the steps of its trace, so that they need no rows of their own: see traces.go.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE call ADD COLUMN IF NOT EXISTS trace TEXT NOT NULL DEFAULT '';
