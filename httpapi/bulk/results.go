// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"fmt"
	"slices"
	"strconv"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// pageSize is the number of targets in one record. The ID of a page is the prefix of the IDs of its items.
const pageSize = inventory.JobPageSize

func pageKey(job string, index int) persistence.Key {
	return persistence.Key{Kind: persistence.KindJobTargets, ID: fmt.Sprintf("%s/%03d", job, index/pageSize)}
}

func itemKey(job string, index int) persistence.Key {
	return persistence.Key{Kind: persistence.KindJobItem, ID: fmt.Sprintf("%s/%06d", job, index)}
}

// page returns the page of targets that holds an index.
func (s *Jobs) page(job string, index int) ([]inventory.JobTarget, error) {
	r, ok := s.store.Get(pageKey(job, index))
	if !ok {
		return nil, refuse(node.NotFound, "The nodes of job %s could not be found: it has expired.", job)
	}
	return r.Value.(*inventory.JobTargets).Nodes, nil
}

// Results returns up to limit nodes of a job from an index on, in order, as they were at the revision of j.
// If states are given, it returns only nodes in those states.
func (s *Jobs) Results(j *inventory.Job, from, limit int, states ...inventory.ItemState) ([]inventory.JobResult, error) {
	var out []inventory.JobResult
	// Progress displays poll for the running nodes, and the job's record lists them.
	onlyRunning := slices.Equal(states, []inventory.ItemState{inventory.ItemRunning})
	for first := from - from%pageSize; first < j.Total && len(out) < limit; first += pageSize {
		if onlyRunning && !hasRunning(j, first) {
			continue
		}
		targets, err := s.page(j.UUID, first)
		if err != nil {
			return nil, err
		}
		var items map[int]inventory.JobItem
		if !onlyRunning {
			items = s.items(j.UUID, first)
		}
		for i := max(first, from); i < first+len(targets) && len(out) < limit; i++ {
			item := shownItem(j, i, items[i])
			if len(states) == 0 || slices.Contains(states, item.State) {
				out = append(out, inventory.JobResult{Index: i, JobTarget: targets[i-first], JobItem: item})
			}
		}
	}
	return out, nil
}

// hasRunning reports whether the page that begins at an index has a node under way.
func hasRunning(j *inventory.Job, first int) bool {
	for i := first; i < min(first+pageSize, j.Started); i++ {
		if j.IsUnderWay(i) {
			return true
		}
	}
	return false
}

// items reads the items of one page, by index.
func (s *Jobs) items(job string, first int) map[int]inventory.JobItem {
	items := map[int]inventory.JobItem{}
	s.store.Scan(persistence.KindJobItem, pageKey(job, first).ID, func(r persistence.Record) bool {
		if i, err := strconv.Atoi(r.ID[len(job)+1:]); err == nil {
			items[i] = *r.Value.(*inventory.JobItem)
		}
		return true
	})
	return items
}

// shownItem keeps an item consistent with the counts in j, although the job may have moved on since j was read.
func shownItem(j *inventory.Job, index int, item inventory.JobItem) inventory.JobItem {
	switch {
	case j.IsUnderWay(index):
		return inventory.JobItem{State: inventory.ItemRunning}
	case index < j.Started:
		return item
	case j.State.Finished():
		return inventory.JobItem{State: inventory.ItemSkipped}
	default:
		return inventory.JobItem{State: inventory.ItemPending}
	}
}
