// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func device(name, serial, wwn string, gib float64) map[string]any {
	return map[string]any{"name": "/dev/" + name, "serial": serial, "wwn": wwn, "size": gib * gibibyte}
}

func TestADiskIsFoundByWhatIsItsOwn(t *testing.T) {
	type disks = []map[string]any
	for name, c := range map[string]struct {
		earlier, present disks // the first of earlier is sought
		want             string
	}{
		"renamed":                   {disks{device("sda", "A", "", 9)}, disks{device("sda", "B", "", 9), device("sdb", "a ", "", 9)}, "/dev/sdb"},
		"another ramdisk's serial":  {disks{device("sda", "A", "0x51", 9)}, disks{device("sdb", "351", "0x51", 9)}, "/dev/sdb"},
		"another kernel's WWN":      {disks{device("nvme0n1", "A", "eui.01", 9)}, disks{device("nvme1n1", "A", "nvme.1e4b", 9)}, "/dev/nvme1n1"},
		"a grown volume, two paths": {disks{device("sda", "A", "0x61", 9)}, disks{device("sdb", "A", "0x61", 20), device("sdc", "A", "0x61", 20)}, "/dev/sdb"},
		"a controller's serial":     {disks{device("sda", "C", "0x61", 9), device("sdb", "C", "0x62", 9)}, disks{device("sda", "C", "0x62", 9)}, ""},
		"a model's WWN":             {disks{device("sda", "A", "0x51", 9), device("sdb", "B", "0x51", 9)}, disks{device("sda", "B", "0x51", 9)}, ""},
		"placeholders":              {disks{device("sda", "Unknown", "0x0000", 9)}, disks{device("sda", "Unknown", "0x0000", 9)}, ""},
		"a twin has been added":     {disks{device("sda", "C", "", 9)}, disks{device("sda", "C", "", 9), device("sdb", "C", "", 9)}, ""},
	} {
		assert.Equal(t, c.want, Name(Find(Identity(c.earlier[0], c.earlier), c.present)), name)
	}
}
