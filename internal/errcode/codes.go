// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package errcode

// The request, or its caller.
var (
	InvalidRequest   = define("invalid_request", No, "The request is malformed, or a value in it or in the node is wrong.")
	TooLarge         = define("too_large", No, "The request, or the change that it makes, is too large.")
	UnknownRoute     = define("unknown_route", No, "The path does not exist in this API version.")
	MethodNotAllowed = define("method_not_allowed", No, "The path does not take this method.")
	WrongVersion     = define("wrong_version", No, "The request needs another API version.")
	NameNeedsVersion = define("name_needs_version", No, "A node's name needs a version header of 1.5 or later.")
	UnknownField     = define("unknown_field", No, "The list of fields names one that does not exist.")
	Unauthenticated  = define("unauthenticated", No, "The credentials are missing, wrong or expired.")
	TooManyAttempts  = define("too_many_attempts", Later, "There were too many sign-ins or wrong passwords.")
	Forbidden        = define("forbidden", No, "The caller lacks the right.")
	QuotaExceeded    = define("quota_exceeded", No, "The project has reached its quota.")
)

// Idempotency keys.
var (
	KeyInvalid    = define("idempotency_key_invalid", No, "The Idempotency-Key is malformed or too long.")
	KeyReused     = define("idempotency_key_reused", No, "The caller has used the key for another request.")
	KeyResultGone = define("idempotency_key_result_gone", No, "What the key's first request created has been deleted.")
	KeyInProgress = define("idempotency_key_in_progress", Later, "The key's first request has not ended.")
)

// The records.
var (
	NotFound           = define("not_found", No, "The resource does not exist, or the caller may not see it.")
	AlreadyExists      = define("already_exists", No, "The name, UUID or address is taken.")
	Conflict           = define("conflict", No, "The records rule the request out, for a cause without its own code.")
	PreconditionFailed = define("precondition_failed", No, "If-Match, or a job's selector, no longer holds.")
	WrongState         = define("wrong_state", No, "The node's provision state rules the request out.")
	Busy               = define("busy", Later, "Another operation or change is under way.")
	ReadingPending     = define("reading_pending", Later, "The conductor is still reading the BMC. Repeat the request at once, which joins that reading.")
	Unsupported        = define("unsupported", No, "The node's driver cannot do this.")
	PositionGone       = define("position_gone", No, "The events from this position on are no longer kept.")
)

// Deployments, allocations and jobs.
var (
	UnknownImage       = define("unknown_image", No, "No image has this name, or a check cannot get it from its URL with its checksum.")
	ImagePending       = define("image_pending", Later, "The conductor is still reading the image to check its checksum. Repeat the request at once.")
	DeploymentUnderWay = define("deployment_under_way", Later, "The node is being deployed.")
	DeploymentDiffers  = define("deployment_differs", No, "The node has an instance from a different request.")
	Reserved           = define("reserved", No, "The node is reserved for another deployment.")
	AlreadyDeployed    = define("already_deployed", No, "A job has found the node deployed as it asks.")
	NoFreeMachine      = define("no_free_machine", No, "No free machine fits the allocation.")
	NoMatch            = define("no_match", No, "The selector matches no node.")
	NotApplied         = define("not_applied", No, "A machine is enrolled already, and its node keeps other values in some of the given columns.")
	UnknownReason      = define("unknown_reason", No, "The node is in maintenance or kept off, but not for the reason that should end.")
	SeveralReasons     = define("several_reasons", No, "The machines are kept off for different reasons, and the restore names none.")
	JobExists          = define("job_exists", No, "A job with this UUID was started before.")
	NoInterval         = define("no_interval", No, "Nothing was started: waves that restart machines in use need an interval.")
	TooManyJobs        = define("too_many_jobs", Later, "As many jobs run as the limits allow.")
	InUseExceeded      = define("in_use_exceeded", No, "Nothing was started: more machines are in use than expected, or an instance is newer than the plan that was confirmed.")
)

