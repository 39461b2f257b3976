// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node"
)

// summaryFields are the columns of the fleet that a summary shows. Those that the caller may not read are null.
var summaryFields = []string{"machine_health", "vendor", "model", "serial", "mac", "ip", "bmc"}

// summaryOf describes a node as the top of its page in the dashboard does. It leaves out what is not known, or not shown to this caller.
func summaryOf(ctx context.Context, api *client.Client, raw json.RawMessage) string {
	var n client.Node
	if json.Unmarshal(raw, &n) != nil {
		return "" // the table of fields reports it
	}
	facts, factsErr := readFacts(ctx, api, n.UUID)
	fact := func(name string) string { return ui.StringField(facts.fields, name) }
	t := ui.NewTable()
	add := func(label, value string) {
		if value != "" {
			t.Add(label, ui.Plain(value))
		}
	}
	add("Node", cmp.Or(n.Name, n.UUID))
	add("State", stateInWords(&n))
	add("Power", powerInWords(&n))
	if facts.fields != nil {
		add("Health", cmp.Or(fact("machine_health"), "unknown"))
	}
	for _, problem := range problemsOf(ctx, api, n.UUID) {
		add("Problem", problem)
	}
	add("Model", strings.TrimSpace(fact("vendor")+" "+fact("model")))
	add("Serial number", fact("serial"))
	add("MAC addresses", fact("mac"))
	add("IP addresses", fact("ip"))
	add("BMC", fact("bmc"))
	add("Image", cmp.Or(node.Text(n.InstanceInfo["image_name"]), node.Text(n.InstanceInfo[node.ImageSource])))
	if factsErr != nil && !isNotOffered(factsErr) {
		add("Not read", "health, model and addresses: "+ui.OneLine(factsErr))
	}
	return t.Render() + "\n\n"
}

func readFacts(ctx context.Context, api *client.Client, id string) (item, error) {
	fleet, err := api.Fleet(ctx, client.FleetQuery{Fields: summaryFields, Filters: map[string]string{"selector": id}})
	if err != nil || len(fleet.UUIDs) == 0 {
		return item{}, err
	}
	facts := item{fields: fleet.Row(0)}
	facts.joinDerived(summaryFields)
	return facts, nil
}

func stateInWords(n *client.Node) string {
	text := string(n.ProvisionState)
	if n.TargetProvisionState != "" && !n.ProvisionState.Row().Failure {
		text += " -> " + string(n.TargetProvisionState)
	}
	if n.Maintenance {
		text += ", in maintenance"
	}
	return text
}

func powerInWords(n *client.Node) string {
	text := cmp.Or(strings.TrimPrefix(string(n.PowerState), "power "), "unknown")
	if n.TargetPowerState != "" {
		text += " -> " + strings.TrimPrefix(string(n.TargetPowerState), "power ")
	}
	return text
}

// problemsOf returns a line for each cause of a node's open problems.
func problemsOf(ctx context.Context, api *client.Client, id string) (lines []string) {
	report, err := api.Problems(ctx, client.ProblemQuery{Selector: id})
	if err != nil && !isNotOffered(err) { // silence would say that there are none
		return []string{"not known: " + ui.OneLine(err)}
	}
	for _, g := range report.Causes {
		marks := g.Severity
		if g.Acknowledged == g.Count {
			marks += ", acknowledged"
		}
		lines = append(lines, fmt.Sprintf("%s (%s), since %s", g.Cause, marks, problemTime(g.FirstSeen)))
	}
	return lines
}
