// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"ferrite/deploy/configdrive"
	"ferrite/node"
	"ferrite/node/rootdevice"
)

// HasPartitionImage reports whether a node's image is one file system, for which the agent makes the partitions.
func HasPartitionImage(n *node.Node) bool {
	text := func(key string) string { s, _ := n.InstanceInfo[key].(string); return s }
	if kind := text("image_type"); kind != "" {
		return kind == "partition"
	}
	if img, ok := n.CheckedImage(); ok {
		return img.Partition
	}
	return text("kernel") != "" && text("ramdisk") != ""
}

// CheckImage refuses an image that cannot boot, or that does not fit on the root disk. An agent finds either only after it has wiped the
// disk. Where the disks may be others than those of the inventory, it only warns.
func (m Machine) CheckImage() (warnings []string, _ error) {
	if HasPartitionImage(m.Node) {
		if root, _ := strconv.ParseFloat(fmt.Sprint(m.InstanceInfo["root_gb"]), 64); root > 0 && float64(m.Image.Size) > root*gibibyte {
			return nil, fmt.Errorf("the image has %s, which is more than its partition: raise root_gb in instance_info", inUnits(m.Image.Size))
		}
	} else if m.Image.Bare != "" {
		return nil, fmt.Errorf("the image is %.80s without a partition table, so the machine could not boot from it: wanted a whole-disk image, "+
			"or a file system with image_type partition in instance_info", m.Image.Bare)
	}
	disk, _ := rootdevice.Choose(m.Disks, m.Properties, m.BoundInstanceInfo()) // other checks report bad hints
	if m.Root != nil {
		disk, _ = m.Root(m.Node)
	}
	size := rootdevice.Size(disk)
	if size == 0 || m.need() <= size {
		return nil, nil
	}
	what := "the image needs"
	if m.need() > m.Image.Size {
		what = "the image and the config drive need"
	}
	lack := fmt.Sprintf("%s %s, which is %s more than the root disk %s has", what, inUnits(m.need()), inUnits(m.need()-size), rootdevice.Kind(disk))
	if doubt := m.doubt(disk); doubt != "" {
		return []string{lack + "; " + doubt}, nil
	}
	return nil, fmt.Errorf(`%s: choose another with root_device hints or "ferrite node deploy --root-disk"`, lack)
}

// need returns the bytes that the root disk must have; 0 = not known. The agent gives a config drive the end of the disk, in a partition
// of the largest size, which may lie in the free end of the image.
func (m Machine) need() int64 {
	size, used := m.Image.Size, m.Image.Used
	if drive := m.InstanceInfo["configdrive"]; size <= 0 || drive == nil || drive == "" {
		return size
	}
	if used <= 0 || used > size {
		used = size
	}
	return max(size, used+configdrive.Largest)
}

// doubt says why the agent may write another disk than the inventory shows; "" = nothing suggests that.
func (m Machine) doubt(disk map[string]any) string {
	traits, _ := m.InstanceInfo["traits"].([]any)
	buildsRAID := slices.ContainsFunc(m.Steps, func(st node.StepSpec) bool { return st.Interface == "raid" })
	switch {
	case !seenByAgent(disk):
		return "the BMC has listed that drive, and the agent may see others"
	case buildsRAID || len(m.RaidConfig)+len(m.TargetRaidConfig) > 0:
		return "a RAID volume may take its place"
	case m.Steps == nil && len(traits) > 0:
		return "a deploy template may change the disks"
	case !m.DisksArePresent && !rootdevice.Identifies(m.Properties, m.BoundInstanceInfo()):
		return "unless the disk has been replaced since the inspection, the deployment fails before it writes"
	}
	return ""
}

// seenByAgent reports whether a disk is one that an agent has reported. A BMC lists drives that may be parts of a volume.
func seenByAgent(disk map[string]any) bool {
	name, _ := disk["name"].(string)
	return strings.HasPrefix(name, "/dev/")
}

const gibibyte = 1 << 30

func inUnits(bytes int64) string {
	if bytes < gibibyte {
		return fmt.Sprintf("%d MiB", (bytes+1<<20-1)>>20)
	}
	return fmt.Sprintf("%.1f GiB", float64(bytes)/gibibyte)
}
