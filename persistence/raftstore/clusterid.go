// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"fmt"
	"sync"

	"github.com/hashicorp/raft"

	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/state"
)

// clusterID is the id of the cluster that a running member's data folder belongs to, with its former ones.
type clusterID struct {
	mu sync.Mutex // guards id
	id datadir.Cluster
}

// cluster is the cluster that this member belongs to, as its data folder says, else its log.
func (ms *Members) cluster() datadir.Cluster {
	ms.clusterID.mu.Lock()
	id := ms.clusterID.id
	ms.clusterID.mu.Unlock()
	if id.Cluster == "" {
		id.Cluster = settingIn(ms.s.Get(state.ClusterKey))
	}
	return id
}

func settingIn(r persistence.Record, ok bool) string {
	b, _ := r.Value.([]byte)
	if !ok {
		return ""
	}
	return string(b)
}

// adoptCluster gives a data folder without a log the cluster id of the first member that sends it entries, before the first of
// them is stored. mine is the answer to that member.
func (ms *Members) adoptCluster(theirs hello) (mine hello, why incompatibility, err error) {
	ms.clusterID.mu.Lock()
	defer ms.clusterID.mu.Unlock()
	mine = ms.s.helloAs(ms.clusterID.id)
	why = checkNewcomer(mine, theirs)
	isNew := mine.Cluster == "" && ms.s.raft.LastIndex() == 0
	offered := why.kind == compatible && theirs.Cluster != ""
	if !isNew || !offered {
		return mine, why, nil
	}
	id := datadir.Cluster{Cluster: theirs.Cluster, Former: theirs.Former}
	if err := ms.s.dir.SetCluster(id); err != nil {
		return mine, why, err
	}
	ms.clusterID.id = id
	return ms.s.helloAs(id), why, nil
}

// loadClusterID reads the cluster id of the data folder. An id that was adopted before any entry arrived is dropped: the log may come
// from another cluster now.
func (ms *Members) loadClusterID(snaps raft.SnapshotStore) error {
	id, err := ms.s.dir.Cluster()
	if err != nil {
		return err
	}
	last, err := ms.s.logs.LastIndex()
	if err != nil {
		return fmt.Errorf("the log in %s: %w", ms.s.dir.Log(), err)
	}
	list, err := snaps.List()
	if err == nil && (last > 0 || len(list) > 0) {
		ms.clusterID.id = id
	}
	return err
}
