-- Whether a room has video, and how many cameras and screens at once; 0: the default.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE room ADD COLUMN IF NOT EXISTS video BIGINT NOT NULL DEFAULT 0;
ALTER TABLE room ADD COLUMN IF NOT EXISTS max_video_senders BIGINT NOT NULL DEFAULT 0;
