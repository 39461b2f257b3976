// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"fmt"

	"ferrite/node"
)

// JobPageSize is the number of targets in one JobTargets record.
const JobPageSize = 1000

// A job in an older log may have gone on and ended since. Its pending targets may be in use then, whatever their records say (L6).

// Pending reports whether the job has yet to finish the target of an index.
func (j *Job) Pending(index int) bool {
	startsMore := j.State == JobRunning || j.State == JobCreating
	return index >= j.Started && startsMore || j.IsUnderWay(index)
}

// Endangers reports whether repeating the job's request could harm a machine that is in use against its record. An active node is
// known to be in use, so only a request that destroys its instance counts.
func (j *Job) Endangers(n *node.Node) bool {
	switch {
	case j.Spec.DryRun:
		return false
	case n.ProvisionState == node.Active:
		return j.Spec.Verb == JobProvision && node.VerbDestroys(j.Spec.Target)
	case j.Spec.Verb == JobPower:
		return j.Spec.Target != string(node.PowerOn)
	default:
		return j.Spec.Verb == JobProvision
	}
}

// ProtectionReason is the maintenance reason of such a target.
func (j *Job) ProtectionReason() string {
	return fmt.Sprintf("Job %s had yet to finish this node, and may have done so since: the record may be older than the machine. "+
		"Check whether the machine is in use before you unset maintenance.", j.UUID)
}
