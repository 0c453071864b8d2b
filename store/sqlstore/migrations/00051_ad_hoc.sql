-- The operator's switch that keeps an account from owning ad-hoc conferences.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE account ADD COLUMN IF NOT EXISTS ad_hoc_off BIGINT NOT NULL DEFAULT 0;
