// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"strconv"

	"ferrite/node"
)

// updateImages is management.update_firmware, the older step whose images name no component. It checks the list and sends nothing.
func (m *machine) updateImages(args object) (*node.Learned, error) {
	list, _ := args["firmware_images"].([]any)
	if len(list) == 0 {
		return nil, m.badArgument("management.update_firmware wants the argument firmware_images, a list of objects with url")
	}
	var steps []node.StepSpec
	for i, item := range list {
		image, _ := item.(map[string]any)
		_, validWait := waitTime(image["wait"])
		switch source := cmp.Or(text(image["source"]), "http"); {
		case !isURL(text(image["url"])):
			return nil, m.badArgument("firmware_images[%d] needs a url that the BMC can fetch, like http://host/image.bin", i)
		case source != "http":
			return nil, m.badArgument("firmware_images[%d] has source %.100q: wanted http, with a url that the BMC fetches itself", i, source)
		case !validWait:
			return nil, m.badArgument("firmware_images[%d] has wait %.100q: wanted 0 to 3600 seconds", i, text(image["wait"]))
		}
		steps = append(steps, spec("management.flash_image", object{"url": image["url"], "wait": text(image["wait"])}))
	}
	return then(steps...), nil
}

func (m *machine) flashImage(args object) (*node.Learned, error) {
	if i := m.node.Intent; i != nil && i.Verb == node.VerbSteps { // nothing would follow or guard the task
		return nil, m.badArgument("a firmware update needs a wait state: clean or service the child itself")
	}
	task, err := m.simpleUpdate(args.Text("url"))
	if err != nil {
		return nil, err
	}
	settle := spec("management.await_firmware", object{"quiet": args.Text("wait")})
	return then(append(m.awaitFlash("management", task, args.Text("url"), true), settle)...), nil
}

// awaitFlash returns the follow-ups that see a firmware task to its end.
func (m *machine) awaitFlash(kind, task, url string, reboot bool) (steps []node.StepSpec) {
	url = node.MaskURLs(url)
	if reboot {
		steps = append(steps, spec(kind+".await_task", object{"task": task, "firmware": url, "staged": true}), node.RebootStep)
	}
	steps = append(steps, spec(kind+".await_task", object{"task": task, "firmware": url}))
	if m.quiet > 0 {
		steps[0].Args["quiet"] = strconv.Itoa(m.quiet)
	}
	return steps
}

func (m *machine) cacheFirmware(object) (*node.Learned, error) {
	all, err := m.firmware()
	return &node.Learned{Firmware: all}, err
}

// waitTime reads a number of seconds up to an hour; none is 0.
func waitTime(v any) (seconds int, ok bool) {
	seconds, err := strconv.Atoi(cmp.Or(text(v), "0"))
	return seconds, err == nil && seconds >= 0 && seconds <= 3600
}
