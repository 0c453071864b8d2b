-- Indexes for lists and lookups, so that none of them reads more rows the more there are.
--
-- PostgreSQL makes them while others write (CONCURRENTLY; CockroachDB always does). One that
-- broke off is there, and of no use: so each is dropped before.

-- +goose NO TRANSACTION
-- +goose Up

DROP INDEX IF EXISTS room_name;
CREATE INDEX CONCURRENTLY room_name ON room (name, id);
DROP INDEX IF EXISTS room_customer_name;
CREATE INDEX CONCURRENTLY room_customer_name ON room (customer_id, name, id);

-- A customer may use its own numbers, and those of nobody.
DROP INDEX IF EXISTS access_number_customer;
CREATE INDEX CONCURRENTLY access_number_customer ON access_number (customer_id, id);
DROP INDEX IF EXISTS access_number_customer_space;
CREATE INDEX CONCURRENTLY access_number_customer_space ON access_number (customer_id, code_space);
DROP INDEX IF EXISTS access_number_shared;
CREATE INDEX CONCURRENTLY access_number_shared ON access_number (id) WHERE customer_id IS NULL;
DROP INDEX IF EXISTS access_number_shared_space;
CREATE INDEX CONCURRENTLY access_number_shared_space ON access_number (code_space) WHERE customer_id IS NULL;

DROP INDEX IF EXISTS conference_running;
CREATE INDEX CONCURRENTLY conference_running ON conference (id) WHERE ended_at = 0;
DROP INDEX IF EXISTS conference_running_customer;
CREATE INDEX CONCURRENTLY conference_running_customer ON conference (customer_id, id) WHERE ended_at = 0;
DROP INDEX IF EXISTS conference_running_room;
CREATE INDEX CONCURRENTLY conference_running_room ON conference (room_id, id) WHERE ended_at = 0;

DROP INDEX IF EXISTS call_by_start;
CREATE INDEX CONCURRENTLY call_by_start ON call (started_at, id);
DROP INDEX IF EXISTS call_customer_start;
CREATE INDEX CONCURRENTLY call_customer_start ON call (customer_id, started_at, id);
DROP INDEX IF EXISTS call_started;
DROP INDEX IF EXISTS call_customer;

-- What is new (see feed.go) of one customer, account or room.
DROP INDEX IF EXISTS xdr_customer_exported;
CREATE INDEX CONCURRENTLY xdr_customer_exported ON xdr (customer_id, export_batch, arrived_at, id);
DROP INDEX IF EXISTS xdr_account_exported;
CREATE INDEX CONCURRENTLY xdr_account_exported ON xdr (account_id, export_batch, arrived_at, id);
DROP INDEX IF EXISTS xdr_room_exported;
CREATE INDEX CONCURRENTLY xdr_room_exported ON xdr (room_id, export_batch, arrived_at, id);
