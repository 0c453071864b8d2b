-- Statements sum an account's ledger by time. With the amount in the index, a past balance needs no rows of the table.

-- +goose NO TRANSACTION
-- +goose Up

DROP INDEX IF EXISTS ledger_entry_account_at;
CREATE INDEX CONCURRENTLY ledger_entry_account_at ON ledger_entry (account_id, at, kind, amount);