// The protections of a machine. These codes are the values of gate.Kind, which the API shows as the kinds of obstacles.
var (
	Maintenance   = define("maintenance", No, "The node is in maintenance.")
	Protected     = define("protected", No, "The node is protected.")
	Retired       = define("retired", No, "The node is retired.")
	KeptOff       = define("kept_off", No, "An operator keeps the machine off.")
	Quarantined   = define("quarantined", No, "Ferrite's own rules have failed on the node.")
	TeardownLimit = define("teardown_limit", No, "The cluster has reached its limit on teardowns.")
	OtherProject  = define("other_project", No, "A node of another project stands in the way.")
	_             = define("in_use", No, "The machine is in use.")
	_             = define("enrolled_in_use", No, "The machine was in use when it was enrolled.")
	MayBeInUse    = define("may_be_in_use", No, "The machine may be in use, although its record does not say so.")
	_             = define("doubt", No, "The data folder may be older than the machines.")
	_             = define("not_read", Later, "The machine has not been read since a restore or doubt.")
	_             = define("firmware_flow", Later, "A flow is writing firmware or settings.")
	_             = define("firmware_unfinished", Later, "The BMC may still be writing after a flow's end.")
	_             = define("firmware_of_bmc", Later, "The BMC is updating itself.")
	_             = define("firmware_staged", No, "Firmware work waits for the machine's next boot.")
	_             = define("firmware_needs_restart", No, "Firmware work waits for the BMC's restart.")
	_             = define("firmware_of_other_tool", Later, "The BMC has shown another tool's running firmware write.")
	WrongMachine  = define("wrong_machine", No, "The BMC's address leads to another machine than before.")
	_             = define("new_machine", No, "The BMC's new address leads to another machine.")
	_             = define("unproven_machine", No, "A new board has yet to show a port or disk of the node.")
	_             = define("shared_machine", No, "Another node has the same machine.")
	_             = define("power_off_pending", Later, "A power-off was sent, and has not been seen yet.")
	_             = define("power_off_pending_staged", Later, "A power-off is pending, and firmware is staged.")
	_             = define("installer_ends", Later, "The installer may still be writing.")
	_             = define("installer_runs", Later, "An installer runs on the machine, or on its parent.")
	_             = define("second_node_works", Later, "Another node of the same machine is working on it.")
	_             = define("agent_network", Later, "The machine may be in the agent's network.")
	_             = define("disable_power_off", No, "The node has disable_power_off set.")
)

// The cluster.
var (
	NotDone           = define("not_done", Later, "An outage or a timeout has stopped the request before any effect.")
	Overloaded        = define("overloaded", Later, "The conductor has too much work, and has done nothing.")
	ConcurrencyLimit  = define("concurrency_limit", Later, "As many flows run as the settings allow.")
	OutcomeUnknown    = define("outcome_unknown", IfIdempotent, "The request was interrupted, or its answer lost.")
	Unavailable       = define("unavailable", IfIdempotent, "The conductor, or a service that it needs, is not ready.")
	NoConductor       = define("no_conductor", No, "No live conductor serves the node's driver and group.")
	UpgradeUnfinished = define("upgrade_unfinished", No, "The request needs a higher cluster version.")
	Internal          = define("internal", No, "A BMC has failed during the request, or Ferrite has a defect.")
)

// These are no refusals. They appear in the results of jobs, of commands and of package client.
var (
	OperationFailed = define("operation_failed", No, "The request was accepted, and then the work on the node failed.")
	Unconfirmed     = define("unconfirmed", No, "The wait has ended before the operation, which may go on.")
	Skipped         = define("skipped", No, "The job or command has sent this node no request.")
	LeftOff         = define("left_off", No, "The machine is no longer kept off, and was not started.")
	Unreachable     = define("unreachable", Later, "No connection to the API could be made.")
	UntrustedServer = define("untrusted_server", No, "The API's certificate was not accepted.")
	Usage           = define("usage", No, "The command line is wrong, or lacks a confirmation.")
	CommandFailed   = define("command_failed", No, "The command has failed for another cause.")
)
