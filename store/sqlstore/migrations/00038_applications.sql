-- Programs of customers that answer calls, and the numbers that lead to them.

-- +goose NO TRANSACTION
-- +goose Up

-- variables is a JSON object; trusted are networks and names with commas in between.
CREATE TABLE IF NOT EXISTS application (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    account_id TEXT NOT NULL REFERENCES account (id),
    name TEXT NOT NULL,
    url TEXT NOT NULL,
    fallback_url TEXT NOT NULL,
    script TEXT NOT NULL,
    status_url TEXT NOT NULL,
    variables TEXT NOT NULL,
    secret TEXT NOT NULL,
    phones BIGINT NOT NULL,
    trusted TEXT NOT NULL,
    home_site TEXT NOT NULL,
    created_at BIGINT NOT NULL
) /* STRICT */;
CREATE INDEX IF NOT EXISTS application_customer ON application (customer_id, id);
CREATE INDEX IF NOT EXISTS application_account ON application (account_id);
CREATE UNIQUE INDEX IF NOT EXISTS application_name ON application (name, customer_id);

ALTER TABLE access_number ADD COLUMN IF NOT EXISTS application_id TEXT REFERENCES application (id);
