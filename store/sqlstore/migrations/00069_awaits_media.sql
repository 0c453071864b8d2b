-- Marks the stay of a browser whose media has not got through yet.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE participant ADD COLUMN IF NOT EXISTS awaits_media BIGINT NOT NULL DEFAULT 0;
