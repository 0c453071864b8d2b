-- The language channels of a room, separated by commas.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE room ADD COLUMN IF NOT EXISTS interpretation TEXT NOT NULL DEFAULT '';
