// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// givesWay reports whether a job must start no node now. An emergency stop takes a minute to reach a large fleet, and the job would
// start thousands of machines ahead of it (P15). A stop at a pace of its creator's choice may take hours, and holds nobody up.
func (s *Jobs) givesWay(j *inventory.Job) (waits bool) {
	if j.Startable() == 0 || !j.Spec.MayStart() {
		return false
	}
	s.store.Scan(persistence.KindJob, "", func(r persistence.Record) bool {
		other := r.Value.(*inventory.Job)
		isUrgent := other.Spec.KeepsOff && other.Spec.DefaultPace && other.Spec.WaveCheck == ""
		spreads := other.State == inventory.JobRunning && other.Started < other.Total
		waits = isUrgent && spreads && !other.Spec.DryRun
		return !waits
	})
	return waits
}
