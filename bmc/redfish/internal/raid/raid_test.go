// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raid

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish/resource"
)

func parse(t *testing.T, text string) resource.Object {
	o, err := resource.Parse([]byte(text))
	require.NoError(t, err)
	return o
}

func TestRAIDPlan(t *testing.T) {
	var disks []physicalDisk
	for i, gb := range []int64{500, 500, 500, 500, 100, 100} {
		disks = append(disks, physicalDisk{id: fmt.Sprint(i), media: map[int64]string{100: "ssd", 500: "hdd"}[gb], size: gb << 30, free: gb << 30})
	}
	const shared = `{"raid_level":"1","size_gb":50,"share_physical_disks":true}`
	for entries, want := range map[string]string{
		`{"raid_level":"1","size_gb":50}`:                                                            "[4 5]",
		`{"raid_level":"5","size_gb":1001}`:                                                          "[0 1 2 3]",
		`{"raid_level":"1","size_gb":50},{"raid_level":"0","size_gb":1,"disk_type":"ssd"}`:           "[0 1][4]",
		`{"raid_level":"0","size_gb":"MAX","physical_disks":["0"]},{"raid_level":"1","size_gb":500}`: "[1 2][0]",
		shared + "," + shared + "," + shared:                                                         "[4 5][4 5][0 1]",
		strings.Repeat(shared+",", 63) + shared:                                                      "do not fit",
		`{"raid_level":"1","size_gb":1,"physical_disks":["0","0"]}`:                                  "do not fit",
		`{"raid_level":"1","size_gb":1,"number_of_physical_disks":4}`:                                "RAID1 cannot be built of 4 drives",
		`{"raid_level":"1","size_gb":"MAX"}`:                                                         "needs physical_disks",
		`{"raid_level":"2","size_gb":1}`:                                                             "wanted 0, 1, 5",
		`{"raid_level":"1","size_gb":-1}`:                                                            "whole number above 0",
	} {
		plan, err := planRAID(parse(t, `{"a":[`+entries+`]}`).Objects("a"), disks)
		got := fmt.Sprint(err)
		for _, d := range plan {
			got += fmt.Sprint(d.Drives)
		}
		require.Contains(t, got, want)
	}
}

func TestOnlyLogicalDisksAreRAIDVolumes(t *testing.T) {
	c := Controller{raidTypes: []string{"RAID1"}, Storage: resource.Storage{Drives: []object{{"@odata.id": "/0"}}}}
	for volume, want := range map[string]bool{
		`{"RAIDType":"None"}`: false, `{"VolumeType":"RawDevice"}`: false, `{"NVMeNamespaceProperties":{}}`: false,
		`{"Links":{"Drives":[{"@odata.id":"/0"}]}}`: false, `{"VolumeType":"NonRedundant"}`: true, `{}`: true,
	} {
		require.Equal(t, want, c.isRAID(parse(t, volume)), volume)
	}
}

func TestDellsPreparationsAreChecked(t *testing.T) {
	drive := func(status string) resource.Storage {
		return resource.Storage{Properties: object{"Id": "C"}, Drives: []object{parse(t, `{"Id":"0","Oem":{"Dell":{"DellPhysicalDisk":{"RaidStatus":"`+status+`"}}}}`)}}
	}
	hba := parse(t, `{"Oem":{"Dell":{"DellStorageController":{"ControllerMode":"EnhancedHBA"}}}}`)
	for until, c := range map[string]Controller{
		UntilConverted: {Storage: drive("NonRAID")}, UntilNoForeign: {Storage: drive("Foreign")}, UntilRAIDMode: {Storage: drive("Ready"), chips: []object{hba}},
	} {
		wanted := object{"until": until, "controller": "C", "drives": []any{"0"}}
		before, after := View{Controllers: []Controller{c}}, View{Controllers: []Controller{{Storage: drive("Ready")}}}
		require.Equal(t, []bool{true, false, true}, []bool{before.Lacks(wanted) != "", after.Lacks(wanted) != "", View{}.Lacks(wanted) != ""}, until)
	}
}
