// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"fmt"

	"ferrite/persistence"
)

// namedKind is a kind of record with the plural by which users know it.
type namedKind struct {
	kind   persistence.Kind
	plural string
}

// userKinds are the kinds that Contents lists after nodes and ports.
var userKinds = []namedKind{
	{persistence.KindPortgroup, "port groups"},
	{persistence.KindChassis, "chassis"},
	{persistence.KindAllocation, "allocations"},
	{persistence.KindConnector, "volume connectors"},
	{persistence.KindTarget, "volume targets"},
	{persistence.KindTemplate, "deploy templates"},
	{persistence.KindRunbook, "runbooks"},
	{persistence.KindRule, "inspection rules"},
	{persistence.KindInventory, "inventories"},
	{persistence.KindJob, "jobs"},
	{persistence.KindHistory, "history entries"},
	{persistence.KindErasure, "erasures"},
}

// BriefContents counts nodes and ports, and sums up the other kinds of record.
func (r *Report) BriefContents() string { return countRecords(r, nil) }

// Contents also counts each kind that users know.
func (r *Report) Contents() string { return countRecords(r, userKinds) }

func countRecords(r *Report, kinds []namedKind) string {
	nodes, ports := r.Records["node"], r.Records["port"]
	text, other := fmt.Sprintf("%d nodes, %d ports", nodes, ports), -nodes-ports
	for _, n := range r.Records {
		other += n
	}
	for _, k := range kinds {
		if n := r.Records[k.kind.Info().Name]; n > 0 {
			text += fmt.Sprintf(", %d %s", n, k.plural)
			other -= n
		}
	}
	return fmt.Sprintf("%s, %d other records", text, other)
}
