-- The SIP user of each stay and usage record, and the history of the customers' counts of users and numbers.

-- +goose NO TRANSACTION
-- +goose Up

-- user_key is as in the table call. user_name is the user's name at the time.
ALTER TABLE participant ADD COLUMN IF NOT EXISTS user_key TEXT NOT NULL DEFAULT '';
ALTER TABLE participant ADD COLUMN IF NOT EXISTS user_name TEXT NOT NULL DEFAULT '';
ALTER TABLE xdr ADD COLUMN IF NOT EXISTS user_key TEXT NOT NULL DEFAULT '';
ALTER TABLE xdr ADD COLUMN IF NOT EXISTS user_name TEXT NOT NULL DEFAULT '';

-- By how much a customer's counts of SIP users and access numbers have changed.
CREATE TABLE IF NOT EXISTS count_change (
    customer_id TEXT NOT NULL,
    at BIGINT NOT NULL,
    id TEXT NOT NULL,
    users BIGINT NOT NULL,
    numbers BIGINT NOT NULL,
    PRIMARY KEY (customer_id, at, id)
) /* STRICT */;

-- In a database that has been in use, a row without a customer marks the beginning of that history.
INSERT INTO count_change (customer_id, at, id, users, numbers)
SELECT '', heartbeat_at, '', 0, 0 FROM node_run WHERE NOT EXISTS (SELECT 1 FROM count_change WHERE customer_id = '')
ORDER BY heartbeat_at DESC LIMIT 1;
