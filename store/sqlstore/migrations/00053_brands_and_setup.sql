-- Brands, and the steps of the first-run checklist that the operator has skipped.

-- +goose NO TRANSACTION
-- +goose Up

-- customer_id is empty for the operator's brand. logo_id is empty if there is no logo.
CREATE TABLE IF NOT EXISTS brand (
    customer_id TEXT NOT NULL PRIMARY KEY,
    name TEXT NOT NULL,
    colour TEXT NOT NULL,
    logo_id TEXT NOT NULL
) /* STRICT */;

-- image is a PNG file in base64. It has its own table so that replicas copy it only once.
CREATE TABLE IF NOT EXISTS brand_logo (
    customer_id TEXT NOT NULL PRIMARY KEY,
    id TEXT NOT NULL,
    image TEXT NOT NULL
) /* STRICT */;
CREATE INDEX IF NOT EXISTS brand_logo_id ON brand_logo (id);

CREATE TABLE IF NOT EXISTS skipped_setup_step (
    step TEXT NOT NULL PRIMARY KEY
) /* STRICT */;
