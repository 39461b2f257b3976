// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/cluster"
	"ferrite/httpapi"
	"ferrite/internal/text/prose"
)

// survival describes which losses the cluster survives (L5). A mute member runs, but does not answer for its log.
func survival(quorum bool, voters, answering, others, mute []string) string {
	needed := len(voters)/2 + 1
	spare := len(answering) - needed
	missing := slices.DeleteFunc(slices.Clone(voters), func(name string) bool { return slices.Contains(answering, name) })
	silent := slices.DeleteFunc(slices.Clone(missing), func(name string) bool { return !slices.Contains(mute, name) })
	switch {
	case !quorum && spare >= 0:
		return fmt.Sprintf("no quorum until a leader is elected: %s, which is enough; on slow disks that can take a minute or two, "+
			"and after that check the disks and the network between the voters", runs(answering))
	case !quorum && len(silent) > 0:
		return fmt.Sprintf("no quorum: changes are refused until %d of the voters %s answer, now %s; %s, but cannot be contacted: see the problem",
			needed, prose.And(voters), cmp.Or(prose.And(answering), "none"), runs(silent))
	case len(silent) > 0 && spare <= 0:
		return fmt.Sprintf("survives the loss of no further voter: %s, but cannot be contacted, see the problem", runs(silent))
	case !quorum && len(voters) == 1:
		return fmt.Sprintf("no quorum: changes are refused until %s is there, the only voter; start it, or check the port of gossip_listen if it runs, and only if it is permanently lost see \"ferrite cluster recover --help\"", voters[0])
	case !quorum:
		return fmt.Sprintf("no quorum: changes are refused until %d of the voters %s are there, now %s; start the missing ones, or check the port of gossip_listen if they run, and only if they are permanently lost see \"ferrite cluster recover --help\"",
			needed, prose.And(voters), cmp.Or(prose.And(answering), "none"))
	case len(voters) == 1 && len(others) == 0:
		return "one conductor alone: nothing is managed while it is down"
	case len(voters) == 1:
		return fmt.Sprintf("survives the loss of %s (no vote), but not of %s, the only voter; with a third conductor it survives the loss of any one", prose.And(others), voters[0])
	case spare > 0:
		return fmt.Sprintf("survives the loss of any %d of the voters %s", spare, prose.And(voters))
	case len(missing) == 1:
		return fmt.Sprintf("survives the loss of no further voter while %s is missing: start it, or add another conductor, which takes over its vote", missing[0])
	case len(missing) > 0:
		return fmt.Sprintf("survives the loss of no further voter while %s are missing: start them, or add other conductors, which take over their votes", prose.And(missing))
	}
	return fmt.Sprintf("survives the loss of no voter: %d of %d are needed; add another conductor", needed, len(voters))
}

// catchingUp is the advice while some of the answering voters are behind; "" otherwise. Such a voter cannot acknowledge a write.
func catchingUp(voters, answering, behind []string) string {
	if len(behind) == 0 {
		return ""
	}
	caughtUp := behind[0] + " has caught up with the log"
	if len(behind) > 1 {
		caughtUp = prose.And(behind) + " have caught up with the log"
	}
	switch spare := len(answering) - len(behind) - len(voters)/2 - 1; {
	case spare < 0:
		return "accepts no changes until " + caughtUp
	case spare == 0:
		return "survives the loss of no further voter until " + caughtUp
	default:
		return fmt.Sprintf("survives the loss of any %d of the voters %s, and of more once %s", spare, prose.And(voters), caughtUp)
	}
}

// lagging reports the progress of each member that is behind.
func lagging(members []httpapi.ClusterMember) (out []string) {
	for _, m := range members {
		if !m.Behind || m.Problem != "" { // the problem says why
			continue
		}
		text := m.Name + " is behind the log"
		if m.Applied > 0 || m.SnapshotBytes == 0 { // a member whose link is full may not say what it has
			text += fmt.Sprintf(": it has %d of %d revisions", m.Applied, m.Applied+m.Lag)
		}
		if m.SnapshotBytes > 0 {
			text += fmt.Sprintf(", and has been sent %d%% of a snapshot of %.1f MB", 100*m.SnapshotSentBytes/m.SnapshotBytes, float64(m.SnapshotBytes)/1e6)
		}
		out = append(out, text)
	}
	return out
}

// runs returns "a runs" or "a and b run".
func runs(names []string) string {
	if len(names) == 1 {
		return names[0] + " runs"
	}
	return prose.And(names) + " run"
}

// thin names groups that depend on one conductor although others exist, and the nodes without any, which unserved counts by the reason.
func thin(v *cluster.View, unserved map[string]int) (out []string) {
	for _, why := range slices.Sorted(maps.Keys(unserved)) {
		out = append(out, "no conductor manages "+prose.Count(unserved[why], "node")+": "+why)
	}
	if len(v.Members) < 2 {
		return out
	}
	serve := map[string][]string{}
	for _, m := range v.Members {
		if !m.Draining && !m.Cut {
			serve[m.Group] = append(serve[m.Group], m.Name)
		}
	}
	for _, group := range slices.Sorted(maps.Keys(serve)) {
		if names := serve[group]; len(names) == 1 {
			out = append(out, fmt.Sprintf("only %s takes nodes of conductor_group %q: they are unmanaged while it is down", names[0], group))
		}
	}
	return out
}

// maxSkew is far more than NTP leaves, and far less than what breaks a join token or a certificate.
const maxSkew = 5 * time.Second

// skewed warns of a member whose clock differs from this conductor's.
func skewed(name, self string, ahead time.Duration) []string {
	if ahead.Abs() < maxSkew {
		return nil
	}
	direction := "ahead of"
	if ahead < 0 {
		direction = "behind"
	}
	return []string{fmt.Sprintf("the clock of %s is %s %s that of %s: check NTP on both, because timestamps, tokens and certificates depend on it", name, ahead.Abs().Round(time.Second), direction, self)}
}

// pendingVotes is the advice while the leader is about to restore a spare vote by promoting ready non-voters (L5); "" otherwise.
func pendingVotes(voters, answering, ready []string) string {
	needed := len(voters)/2 + 1
	if len(answering) != needed || len(ready) == 0 || len(answering)+len(ready) < 3 {
		return ""
	}
	loss, promoted := "no voter", strings.Join(ready, " or ")+" has a vote"
	if len(answering) < len(voters) {
		loss = "no further voter"
	} else if len(ready) > 1 {
		promoted = prose.And(ready) + " have votes"
	}
	return fmt.Sprintf("survives the loss of %s until %s, which needs no action and takes about ten seconds", loss, promoted)
}
