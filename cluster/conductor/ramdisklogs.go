// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"path/filepath"

	"ferrite/deploy/ramdisklogs"
	"ferrite/node"
	"ferrite/persistence/datadir"
)

// makeRamdiskLogs makes the keeper of the ramdisks' logs. It calls the store only after the actors have started.
func (c *core) makeRamdiskLogs() {
	c.ramdiskLogs = ramdisklogs.New(ramdisklogs.Config{
		Settings: c.cfg.RamdiskLogs, Name: c.cfg.Name, Dir: filepath.Join(c.cfg.DataDir, datadir.RamdiskLogs), Peers: &c.peers, Logger: c.log,
		Node:  func(uuid string) (*node.Node, bool) { return c.lateStore.Node(uuid) },
		Drive: func(ref node.Large) (any, error) { return c.lateStore.Large(ref) },
		Fetch: c.cfg.Direct.LogFetcher(), DiskFull: c.diskNearlyFull,
	})
	c.cfg.Direct.StepFailed = c.ramdiskLogs.StepFailed
}
