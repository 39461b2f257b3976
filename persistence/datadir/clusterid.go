// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// The cluster id is a record in the log and, after the first recovery, also a file in each member's folder. A new member that has not yet
// caught up to the recovery entry thus still belongs to the new cluster.

// Cluster identifies the cluster that a folder belongs to.
type Cluster struct {
	Cluster string   // "" = what the log says
	Former  []string `json:",omitempty"` // ids of the log before it was recovered or restored, the newest last
}

// maxFormer bounds the ids that are remembered.
const maxFormer = 16

// After returns the identity of a new cluster that succeeds this one.
func (b Cluster) After(id string, former ...string) Cluster {
	out := Cluster{Cluster: id}
	for _, x := range append(append(slices.Clone(b.Former), b.Cluster), former...) {
		if x != "" && x != id && !slices.Contains(out.Former, x) {
			out.Former = append(out.Former, x)
		}
	}
	out.Former = out.Former[max(0, len(out.Former)-maxFormer):]
	return out
}

func (d Folder) clusterFile() string { return filepath.Join(string(d), "cluster.id") }

// Cluster reads cluster.id; a folder without one belongs to the cluster that its log names.
func (d Folder) Cluster() (b Cluster, err error) {
	data, err := os.ReadFile(d.clusterFile())
	if errors.Is(err, fs.ErrNotExist) {
		return b, nil
	}
	if err != nil {
		return b, fmt.Errorf("the cluster that the data folder belongs to: %w", err)
	}
	text, sum, _ := bytes.Cut(data, []byte("\n"))
	if want := SumText(text); string(sum) != want {
		return b, Damaged(d.clusterFile(), "its sum is %q, wanted %q", bytes.TrimSpace(sum), want[:len(want)-1])
	}
	if err := json.Unmarshal(text, &b); err != nil {
		return b, Damaged(d.clusterFile(), "%v", err)
	}
	return b, nil
}

// SetCluster writes cluster.id.
func (d Folder) SetCluster(b Cluster) error {
	text, err := json.Marshal(b)
	if err != nil {
		return err
	}
	return WriteFile(d.clusterFile(), append(append(text, '\n'), SumText(text)...))
}
