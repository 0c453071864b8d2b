package traffic

import (
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

// officeCustomer is no name that a scenario's users can have.
const officeCustomer = "the-office"

// addDay takes one outside call through four endpoints of its own.
func (p *Plan) addDay(d scenario.Day) {
	name := func(r scenario.Role) string { return d.Name + "-" + string(r) }
	for _, r := range scenario.Roles {
		e := model.Endpoint{Name: name(r), Node: d.Phones[r], Mailbox: r == scenario.Owner}
		if r != scenario.Outsider {
			e.Customer = officeCustomer
		}
		p.Endpoints = append(p.Endpoints, e)
	}
	caller, receptionist := name(scenario.Outsider), name(scenario.Receptionist)
	colleague, owner := name(scenario.Colleague), name(scenario.Owner)
	step := func(a scenario.Action, actor string, verb model.Verb, target string) model.Step {
		return model.Step{Actor: actor, Verb: verb, Target: target, After: model.Dwell, At: d.Steps[a]}
	}
	p.Episodes = append(p.Episodes, model.Episode{Name: d.Name, Certain: true, Steps: []model.Step{
		step(scenario.Dial, caller, model.Dials, receptionist),
		step(scenario.Answer, receptionist, model.Answers, ""),
		step(scenario.Hold, receptionist, model.Holds, ""),
		step(scenario.Park, receptionist, model.Parks, ""),
		step(scenario.Retrieve, colleague, model.Retrieves, ""),
		step(scenario.Transfer, colleague, model.Transfers, owner),
		{Actor: owner, Verb: model.LetsRing},
		step(scenario.Leave, caller, model.HangsUp, ""),
		step(scenario.Listen, owner, model.Listens, ""),
		step(scenario.Finish, owner, model.HangsUp, ""),
	}})
}
