-- The servers that wake mobile apps.

-- +goose NO TRANSACTION
-- +goose Up

CREATE TABLE IF NOT EXISTS push_gateway (
    id TEXT NOT NULL PRIMARY KEY,
    provider TEXT NOT NULL,
    app TEXT NOT NULL,
    url TEXT NOT NULL,
    secret TEXT NOT NULL
) /* STRICT */;
