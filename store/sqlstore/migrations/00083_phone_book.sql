-- The customers' phone books and blocked callers.

-- +goose NO TRANSACTION
-- +goose Up

CREATE TABLE IF NOT EXISTS contact (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    name TEXT NOT NULL,
    company TEXT NOT NULL,
    number TEXT NOT NULL,
    mobile TEXT NOT NULL,
    UNIQUE (customer_id, name, company)
) /* STRICT */;

CREATE INDEX IF NOT EXISTS contact_number ON contact (customer_id, number);
CREATE INDEX IF NOT EXISTS contact_mobile ON contact (customer_id, mobile);

CREATE TABLE IF NOT EXISTS blocked_caller (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    number TEXT NOT NULL,
    note TEXT NOT NULL,
    UNIQUE (customer_id, number)
) /* STRICT */;
