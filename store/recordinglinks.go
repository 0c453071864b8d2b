package store

import (
	"context"
	"time"
)

// RecordingLink lets anybody who has its secret watch a recording.
type RecordingLink struct {
	ID                   RecordingLinkID
	CustomerID           CustomerID
	RecordingID          RecordingID
	Hash                 string // of the secret
	CreatedAt, ExpiresAt time.Time
}

// RecordingLinkID identifies a RecordingLink. It is no secret.
type RecordingLinkID string

// NewRecordingLinkID returns a new id.
func NewRecordingLinkID() RecordingLinkID { return RecordingLinkID(newID()) }

// MaxRecordingLinks limits the valid links of one recording.
const MaxRecordingLinks = 100

// RecordingLinks stores them. Callers check that the recording is in their scope. ExpireRecordings deletes the links that have
// expired, and those of removed recordings.
type RecordingLinks interface {
	// Create returns ErrConflict if the recording has too many.
	Create(ctx context.Context, l RecordingLink) error
	// ByHash returns ErrNotFound if the link has expired by now, or if its recording or customer has been removed.
	ByHash(ctx context.Context, hash string, now time.Time) (RecordingLink, error)
	// List leaves out those that have expired by now.
	List(ctx context.Context, r RecordingID, now time.Time, p Page) ([]RecordingLink, error)
	Revoke(ctx context.Context, r RecordingID, id RecordingLinkID) error
}
