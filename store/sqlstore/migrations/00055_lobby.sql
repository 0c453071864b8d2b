-- Whether each guest of a room waits until a moderator admits it.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE room ADD COLUMN IF NOT EXISTS lobby BIGINT NOT NULL DEFAULT 0;
