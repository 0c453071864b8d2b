package sqlstore

import (
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store/revision"
)

// Others write to the database while a stage is worked on. The statements in this file end a commit that would contradict them in a way
// that no constraint refuses.

func (c stagedChanges) guard(p *pipeline) {
	referred := map[entity][]string{}
	for _, t := range c.tables {
		for _, w := range t.writes {
			if w.After == nil || slices.Contains(t.Changed(w), "removed_at") {
				requireUnused(p, entity(t.name), t.text(w.Before, ""))
			}
		}
		for _, e := range []entity{customers, tariffs, accounts} {
			for _, row := range t.setting(string(e) + "_id") {
				referred[e] = append(referred[e], t.text(row, string(e)+"_id"))
			}
		}
		t.requireFreeExtensions(p)
	}
	c.guardDomains(p)
	c.guardPBXHosts(p)
	for person, kept := range c.sessions {
		p.require("("+countSessions+") <= $2", person, kept)
	}
	requireUnremoved(p, referred)
}

func (c stagedChanges) guardDomains(p *pipeline) {
	var g domainGuard
	for _, t := range c.tables {
		for _, w := range t.writes {
			switch {
			case t.name == "customer" && w.Before != nil && w.After != nil:
				g.noteCustomer(t.text(w.After, "id"), t.text(w.Before, "sip_domain"), t.text(w.After, "sip_domain"))
			case t.name == "sip_user" && w.Before == nil && w.After != nil:
				g.noteNewUser(t.text(w.After, "username"), t.text(w.After, "account_id"))
			}
		}
	}
	g.require(p)
}

// setting returns the written rows that get a new value in a column, if the table has it.
func (t *redoTable) setting(column string) (rows []revision.Row) {
	i := slices.Index(t.Columns, column)
	for _, w := range t.writes {
		if i >= 0 && w.After != nil && w.After[i] != nil && w.After[i] != "" && (w.Before == nil || w.Before[i] != w.After[i]) {
			rows = append(rows, w.After)
		}
	}
	return rows
}

// requireFreeExtensions keeps a user and a group from sharing one.
func (t *redoTable) requireFreeExtensions(p *pipeline) {
	owner, others := "extension_owner", "call_group WHERE customer_id"
	if t.entity == groups {
		owner, others = "customer_id", "sip_user WHERE extension_owner"
	}
	var taken [][]any
	for _, row := range t.setting("extension") {
		taken = append(taken, []any{t.text(row, owner), t.text(row, "extension")})
	}
	p.requireEach("whose, digits", taken, "NOT EXISTS (SELECT 1 FROM "+others+" = v.whose AND extension = v.digits AND extension <> '')")
}

// repeatable are the tables in which no constraint refuses the same object twice.
var repeatable = []string{"route", "room", "api_token", "webhook", "call_link", "customer_prompt", holdTable}

// marks has a row for the operator and for each customer to which a stage has added such objects. Each commit that does changes it.
var marks = &revisedTable{name: "once", columns: "name, run, done_at", key: "name"}

// excludeOtherStages keeps two stages that have the same additions from both being committed.
func (c stagedChanges) excludeOtherStages(p *pipeline) {
	names := map[string]bool{}
	for _, t := range c.tables {
		for _, w := range t.writes {
			if w.Before != nil || !slices.Contains(repeatable, t.name) {
				continue
			}
			customer := ""
			if i := slices.Index(t.Columns, "customer_id"); i >= 0 {
				customer, _ = w.After[i].(string) // or NULL
			}
			names["stage/"+customer] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		shape, copied := marks.currentShape(), ""
		if row := c.copied[marks.name][shape.address([]any{name})]; row != nil {
			copied = shape.text(row, "run")
		}
		p.add(statement{rows: 1, args: []any{name, uuid.NewString(), micros(time.Now()), copied},
			text: "INSERT INTO once (name, run, done_at) VALUES ($1, $2, $3) ON CONFLICT (name) DO UPDATE SET run = $2 WHERE once.run = $4"})
	}
}
