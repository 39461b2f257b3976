// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"cmp"
	"maps"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Jobs that run at once in a cluster. The system scope has places of its own, so projects cannot keep an operator waiting (A5).
const (
	systemPlaces  = 32
	projectPlaces = 128 // for all projects together
)

// admit refuses a new job of a project, "" = of the system scope, that has used its share of the places. A project gets a place only
// while it holds fewer than are free, so the last ones go to projects that have none.
func (s *Jobs) admit(job *inventory.Job) error {
	project, places := job.Project, systemPlaces
	if job.Spec.KeepsOff { // P15: other work cannot take all places of an emergency stop
		places *= 2
	}
	own, ofProjects := 0, 0
	for _, j := range s.all() {
		if j.State.Active() && j.Project == project {
			own++
		}
		if j.State.Active() && j.Project != "" {
			ofProjects++
		}
	}
	switch {
	case project == "" && own >= places:
		return refuse(node.Conflict, "%d jobs are running, which is the limit: wait for one to finish, or cancel one.", own)
	case project == "":
		return nil
	case own >= cmp.Or(s.PerProject, systemPlaces), own > 0 && own >= projectPlaces-ofProjects:
		return refuse(node.Conflict, "%d jobs are running in this project, which is its share: wait for one to finish, or cancel one.", own)
	case ofProjects >= projectPlaces:
		return refuse(node.Conflict, "All places for the jobs of projects are taken: try again later, or ask an operator.")
	}
	return nil
}

// fairShare returns the most that each project may keep so that all together stay within a bound. Those that use less than an equal part
// keep everything, and leave the rest to the others.
func fairShare(jobs []*inventory.Job, bound int, size func(*inventory.Job) int) int {
	used := map[string]int{}
	for _, j := range jobs {
		used[j.Project] += size(j)
	}
	left := bound
	for i, amount := range slices.Sorted(maps.Values(used)) {
		if part := left / (len(used) - i); amount > part {
			return part
		}
		left -= amount
	}
	return bound
}
