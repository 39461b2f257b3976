// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"testing"
	"time"

	"ferrite/node"
)

// TestBIOSSettingsKeepTheirTimes: a setting keeps its creation time, and its update time follows its value.
func TestBIOSSettingsKeepTheirTimes(t *testing.T) {
	set := func(pairs ...string) (list []node.BIOSSetting) {
		for i := 0; i < len(pairs); i += 2 {
			list = append(list, node.BIOSSetting{Name: pairs[i], Value: pairs[i+1]})
		}
		return list
	}
	later := noon.Add(time.Hour)
	x := (*BIOS)(nil).Learnt("n", set("b", "1", "a", "1", "gone", "1"), noon)
	x = x.Learnt("n", set("a", "1", "b", "2", "new", "1"), later)
	want := []node.BIOSSetting{{Name: "a", Value: "1", CreatedAt: noon}, {Name: "b", Value: "2", CreatedAt: noon, UpdatedAt: later}, {Name: "new", Value: "1", CreatedAt: later}}
	if len(x.Settings) != len(want) || !x.CreatedAt.Equal(noon) || !x.UpdatedAt.Equal(later) {
		t.Fatalf("%+v", x)
	}
	for i, s := range x.Settings {
		if s.Name != want[i].Name || s.Value != want[i].Value || !s.CreatedAt.Equal(want[i].CreatedAt) || !s.UpdatedAt.Equal(want[i].UpdatedAt) {
			t.Errorf("%+v, wanted %+v", s, want[i])
		}
	}
	if x = x.Learnt("n", set(), later); len(x.Settings) != 0 {
		t.Errorf("after a reset: %+v", x.Settings)
	}
}
