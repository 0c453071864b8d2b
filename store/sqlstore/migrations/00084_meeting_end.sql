-- A room's conference may run over, release its last participant, and show its chat to latecomers.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE room ADD COLUMN IF NOT EXISTS run_over BIGINT NOT NULL DEFAULT 0;
ALTER TABLE room ADD COLUMN IF NOT EXISTS alone_timeout_us BIGINT NOT NULL DEFAULT 0;
ALTER TABLE room ADD COLUMN IF NOT EXISTS chat_history BIGINT NOT NULL DEFAULT 0;
