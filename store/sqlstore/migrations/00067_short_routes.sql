-- Routes for emergency numbers and other short numbers.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE route ADD COLUMN IF NOT EXISTS kind TEXT NOT NULL DEFAULT '';
ALTER TABLE route ADD COLUMN IF NOT EXISTS country TEXT NOT NULL DEFAULT '';
ALTER TABLE route ADD COLUMN IF NOT EXISTS pidf_lo BIGINT NOT NULL DEFAULT 0;
