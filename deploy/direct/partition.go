// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"

	"ferrite/node"
)

// largestSize bounds each partition size in its own unit.
const largestSize = 1 << 24

// layout is the partitioning that instance_info asks for.
type layout struct {
	rootGB, swapMB, ephemeralGB float64
	preserve                    bool
	label                       string // of the partition table; "" = by the boot mode
}

// readLayout parses and checks the partition sizes. Nova sends numbers and booleans as strings.
func readLayout(n *node.Node) (l layout, err error) {
	info := n.InstanceInfo
	if l.preserve, err = preservesEphemeral(n); err != nil {
		return l, err
	}
	if err := cmp.Or(readSize(info, "root_gb", &l.rootGB), readSize(info, "swap_mb", &l.swapMB), readSize(info, "ephemeral_gb", &l.ephemeralGB)); err != nil {
		return l, err
	}
	if l.label, err = diskLabel(n); err != nil {
		return l, err
	}
	if l.rootGB == 0 {
		return l, errors.New("instance_info has no root_gb: wanted the size of the root partition for a partition image, or image_type whole-disk")
	}
	if deployed, _ := n.DriverInternalInfo[node.DeployedKey].(map[string]any); deployed["root_gb"] != nil && l.preserve {
		for key, size := range l.sizes() {
			if deployed[key] != size {
				return l, fmt.Errorf("%s of instance_info is %v: wanted the deployed %v, because preserve_ephemeral keeps the partitions", key, size, deployed[key])
			}
		}
	}
	return l, nil
}

func preservesEphemeral(n *node.Node) (bool, error) {
	v := n.InstanceInfo["preserve_ephemeral"]
	if v == nil {
		return false, nil
	}
	preserve, err := strconv.ParseBool(fmt.Sprint(v))
	if err != nil {
		return false, fmt.Errorf("preserve_ephemeral of instance_info is %.40q: wanted true or false", fmt.Sprint(v))
	}
	return preserve, nil
}

// checkWholeDisk refuses to overwrite a whole disk whose ephemeral partition is to be kept.
func checkWholeDisk(n *node.Node) error {
	deployed, _ := n.DriverInternalInfo[node.DeployedKey].(map[string]any)
	var size float64
	if readSize(deployed, "ephemeral_gb", &size) != nil || size == 0 {
		return nil //nolint:nilerr // a size that cannot be read has made no partition
	}
	if preserve, err := preservesEphemeral(n); !preserve {
		return err
	}
	return errors.New("preserve_ephemeral of instance_info asks to keep the ephemeral partition, but this image overwrites the whole disk: " +
		"use a partition image, or set preserve_ephemeral to false and lose that data")
}

func readSize(info map[string]any, key string, size *float64) (err error) {
	if info[key] == nil {
		return nil
	}
	text := fmt.Sprint(info[key])
	if *size, err = strconv.ParseFloat(text, 64); err != nil || *size != math.Trunc(*size) || *size < 0 || *size > largestSize {
		return fmt.Errorf("%s of instance_info is %.40q: wanted a whole number from 0 to %d", key, text, largestSize)
	}
	return nil
}

func (l layout) sizes() map[string]any {
	return map[string]any{"root_gb": l.rootGB, "swap_mb": l.swapMB, "ephemeral_gb": l.ephemeralGB}
}

// imageInfo returns the partition fields of image_info. The agent fails if one is absent, even where there is no such partition.
func (l layout) imageInfo(n *node.Node, mode string) map[string]any {
	info := map[string]any{
		"image_type": "partition", "deploy_boot_mode": mode, "boot_option": "local",
		"root_gb": l.rootGB, "root_mb": l.rootGB * 1024, "swap_mb": l.swapMB,
		"ephemeral_mb": l.ephemeralGB * 1024, "ephemeral_format": nil, "preserve_ephemeral": l.preserve,
	}
	for _, key := range []string{"kernel", "ramdisk"} { // the agent downloads neither
		info[key], _ = node.Conceal(n.InstanceInfo[key], false)
	}
	if l.label != "" {
		info["disk_label"] = l.label
	}
	if l.ephemeralGB > 0 {
		info["ephemeral_format"] = cmp.Or(str(n.InstanceInfo, "ephemeral_format"), "ext4")
	}
	return info
}
