// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"strconv"

	"ferrite/bmc/redfish/internal/survey"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// updateImages is management.update_firmware, the older step whose images name no component. It checks the list and sends nothing.
func (m *machine) updateImages(args object) (*node.Learned, error) {
	list, _ := args["firmware_images"].([]any)
	if len(list) == 0 {
		return nil, m.badArgument("management.update_firmware wants the argument firmware_images, a list of objects with url")
	}
	var images []firmwareImage
	var flashes []node.StepSpec
	for i, item := range list {
		entry, _ := item.(map[string]any)
		name := fmt.Sprintf("firmware_images[%d]", i)
		image, err := m.parseImage(name, entry)
		if err == nil {
			image, err = m.sender().prepare(name, image, "")
		}
		if err != nil {
			return nil, err
		}
		images, flashes = append(images, image), append(flashes, spec("management.flash_image", m.flashArgs(image)))
	}
	return then(append(fetchSteps("management", images), flashes...)...), nil
}

func (m *machine) cacheFirmware(object) (*node.Learned, error) {
	all, err := m.firmware()
	if err != nil {
		return nil, err
	}
	return &node.Learned{Firmware: all, Inventory: survey.Firmware(m.hasty().forSurvey(), m.node.Summary(), inventoryTime)}, nil
}

// waitTime reads a number of seconds up to an hour; none is 0.
func waitTime(v any) (seconds int, ok bool) {
	seconds, err := strconv.Atoi(cmp.Or(resource.Text(v), "0"))
	return seconds, err == nil && seconds >= 0 && seconds <= 3600
}
