package cli

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

func retentionCommand() *cobra.Command {
	return group("retention", "Manage how long traces, histories, usage records and voice mail are kept",
		"The operator's defaults apply to each customer that has no period of its own.",
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{showRetention(c), listRetention(c), setRetention(c)}
		})
}

// retentionPath is that of the customer in the arguments, or else of the defaults.
func retentionPath(t task) string {
	if len(t.args) == 0 {
		return "/retention"
	}
	return client.Path("customers", t.args[0], "retention")
}

// shownRetentionPath is retentionPath, except that a customer need not name itself.
func shownRetentionPath(t task) (string, error) {
	if len(t.args) > 0 {
		return retentionPath(t), nil
	}
	me, err := client.Get[v1.Session](t, t.node, "/session", nil)
	switch {
	case me.Role == string(store.TokenReseller):
		return "", errors.New("name one of your customers: conclave retention show CUSTOMER")
	case me.CustomerID != "":
		return client.Path("customers", me.CustomerID, "retention"), nil
	}
	return retentionPath(t), err
}

func showRetention(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show [CUSTOMER]", Short: "Show the default periods, or a customer's", Args: cobra.MaximumNArgs(1),
		Long: "Without a name, an operator sees the defaults, and a customer its own periods.",
		RunE: c.run(func(t task) error {
			path, err := shownRetentionPath(t)
			if err != nil {
				return err
			}
			v, err := client.Get[v1.Retention](t, t.node, path, nil)
			if err != nil {
				return err
			}
			return printRetention(t, v)
		})}
}

func listRetention(c *connection) *cobra.Command {
	return listCommand(c, "List the customers with periods of their own", "/retention/customers", nil,
		"CUSTOMER TRACES HISTORIES USAGE-RECORDS VOICE-MAIL", func(v v1.Retention) []any {
			w := describeRetention(v)
			return []any{w.Customer, w.Traces, w.Histories, w.UsageRecords, w.VoiceMail}
		})
}

func setRetention(c *connection) *cobra.Command {
	var edit v1.RetentionPeriods
	cmd := &cobra.Command{Use: "set [CUSTOMER]", Short: "Change the default periods, or a customer's", Args: cobra.MaximumNArgs(1),
		Long: `Changes only what the flags name. A period is a number of days, "forever" or "default".
Pruning of the data that is already older begins within seconds, and cannot be undone.`,
		Example: `  conclave retention set --traces 30 --histories 90 --usage-records 180
  conclave retention set Acme --voice-mail 60 --histories forever --traces default`,
		RunE: c.run(func(t task) error {
			if edit == (v1.RetentionPeriods{}) {
				return errors.New("nothing to change: give a period, such as --traces 30")
			}
			var v v1.Retention
			if err := client.Send(t, t.node, http.MethodPatch, retentionPath(t), edit, &v); err != nil {
				return err
			}
			return printRetention(t, v)
		})}
	for _, f := range fields.Retention.Fields {
		if f.Usage != "" {
			cmd.Flags().Var(retentionFlag{f, &edit}, f.Flag, f.Usage)
		}
	}
	const days = int(store.MaxDays)
	cmd.Flags().Func("protection", "`DAYS` in which customers cannot erase usage records and traces, or none", func(text string) error {
		n, err := strconv.Atoi(text)
		if text != "none" && (err != nil || n < 0 || n > days) {
			return fmt.Errorf(`write a number of days up to %d, or "none"`, days)
		}
		edit.Protection = &n
		return nil
	})
	return cmd
}

// retentionFlag refuses 0, which could mean at once, the default or for ever.
type retentionFlag struct {
	field fields.Field
	edit  *v1.RetentionPeriods
}

func (retentionFlag) String() string { return "" }
func (retentionFlag) Type() string   { return "string" }

func (f retentionFlag) Set(text string) error {
	most, _ := strconv.Atoi(fields.Retention.Tag(f.field, "maximum")) // each period has one
	allowsForever := fields.Retention.Tag(f.field, "minimum") == "-1"
	n, err := strconv.Atoi(text)
	switch {
	case err == nil && n > 0 && n <= most:
		f.field.Set(f.edit, n)
	case text == "default":
		f.field.Set(f.edit, 0)
	case !allowsForever:
		return fmt.Errorf(`write a number from 1 to %d, or "default"`, most)
	case text == "forever":
		f.field.Set(f.edit, -1)
	default:
		return fmt.Errorf(`write a number of days from 1 to %d, "forever" or "default"`, most)
	}
	return nil
}

// retentionText has the periods in words, under the names of their flags.
type retentionText struct {
	Customer        string `json:"customer,omitempty"`
	Traces          string `json:"traces"`
	Histories       string `json:"histories"`
	UsageRecords    string `json:"usage-records"`
	VoiceMail       string `json:"voice-mail"`
	Unauthorized    string `json:"unauthorized,omitempty"`
	MaxUnauthorized string `json:"max-unauthorized,omitempty"`
	Protection      string `json:"protection,omitempty"`
}

func describeRetention(v v1.Retention) retentionText {
	describe := func(set, effective *int, unit string) (text string) {
		switch {
		case set == nil || effective == nil:
			return ""
		case *effective == 0:
			return "none"
		case *effective < 0:
			text = "forever"
		case *effective == 1:
			text = "1 " + unit
		default:
			text = fmt.Sprintf("%d %ss", *effective, unit)
		}
		if *set == 0 {
			text += " (default)"
		}
		return text
	}
	e := v.Effective
	return retentionText{v.CustomerName, describe(v.Traces, e.Traces, "day"), describe(v.Histories, e.Histories, "day"),
		describe(v.UsageRecords, e.UsageRecords, "day"), describe(v.VoiceMail, e.VoiceMail, "day"),
		describe(v.Unauthorized, e.Unauthorized, "day"), describe(v.MaxUnauthorized, e.MaxUnauthorized, "request"),
		describe(e.Protection, e.Protection, "day")}
}

func printRetention(t task, v v1.Retention) error {
	if t.json {
		return t.one(v)
	}
	return t.one(describeRetention(v))
}
