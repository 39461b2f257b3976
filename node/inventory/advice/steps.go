// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package advice

// Step is what to do next; its zero value is no advice. Package client documents the fields.
type Step struct {
	Kind    string `json:"kind"`
	Text    string `json:"text"`
	Command string `json:"command,omitempty"`
}

// NODES stands for all nodes that get a step, and NODE for one of them.
var (
	nextWatch = Step{
		Kind:    "at_work",
		Text:    "the conductor is still at work; to follow it",
		Command: "ferrite node list NODES --watch",
	}
	nextAbort = Step{
		Kind:    "being_cleaned",
		Text:    "a machine that is being cleaned takes no power request; to let the cleaning fail, which switches it off",
		Command: "ferrite node provision abort NODES",
	}
	nextResume = Step{
		Kind:    "paused",
		Text:    "maintenance pauses the work; to let it go on",
		Command: "ferrite node maintenance off NODES",
	}
	nextUnhold = Step{
		Kind:    "on_hold",
		Text:    `the work is on hold; check the machine, then "ferrite node provision abort NODES" ends it, and this continues it`,
		Command: "ferrite node provision unhold NODES",
	}
	nextRetired = Step{
		Kind:    "retired",
		Text:    `a retired node may hold a system that is in use; read the reason with "ferrite node show NODE", and if it is free`,
		Command: "ferrite node set NODES retired=false",
	}
	nextReason = Step{
		Kind:    "maintenance",
		Text:    `read the reason for the maintenance with "ferrite node show NODE"; when that is settled`,
		Command: "ferrite node maintenance off NODES",
	}
	nextLogin = Step{
		Kind:    "verification_failed",
		Text:    "check the BMC's address; to correct its login",
		Command: "ferrite node set NODES --bmc-user USER --bmc-password-file FILE",
	}
	nextPassword = Step{
		Kind:    "password_demanded",
		Text:    "the BMC demands a new password; verify it again after this",
		Command: "ferrite node bmc-password NODES --key-file FILE",
	}
	nextLogs = Step{
		Kind:    "try_again",
		Text:    "correct the cause and try again; if the agent had started, its logs may help",
		Command: "ferrite node logs NODE",
	}
	nextTearDown = Step{
		Kind:    "teardown_failed",
		Text:    "the instance was not removed completely; correct the cause, then",
		Command: "ferrite node undeploy NODES --wait",
	}
	nextManage = Step{
		Kind:    "not_manageable",
		Text:    "the node must be manageable first",
		Command: "ferrite node provision manage NODES --wait",
	}
	nextProvide = Step{
		Kind:    "not_available",
		Text:    "the node must be available first, and cleaning it erases its disks",
		Command: "ferrite node provision provide NODES --wait",
	}
	nextRebuild = Step{
		Kind:    "has_instance",
		Text:    "the node has an instance; only if its root disk may be overwritten, which keeps the other disks",
		Command: "ferrite node rebuild NODES --image IMAGE --wait",
	}
	nextInUse = Step{
		Kind:    "in_use",
		Text:    "this needs a node without an instance; to work on the machine and keep its system",
		Command: "ferrite node maintenance on NODES",
	}
	nextDeploy = Step{
		Kind:    "nothing_to_rebuild",
		Text:    "the node has no instance to rebuild; to install it",
		Command: "ferrite node deploy NODES --image IMAGE --wait",
	}
	nextInspect = Step{
		Kind:    "inspection_off",
		Text:    "to let the agent inspect the machine",
		Command: "ferrite node set NODES inspect_interface=agent",
	}
	nextDone = Step{
		Kind: "done",
		Text: "nothing needs to be done, because the node is in that state already",
	}
	nextNoWork = Step{
		Kind: "no_work",
		Text: "nothing needs to be done, because no work waits or is on hold",
	}
	nextNotInUse = Step{
		Kind: "no_instance",
		Text: "nothing needs to be done, because the node has no instance",
	}
	nextUndeploy = Step{
		Kind: "deployed",
		Text: "deleting a node in maintenance only forgets its machine, which keeps its system and data; " +
			"to end the instance and erase the disks first",
		Command: "ferrite node undeploy NODES --wait",
	}
	nextClean = Step{
		Kind:    "cleaning_failed",
		Text:    "the cleaning has failed; correct the cause, end any maintenance, and erase the disks again",
		Command: "ferrite node provision manage NODES --wait && ferrite node provision provide NODES --wait",
	}
	nextRebuildAgain = Step{
		Kind: "rebuild_failed",
		Text: "the rebuild has failed, and the machine is still in use; do not undeploy it, which erases its data disks too; " +
			`correct the cause, which "ferrite node logs NODE" may show, and rebuild it`,
		Command: "ferrite node rebuild NODES --image IMAGE --wait",
	}
	nextManageAgain = Step{
		Kind:    "steps_failed",
		Text:    "the cleaning has failed; correct the cause, end any maintenance, and make the node manageable again",
		Command: "ferrite node provision manage NODES --wait",
	}
	nextAdopt = Step{
		Kind:    "adoption_failed",
		Text:    "correct the node's settings, and adopt it again",
		Command: "ferrite node provision adopt NODES --wait",
	}
	nextUnrescue = Step{
		Kind:    "rescue_failed",
		Text:    "the machine is still in use; correct the cause and try again, or unrescue it to boot its own system",
		Command: "ferrite node provision unrescue NODES --wait",
	}
	nextService = Step{
		Kind:    "service_failed",
		Text:    "the machine is still in use; correct the cause and try again, or abort to make the node active",
		Command: "ferrite node provision abort NODES",
	}
	nextBMC = Step{
		Kind: "power_failure",
		Text: "check the BMC's network and login; the node recovers once the BMC answers",
	}
)
