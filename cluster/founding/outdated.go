// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package founding

import (
	"context"
	"fmt"
	"time"

	"ferrite/cluster"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/text/prose"
	"ferrite/persistence/clusterversion"
)

// contactWait bounds the wait for the first answer of a peer. Hosts that are down must not delay a start for long.
const contactWait = 2 * time.Second

// CheckReleases refuses a start beside a conductor of an outdated release (L1). Call it before the data folder is opened.
func (c *Candidate) CheckReleases(ctx context.Context) error {
	wait, cancel := context.WithTimeout(ctx, contactWait)
	defer cancel()
	select {
	case <-c.Membership.Contacted():
	case <-wait.Done():
	}
	if err := outdatedAtWork(c.Membership.View()); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	return nil
}

// RefuseOutdated refuses the start if such a conductor appears before the start has ended.
func (c *Candidate) RefuseOutdated(starting context.Context, refuse context.CancelCauseFunc) {
	for ctxtime.Sleep(starting, 100*time.Millisecond) {
		if err := outdatedAtWork(c.Membership.View()); err != nil {
			refuse(err)
		}
	}
}

// outdatedAtWork names the outdated conductors that have finished their start. One that is still starting owns nothing, and the log keeps
// it out. It must not keep the others from starting, or one forgotten host could stop an upgraded cluster.
func outdatedAtWork(v *cluster.View) error {
	var names []string
	for _, m := range v.Outdated {
		if !m.Joining {
			names = append(names, m.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("a release before %[1]s runs on %[2]s, and this version cannot work beside it: upgrade all conductors to %[1]s first, "+
		"or stop them all and then start each with this version (\"From a release before %[1]s\" in docs/guides/UPGRADE.md)", clusterversion.PreviousRelease, prose.And(names))
}
