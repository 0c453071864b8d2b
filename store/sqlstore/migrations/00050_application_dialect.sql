-- +goose NO TRANSACTION
-- +goose Up

-- 'jambonz', or empty for the behaviour of Conclave's first release.
ALTER TABLE application ADD COLUMN IF NOT EXISTS dialect TEXT NOT NULL DEFAULT '';

-- The carriers that its calls may choose, separated by commas.
ALTER TABLE application ADD COLUMN IF NOT EXISTS carriers TEXT NOT NULL DEFAULT '';
