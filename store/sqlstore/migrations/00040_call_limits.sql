-- What the daily limit of calls leaves out, and what only an operator allows.

-- +goose NO TRANSACTION
-- +goose Up

-- The part of reserved that pays for conferencing, of a participant who was called. The daily limit counts the rest.
ALTER TABLE participant ADD COLUMN IF NOT EXISTS reserved_conferencing BIGINT NOT NULL DEFAULT 0;

-- 1: sip:refer may name telephone numbers.
ALTER TABLE application ADD COLUMN IF NOT EXISTS refer_numbers BIGINT NOT NULL DEFAULT 0;

-- Telephones that a customer has listed for its own callback numbers. Several customers may list the same one. Those in
-- callback_phone are granted by an operator, and are served on shared numbers too.
CREATE TABLE IF NOT EXISTS customer_callback_phone (
    number TEXT NOT NULL,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    account_id TEXT NOT NULL REFERENCES account (id),
    leads_to TEXT NOT NULL,
    pin TEXT NOT NULL,
    created_at BIGINT NOT NULL,
    PRIMARY KEY (number, customer_id)
) /* STRICT */;
CREATE INDEX IF NOT EXISTS customer_callback_phone_customer ON customer_callback_phone (customer_id, number);
