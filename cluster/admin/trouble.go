// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"fmt"
	"time"

	"ferrite/cluster/routing"
	"ferrite/httpapi"
	"ferrite/internal/text/prose"
	"ferrite/persistence"
)

// noteTrouble adds the trouble of a member's disk or data to its row. Trouble that disables the member becomes its problem too, and any other
// is returned as a warning, because the dashboard and older clients show those.
func noteTrouble(m *httpapi.ClusterMember, t persistence.Trouble) (warnings []string) {
	if t.Kind == "" {
		return nil
	}
	cause := t.Kind.Summary()
	if t.Text != "" {
		cause += ": " + t.Text
	}
	m.Trouble = &httpapi.MemberTrouble{Kind: string(t.Kind), Cause: cause, NextStep: t.Kind.NextStep(), Disables: t.Disables()}
	text := cause + "; " + m.Trouble.NextStep
	if t.Disables() {
		m.Problem = text
		return nil
	}
	return []string{m.Name + " keeps serving, but " + text}
}

// whySilent is the problem of a member that runs, but whose log does not answer. One that is starting may be reading or repairing its
// folder, which only its own API can tell.
func whySilent(m *httpapi.ClusterMember, failure string) string {
	if m.State != routing.Starting || m.API == "" {
		return failure
	}
	return fmt.Sprintf(`%s; it may still be reading or repairing its data folder, which "ferrite cluster members --api %s" shows`, failure, m.API)
}

// withoutDisabled is the advice while some voters have trouble that disables them; "" otherwise. They are not among the sound ones.
func withoutDisabled(quorum bool, survives int, voters, sound, disabled []string) string {
	if len(disabled) == 0 {
		return ""
	}
	out := disabled[0] + " is out of service"
	if len(disabled) > 1 {
		out = prose.And(disabled) + " are out of service"
	}
	switch needed := len(voters)/2 + 1; {
	case quorum && survives > 0:
		return fmt.Sprintf("survives the loss of any %d of the voters %s while %s: see the problem", survives, prose.And(sound), out)
	case quorum:
		return "survives the loss of no further voter while " + out + ": see the problem"
	case len(sound) >= needed:
		return "no quorum until the other voters have elected a leader, because " + out + ": see the problem"
	default:
		return fmt.Sprintf("no quorum: changes need %d of the voters %s, but %s: see the problem", needed, prose.And(voters), out)
	}
}

// hungHere is the advice of a conductor whose own disk hangs. It cannot know whether the others have a quorum.
func hungHere(name string, members int) string {
	text := "no changes are accepted by " + name + " until its disk answers"
	if members > 1 {
		text += "; ask another conductor what the cluster survives"
	}
	return text
}

// uncommitted is the advice of a conductor that hears the leader, but has no recent proof that the log can commit.
func uncommitted(name, leader string, unproven time.Duration) string {
	return fmt.Sprintf("no commit has been confirmed to %s for %s, although %s leads: check the disks of the voters and the network between them",
		name, unproven.Round(time.Second), leader)
}
