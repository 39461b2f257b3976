// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/jobs"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/ops"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// deploymentSchema requires no image, because a rebuild and an installer need none.
func deploymentSchema() openapi.Schema { return openapi.Partial[instance.Request]("Deployment") }

// provisionMembers describes ops.ProvisionArgs.
func provisionMembers() []any {
	steps := openapi.Array(openapi.Object("interface!", "string", "step!", "string", "args", "object", "priority", "int"))
	drive := openapi.Schema{"type": []string{"string", "object"}}
	return []any{
		"configdrive", drive,
		"clean_steps", steps, "deploy_steps", steps, "service_steps", steps,
		"rescue_password", "string", "disable_ramdisk", "bool", "runbook", "string",
	}
}

// jobOptionMembers describes jobs.Options.
func jobOptionMembers() []any {
	return []any{
		"uuid", "string", "concurrency", "int", "wave_size", "int", "interval", "number", "max_failures", "int or null",
		"timeout", "number", "wait", "bool", "dry_run", "bool", "confirm_active", "bool", "expect_in_use", "int",
		"wave_check", openapi.Enum(string(inventory.CheckBefore), string(inventory.CheckAfter), jobs.NoWaveCheck),
	}
}

// newJobSchema has one choice for each of jobs.Verbs.
func newJobSchema() openapi.Schema {
	job := func(title, verb string, members ...any) openapi.Schema {
		members = append(members, "selector!", "string", "verb!", openapi.Enum(verb))
		return openapi.Titled(title, openapi.Object(append(members, jobOptionMembers()...)...))
	}

	power := openapi.Object("timeout", "int", ops.BrokenUpdateArg, "bool", ops.KeepOffArg, "string", ops.ForceAfterArg, "int", ops.ReasonArg, "string")
	provision := openapi.Object(append(provisionMembers(), jobs.DeploymentArg, deploymentSchema())...)
	maintenance := openapi.Object("reason", "string", ops.AuthorArg, "string", ops.EvenIfInUseArg, "bool", ops.RestoreHoldArg, "bool")
	baseline := openapi.Object("digest", "string", "disable_ramdisk", "bool", jobs.MixedModelsOption, "bool")
	firmware := openapi.Object(
		"component!", "string", "url!", "string", "checksum", "string", "source", openapi.Enum("http", "local", "upload"),
		"wait", "int", "version", "string", "targets", "array of string", "parameters", "object",
		node.ShutDownFirstKey, "bool", "disable_ramdisk", "bool", jobs.MixedModelsOption, "bool")

	return openapi.Titled("NewJob", openapi.AnyOf(
		job("PowerJob", inventory.JobPower, "target!", openapi.Enum(ops.AllPowerTargets...), "args", power),
		job("ProvisionJob", inventory.JobProvision, "target!", openapi.Enum(node.Verbs()...), "args", provision),
		job("MaintenanceJob", inventory.JobMaintenance, "target!", openapi.Enum("on", "off"), "args", maintenance),
		job("FirmwareJob", inventory.JobFirmware, "args!", firmware),
		job("BaselineJob", inventory.JobBaseline, "target!", "string", "args", baseline),
		job("PatchJob", inventory.JobPatch, "patch!", wire.Nodes.PatchSchema()),
		job("DeleteJob", inventory.JobDelete),
	))
}

// watchSchema describes the data of one event of a watch.
func watchSchema() openapi.Schema {
	change := func(fields any, kinds ...string) openapi.Schema {
		return openapi.Object("kind!", openapi.Enum(kinds...), "uuid!", "string", "fields", fields, "removed", "bool")
	}

	var otherKinds []string
	for _, k := range slices.Concat(nodesKinds, freeKinds, []kind{volumeConnectors, volumeTargets}) {
		otherKinds = append(otherKinds, k.watched().Name)
	}
	changes := openapi.Array(openapi.AnyOf(
		change(wire.Nodes.Schema(), "nodes"),
		change(openapi.For[wire.Job]("Job"), watchedJobs.Name),
		change("object", otherKinds...),
	))

	failure := openapi.Object("code!", "int", "message!", "string", "error_code!", "string", "retry!", "string")
	return openapi.Titled("WatchMessage", openapi.AnyOf(
		openapi.Object("revision!", "int", "placement!", "string", "coalesced", "bool", "changes!", changes),
		openapi.Object("error!", openapi.Titled("WatchError", failure)),
	))
}
