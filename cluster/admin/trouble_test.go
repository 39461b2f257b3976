// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/routing"
	"ferrite/httpapi"
	"ferrite/persistence"
)

func TestOnlyTroubleThatDisablesIsAProblem(t *testing.T) {
	var sound, damaged, disputed httpapi.ClusterMember
	assert.Empty(t, noteTrouble(&sound, persistence.Trouble{}))
	assert.Zero(t, sound)

	assert.Empty(t, noteTrouble(&damaged, persistence.Trouble{Kind: persistence.DataDamaged, Text: "000012.sst has a bad block"}))
	assert.True(t, damaged.Trouble.Disables)
	assert.Contains(t, damaged.Problem, "its data is damaged: 000012.sst has a bad block; ")
	assert.Contains(t, damaged.Problem, "docs/guides/TROUBLESHOOTING.md")

	warnings := noteTrouble(&disputed, persistence.Trouble{Kind: persistence.DataDisputed, Text: "at revision 7"})
	require.Len(t, warnings, 1)
	assert.Contains(t, warnings[0], "at revision 7")
	assert.Equal(t, "disputed", disputed.Trouble.Kind)
	assert.Empty(t, disputed.Problem)
}

func TestASilentMemberThatStartsIsToBeAskedItself(t *testing.T) {
	m := &httpapi.ClusterMember{State: routing.Alive, API: "https://c2:6385"}
	assert.Equal(t, "timeout", whySilent(m, "timeout"))
	m.State = routing.Starting
	assert.Contains(t, whySilent(m, "timeout"), "--api https://c2:6385")
}

func TestAdviceLeavesOutDisabledVoters(t *testing.T) {
	three, five := []string{"a", "b", "c"}, []string{"a", "b", "c", "d", "e"}
	assert.Empty(t, withoutDisabled(true, 1, three, three, nil))
	assert.Contains(t, withoutDisabled(true, 0, three, three[:2], three[2:]), "no further voter while c is out of service")
	assert.Contains(t, withoutDisabled(true, 1, five, five[:4], five[4:]), "any 1 of the voters a, b, c and d while e is")
	assert.Contains(t, withoutDisabled(false, 0, three, three[:2], three[2:]), "until the other voters have elected a leader")
	assert.Contains(t, withoutDisabled(false, 0, three, three[:1], three[1:]), "need 2 of the voters a, b and c, but b and c are out of service")
}

func TestAConductorReportsItsRepairBeforeItHasALog(t *testing.T) {
	c := Conductor{
		Name: "c1", Placement: routing.Alone("c1", "", 1, nil),
		Trouble: persistence.Trouble{Kind: persistence.DataDamaged, Text: "the log has a bad block"}, WaitsFor: func() string { return "a repair" },
	}
	members := c.Status(t.Context()).Members
	require.Len(t, members, 1)
	assert.Contains(t, members[0].Problem, "the log has a bad block")
}
