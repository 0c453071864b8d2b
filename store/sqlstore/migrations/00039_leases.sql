-- What nodes hold of an account ahead of need, so that they can begin stays without a round trip: see leases.go.

-- +goose NO TRANSACTION
-- +goose Up

-- The money of the account's leases. It is part of reserved, so that nodes of the version before leave it alone.
ALTER TABLE account ADD COLUMN IF NOT EXISTS leased BIGINT NOT NULL DEFAULT 0;

-- A lease that has been returned keeps its row until its run is over: revision fences requests that arrive late.
CREATE TABLE IF NOT EXISTS lease (
    account_id TEXT NOT NULL REFERENCES account (id),
    node TEXT NOT NULL,
    incarnation BIGINT NOT NULL,
    site TEXT NOT NULL,
    revision BIGINT NOT NULL,
    amount BIGINT NOT NULL CHECK (amount >= 0),
    seats BIGINT NOT NULL CHECK (seats >= 0),
    calls BIGINT NOT NULL CHECK (calls >= 0),
    spend BIGINT NOT NULL CHECK (spend >= 0),
    PRIMARY KEY (account_id, node, incarnation)
) /* STRICT */;
CREATE INDEX IF NOT EXISTS lease_of_run ON lease (node, incarnation);
