-- Usage records and their corrections in the order in which exports fetch new ones: see feed.go.

-- Indexes of large tables are made while others write, and anew if that broke off: see
-- 00018_lists.sql.

-- +goose NO TRANSACTION
-- +goose Up

-- Records of before are the first batch, in their old order. Nodes of the version before go on
-- writing records and corrections without a batch, which the next export gives them.
ALTER TABLE xdr ADD COLUMN IF NOT EXISTS export_batch BIGINT NOT NULL DEFAULT 1;
ALTER TABLE xdr ALTER COLUMN export_batch SET DEFAULT 0;
DROP INDEX IF EXISTS xdr_exported;
CREATE INDEX CONCURRENTLY xdr_exported ON xdr (export_batch, arrived_at, id);

ALTER TABLE xdr ADD COLUMN IF NOT EXISTS correction_batch BIGINT NOT NULL DEFAULT 0;
DROP INDEX IF EXISTS xdr_correction_exported;
CREATE INDEX CONCURRENTLY xdr_correction_exported ON xdr (correction_batch, corrected_at, id) WHERE corrected_at <> 0;
