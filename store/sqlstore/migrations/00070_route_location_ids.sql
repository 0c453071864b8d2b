-- Emergency routes whose carrier knows locations by their ids.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE route ADD COLUMN IF NOT EXISTS location_ids BIGINT NOT NULL DEFAULT 0;
