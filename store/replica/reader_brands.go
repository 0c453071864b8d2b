package replica

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// readReplicaFirst uses the replica whenever it is current, whatever the Reader prefers. It is for what anonymous requests read, so
// that they put no load on the database.
func readReplicaFirst[T any](ctx context.Context, r *Reader, from source[T], ask func(context.Context, Reads) (T, error)) (T, error) {
	if found, ok, err := readCopy(ctx, r.replica, from, ask); ok {
		return found, err
	}
	return readStoreFirst(ctx, r, query{}, ask)
}

func (r *Reader) Brand(ctx context.Context, c store.CustomerID) (store.Brand, error) {
	return readReplicaFirst(ctx, r, anyOf[store.Brand]("brand"), func(ctx context.Context, s Reads) (store.Brand, error) {
		return s.Brand(ctx, c)
	})
}

func (r *Reader) BrandOfRoom(ctx context.Context, id store.RoomID) (store.Brand, error) {
	return readReplicaFirst(ctx, r, anyOf[store.Brand]("brand", "room"), func(ctx context.Context, s Reads) (store.Brand, error) {
		return s.BrandOfRoom(ctx, id)
	})
}

func (r *Reader) Logo(ctx context.Context, id store.LogoID) ([]byte, error) {
	return readReplicaFirst(ctx, r, anyOf[[]byte]("brand"), func(ctx context.Context, s Reads) ([]byte, error) { return s.Logo(ctx, id) })
}
