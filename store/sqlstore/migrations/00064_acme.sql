-- Certificates from an ACME CA: see package acmecert.

-- +goose NO TRANSACTION
-- +goose Up

-- Certificates with their keys, accounts and pending challenges. sealed is in Base64, and encrypted with a key that only nodes have.
CREATE TABLE IF NOT EXISTS acme_item (
    name TEXT NOT NULL PRIMARY KEY,
    sealed TEXT NOT NULL
) /* STRICT */;

-- The node that may order a certificate.
CREATE TABLE IF NOT EXISTS acme_lease (
    name TEXT NOT NULL PRIMARY KEY,
    node TEXT NOT NULL,
    until_at BIGINT NOT NULL
) /* STRICT */;
