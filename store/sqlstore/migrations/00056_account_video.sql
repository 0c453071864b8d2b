-- The operator's switch for an account's video, and its limit of concurrent participants with video; 0: no limit.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE account ADD COLUMN IF NOT EXISTS video_off BIGINT NOT NULL DEFAULT 0;
ALTER TABLE account ADD COLUMN IF NOT EXISTS max_video_participants BIGINT NOT NULL DEFAULT 0;
