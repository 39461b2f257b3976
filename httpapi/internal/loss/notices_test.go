// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNodesShareANoticeWhateverTheyLose(t *testing.T) {
	held := []Notice{{Kind: "held", Text: "It is held.", Asks: true}}
	var all Folder
	all.Add("n1", "", false, Loss{Notices: held})
	all.Add("n2", "", false, Loss{Notices: held, StopsSystem: true})
	all.Add("n3", "", false, Loss{})

	plan := all.Plan()
	assert.Len(t, plan.Groups, 2)
	assert.Equal(t, []SharedNotice{{Kind: "held", Nodes: "n[1-2]", Count: 2, Sentence: "n[1-2]: It is held.", Asks: true}}, plan.Notices)
	assert.Equal(t, []string{"n[1-2]: It is held."}, plan.Warnings)
}

func TestManyNoticesOfOneKindHideNoOtherKind(t *testing.T) {
	var all Folder
	for k := range 100 {
		two := []Notice{{Kind: "bad_part", Text: fmt.Sprint("Fan ", k)}, {Kind: "bad_part", Text: fmt.Sprint("Disk ", k)}}
		all.Add(fmt.Sprintf("n%02d", k), "", false, Loss{Notices: two})
	}
	all.Add("last", "", false, Loss{Notices: []Notice{{Kind: "held", Text: "It is held."}}})

	plan := all.Plan()
	require.Len(t, plan.Notices, maxNotices+2)
	assert.Equal(t, 95, plan.Notices[maxNotices].Count)
	assert.Equal(t, []string{
		"n[05-99]: Further notices (bad part) are left out. Select fewer nodes to see them.", "last: It is held.",
	}, plan.Warnings[maxNotices:])
}

func TestAQuestionAboutANoticeDoesNotSayThatNothingIsLost(t *testing.T) {
	for asks, want := range map[bool][]string{false: {"Nothing is lost on n1."}, true: nil} {
		var all Folder
		all.Add("n1", "", false, Loss{Notices: []Notice{{Kind: "held", Asks: asks}}})
		plan := all.Plan()
		plan.Word("off", false)
		assert.Equal(t, want, plan.Text.Spared)
	}
}
