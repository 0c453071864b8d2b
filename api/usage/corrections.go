package usage

import (
	"strconv"

	"github.com/conclave-voice/conclave/api/v1"
)

func corrected(x v1.XDR) v1.CorrectedXDR {
	c := x.Correction
	return v1.CorrectedXDR{ID: x.ID, CorrectedAt: c.At, CustomerID: x.CustomerID, AccountID: x.AccountID, Currency: x.Currency,
		Difference: c.Amount - x.Amount, Old: v1.Outcome{EndedAt: x.EndedAt, DurationSeconds: x.DurationSeconds,
			BilledSeconds: x.BilledSeconds, Amount: x.Amount, Cause: x.Cause}, New: v1.Outcome{EndedAt: c.EndedAt,
			DurationSeconds: c.DurationSeconds, BilledSeconds: c.BilledSeconds, Amount: c.Amount, Cause: c.Cause}}
}

// CorrectionColumns are the columns of correctionRow. New ones belong in ExtraColumns.
func CorrectionColumns() []string {
	return []string{"id", "corrected_at", "customer_id", "account_id", "currency", "difference", "old_amount", "new_amount", "old_ended_at",
		"new_ended_at",
		"old_duration_seconds", "new_duration_seconds", "old_billed_seconds", "new_billed_seconds", "old_cause", "new_cause"}
}

func correctionRow(x v1.XDR) []string {
	c := corrected(x)
	whole := func(n int64) string { return strconv.FormatInt(n, 10) }
	return []string{c.ID, rfc3339(c.CorrectedAt), c.CustomerID, c.AccountID, c.Currency, c.Difference.String(), c.Old.Amount.String(),
		c.New.Amount.String(),
		rfc3339(c.Old.EndedAt), rfc3339(c.New.EndedAt), whole(c.Old.DurationSeconds), whole(c.New.DurationSeconds),
		whole(c.Old.BilledSeconds), whole(c.New.BilledSeconds), c.Old.Cause, c.New.Cause}
}
