// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLikeNodesFormOneGroup(t *testing.T) {
	var f Folder
	add := func(name, model string) {
		f.Add(name, "", false, Loss{DestroysData: true, Disks: []Disk{{Fate: Erased, Model: model, Serial: "S-" + name}}})
	}
	for k := range 10_000 {
		add(fmt.Sprintf("n%04d", k), "usual")
	}
	add("a1", "rare")
	add("a2", "rare")
	add("b", "single")
	groups := f.Plan().Groups
	require.Len(t, groups, 3)
	require.Equal(t, "n[0000-9999]", groups[0].Nodes)
	require.Empty(t, groups[0].Members)
	require.Equal(t, []Member{{"a1", []string{"S-a1"}}, {"a2", []string{"S-a2"}}}, groups[1].Members)
	require.Equal(t, "S-b", groups[2].Disks[0].Serial)
}

func TestAPlanOfUnlikeNodesIsBounded(t *testing.T) {
	var f Folder
	for k := range 5000 {
		f.Add("", fmt.Sprintf("%x", k*7919), true, Loss{Lost: true, Disks: []Disk{{Fate: Erased, Model: fmt.Sprint(k, strings.Repeat("x", 90))}}})
	}
	p := f.Plan()
	require.Less(t, len(encoded(p)), 1<<20)
	require.Equal(t, 5000, p.Lost)
	require.True(t, p.Groups[0].ErasesUnknownDisks)
	require.Equal(t, 5000-maxGroups, p.Groups[0].Count)
}
