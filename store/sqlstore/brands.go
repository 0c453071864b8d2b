package sqlstore

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

const (
	brandColumns = "customer_id, name, colour, logo_id"
	logoColumns  = "customer_id, id, image"
	brandQuery   = "SELECT " + brandColumns + " FROM brand WHERE customer_id = $1"
)

func scanBrand(r scanner) (b store.Brand, err error) {
	err = r.Scan(&b.CustomerID, &b.Name, &b.Colour, &b.Logo)
	return b, err
}

func (s *Store) Brand(ctx context.Context, c store.CustomerID) (store.Brand, error) {
	found, err := all(ctx, s, "read a brand", scanBrand, brandQuery, c)
	return append(found, store.Brand{CustomerID: c})[0], err
}

func (s *Store) BrandOfRoom(ctx context.Context, id store.RoomID) (store.Brand, error) {
	found, err := all(ctx, s, "read a room's brand", scanBrand,
		"SELECT "+brandColumns+" FROM brand WHERE customer_id = (SELECT room.customer_id FROM room WHERE room.id = $1)", id)
	return append(found, store.Brand{})[0], err
}

func (s *Store) Logo(ctx context.Context, id store.LogoID) ([]byte, error) {
	text, err := find(ctx, s, "logo "+string(id), scanValue[string], "SELECT image FROM brand_logo WHERE id = $1 LIMIT 1", id)
	if err != nil {
		return nil, err
	}
	image, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil, fmt.Errorf("decode logo %s: %w", id, err)
	}
	return image, nil
}

func (s *Store) EditBrand(ctx context.Context, c store.CustomerID, e store.BrandEdit) (b store.Brand, err error) {
	err = s.transact(ctx, "edit the branding", func(q tx) error {
		q.watch(ctx, brands, "customer_id", c)
		q.watch(ctx, "brand_logo", "customer_id", c)
		if err := requireExisting(ctx, q, customers, c); err != nil {
			return err
		}
		stored, err := rows(ctx, q, scanBrand, brandQuery, c)
		if err != nil {
			return err
		}
		old := append(stored, store.Brand{CustomerID: c})[0]
		if b, err = e.Apply(old); err != nil {
			return err
		}
		const upsert = "ON CONFLICT (customer_id) DO UPDATE SET name = excluded.name, colour = excluded.colour, logo_id = excluded.logo_id"
		if _, err := insert(ctx, q, string(brands), brandColumns, upsert, c, b.Name, b.Colour, b.Logo); err != nil {
			return err
		}
		if b.Logo != old.Logo {
			if err := replaceLogo(ctx, q, b, *e.Logo); err != nil {
				return err
			}
		}
		return auditAndNote(ctx, q, old, b, brands, c)
	})
	return b, err
}

func replaceLogo(ctx context.Context, q querier, b store.Brand, image []byte) error {
	if _, err := q.ExecContext(ctx, "DELETE FROM brand_logo WHERE customer_id = $1", b.CustomerID); err != nil || b.Logo == "" {
		return err
	}
	_, err := insert(ctx, q, "brand_logo", logoColumns, "", b.CustomerID, b.Logo, base64.StdEncoding.EncodeToString(image))
	return err
}

// copyLogos brings the replica's logos in line with its brands. It reads only those that are missing, because they are large.
func copyLogos(ctx context.Context, from, to querier) error {
	if _, err := to.ExecContext(ctx, `DELETE FROM brand_logo WHERE NOT EXISTS
		(SELECT 1 FROM brand WHERE brand.customer_id = brand_logo.customer_id AND brand.logo_id = brand_logo.id)`); err != nil {
		return err
	}
	missing, err := rows(ctx, to, scanValue[string],
		"SELECT customer_id FROM brand WHERE logo_id <> '' AND customer_id NOT IN (SELECT customer_id FROM brand_logo)")
	if err != nil {
		return err
	}
	logos := part{table: "brand_logo", columns: logoColumns}
	for owners := range slices.Chunk(missing, copiedAtOnce) {
		condition, args := among("customer_id", owners)
		if err := logos.insert(ctx, from, to, " WHERE "+condition, args); err != nil {
			return err
		}
	}
	return nil
}
