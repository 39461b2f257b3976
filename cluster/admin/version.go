// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/cluster"
	"ferrite/httpapi"
	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/raftstore"
)

// RaiseVersion takes the cluster to the newest version without waiting for the countdown (L1).
func (c Conductor) RaiseVersion(ctx context.Context) error {
	log, open := c.Store.(*raftstore.Store)
	if !open || c.Fleet == nil {
		return &node.Error{Op: "cluster", Kind: node.Unavailable, Text: "Conductor " + c.Name + " is still starting. Try again, or ask another one."}
	}
	err := log.Versions.Raise(ctx)
	if errors.Is(err, persistence.ErrVersionTooLow) {
		text := fmt.Sprintf("The cluster version cannot rise to %d yet: %s. Nothing was changed.", clusterversion.Newest, err)
		return &node.Error{Op: "cluster", Kind: node.Conflict, Code: errcode.UpgradeUnfinished, Text: text}
	}
	return err
}

// version reports the cluster version, and what waits for the next one.
func version(s raftstore.VersionStatus) *httpapi.ClusterVersion {
	v := &httpapi.ClusterVersion{Current: int(s.Version), Newest: int(clusterversion.Newest), Waiting: s.Version.Lacks()}
	if s.Version < clusterversion.Newest {
		v.WayBack = clusterversion.PreviousRelease
	}
	var reasons []string
	v.HeldUpBy, reasons = describe(s.Holdups)
	switch {
	case v.Current == v.Newest:
		v.Summary = fmt.Sprintf("the cluster version is %d, the newest", v.Current)
		return v
	case len(reasons) > 0:
		v.Summary = fmt.Sprintf("the cluster version is %d, and %d is held up: %s", v.Current, v.Newest, prose.And(reasons))
	case s.RisesAt.IsZero():
		v.Summary = fmt.Sprintf("the cluster version is %d, and rises to %d in %.0f hours", v.Current, v.Newest, clusterversion.Grace.Hours())
	default:
		v.RisesAt = &s.RisesAt
		v.Summary = fmt.Sprintf("the cluster version is %d, and rises to %d at %s UTC", v.Current, v.Newest, s.RisesAt.UTC().Format(time.DateTime))
	}
	return v
}

func describe(holdups []raftstore.Holdup) (names, reasons []string) {
	for _, h := range holdups {
		names = append(names, h.Name)
		reasons = append(reasons, h.String())
	}
	return names, reasons
}

// outdated warns of each conductor whose release is too old to take part.
func outdated(v *cluster.View) (warnings []string) {
	for _, m := range v.Outdated {
		warnings = append(warnings, fmt.Sprintf("%s at %s runs a release before %s, and is kept out: stop it, and upgrade it", m.Name, m.Gossip, clusterversion.PreviousRelease))
	}
	return warnings
}
