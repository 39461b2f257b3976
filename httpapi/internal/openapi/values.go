// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
)

// knownValues returns the members that hold a state or a code, by the title of their schema. Neither a Go type nor a
// table of fields lists their values.
func knownValues() map[string]Schema {
	provision := orNull(Titled("ProvisionState", Enum(node.States()...)))
	power := orNull(Titled("PowerState", Enum(node.PowerOn, node.PowerOff, node.PowerError)))
	ofNode := Schema{
		"provision_state": provision, "target_provision_state": provision,
		"power_state": power, "target_power_state": power,
	}

	job := Enum(inventory.JobRunning, inventory.JobCanceling, inventory.JobSucceeded, inventory.JobFailed,
		inventory.JobCanceled, inventory.JobCreating, inventory.JobDeleting)
	result := Enum(inventory.ItemPending, inventory.ItemRunning, inventory.ItemSucceeded, inventory.ItemFailed,
		inventory.ItemUnconfirmed, inventory.ItemSkipped)

	return map[string]Schema{
		"Node":         ofNode,
		"States":       ofNode,
		"Allocation":   {"state": Enum(inventory.Allocating, inventory.Allocated, inventory.AllocFailed)},
		"Job":          {"state": job},
		"JobNode":      {"state": result, "code": errorCodes(), "retry": retries()},
		"ErrorDetails": {"code": errorCodes(), "retry": retries()},
		"WatchError":   {"error_code": errorCodes(), "retry": retries()},
	}
}

func orNull(s Schema) Schema { return AnyOf(s, Schema{"type": "null"}) }

func errorCodes() Schema {
	var codes, meanings []string
	for _, entry := range errcode.All() {
		codes = append(codes, entry.Code)
		meanings = append(meanings, entry.Meaning)
	}

	s := Titled("ErrorCode", Enum(codes...))
	s["description"] = "The cause of a refusal. A later release may add codes."
	s["x-enum-descriptions"] = meanings
	return s
}

func retries() Schema { return Titled("Retry", Enum(errcode.No, errcode.Later, errcode.IfIdempotent)) }
