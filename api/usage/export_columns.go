package usage

import (
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
)

// ExtraColumns asks for the columns that an export of usage records or corrections lacks by default.
type ExtraColumns struct {
	WithUser bool `query:"withUser" doc:"Add the columns user and user_id"`
	WithCost bool `query:"withCost" doc:"Add the columns carrier, cost and cost_currency. Only for operators"`
}

// extend adds the columns to a form.
func (in ExtraColumns) extend(f form, who auth.Caller) (form, error) {
	if in.WithCost && !auth.Operator.Allows(who.Role) {
		return f, problem.New(http.StatusForbidden, "only an operator may export carriers and their costs; leave withCost out")
	}
	if in.WithUser {
		f = f.with(func(x v1.XDR) []string { return []string{x.User, x.UserID} }, "user", "user_id")
	}
	if in.WithCost {
		f = f.with(costCells, "carrier", "cost", "cost_currency")
	}
	return f, nil
}

func (f form) with(cells func(v1.XDR) []string, columns ...string) form {
	return form{append(f.columns, columns...), func(x v1.XDR) []string { return append(f.row(x), cells(x)...) }, f.object}
}

// costCells leaves an unknown cost empty, so that it cannot pass for a free call.
func costCells(x v1.XDR) []string {
	if x.Cost == nil {
		return []string{x.Carrier, "", ""}
	}
	return []string{x.Carrier, x.Cost.String(), x.CostCurrency}
}

// record returns a usage record as a JSON line. An operator's always has the cost.
func (in ExtraColumns) record(x v1.XDR) any {
	if !in.WithUser {
		x.RecordUser = v1.RecordUser{}
	}
	return x
}

// correction returns a record's correction as a JSON line.
func (in ExtraColumns) correction(x v1.XDR) any {
	c := corrected(x)
	if in.WithUser {
		c.RecordUser = x.RecordUser
	}
	if in.WithCost {
		c.Carrier, c.Cost, c.CostCurrency = x.Carrier, x.Cost, x.CostCurrency
	}
	return c
}
