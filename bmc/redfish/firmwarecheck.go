// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/bmc/redfish/internal/delivery"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const refreshAdvice = `run "ferrite node firmware --refresh"`

// imageCheck judges the images of a step at the request, by what the node's record says about its machine. Its errors continue a
// sentence that begins with an image's name.
type imageCheck struct {
	node     *node.Node
	warnings []string
}

// checkImages returns the check of a step that lists its images in an argument. named says that each has a component.
func checkImages(argument string, named bool) func(*node.Node, map[string]any) node.StepVerdict {
	return func(n *node.Node, args map[string]any) node.StepVerdict {
		c := imageCheck{node: n}
		list, _ := args[argument].([]any)
		if len(list) == 0 {
			return node.StepVerdict{Refusal: "it needs the argument " + argument + ", a list of images"}
		}
		for i, item := range list {
			entry, _ := item.(map[string]any)
			if err := c.check(entry, named); err != nil {
				return node.StepVerdict{Refusal: fmt.Sprintf("%s[%d] %v", argument, i, err)}
			}
		}
		return node.StepVerdict{Warnings: c.warnings}
	}
}

func (c *imageCheck) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(c.warnings, text) {
		c.warnings = append(c.warnings, text)
	}
}

func (c *imageCheck) check(entry object, named bool) error {
	image, err := readImage(entry, sourceHTTP) // that default rules out the least
	if err != nil {
		return err
	}
	if image.asksShutdown() && c.node.DisablePowerOff {
		return errors.New("has shut_down_first, and the node has disable_power_off: leave one of them out")
	}
	want := delivery.Image{Options: image.options, Cached: image.downloadable()}
	if image.source != sourceUpload {
		want.URL = image.url
	}
	if named {
		want.Component = resource.Text(entry["component"])
		if err := checkComponentName(want.Component); err != nil {
			return err
		}
	}
	if err := c.checkWay(want); err != nil {
		return err
	}
	switch {
	case node.IsNIC(want.Component):
		return c.checkAdapter(strings.TrimSpace(want.Component))
	case node.IsInventoryName(want.Component):
		return c.checkEntry(want)
	default:
		return nil
	}
}

func (c *imageCheck) checkWay(image delivery.Image) error {
	s := c.node.Summary()
	if s.Ways == 0 {
		c.warn("It is not known whether the BMC takes firmware: %s to find out.", refreshAdvice)
		return nil
	}
	if err := delivery.Possible(s.Ways, words(s.Vendor), image); err != nil {
		return afterRefresh(fmt.Errorf("cannot be sent: %w", err))
	}
	return nil
}

// checkAdapter trusts the stored adapters unless the BMC may show more now: many leave some out while the machine is off.
func (c *imageCheck) checkAdapter(component string) error {
	s := c.node.Summary()
	var known []string
	for _, f := range s.Firmware {
		if node.IsNIC(f.Component) {
			known = append(known, f.Component)
		}
	}
	showsMore := (s.Partial || s.ReadAt.IsZero()) && c.node.PowerState != node.PowerOff
	switch {
	case slices.Contains(known, component):
		return nil
	case len(known) == 0, len(s.Firmware) >= node.MaxSummaryFirmware, showsMore:
		c.warnOfUnknown(component)
		return nil
	default:
		return afterRefresh(notListed(component, known))
	}
}

func (c *imageCheck) checkEntry(image delivery.Image) error {
	s := c.node.Summary()
	switch found, ok := s.Component(image.Component); {
	case !ok && s.Complete():
		return afterRefresh(notListed(image.Component, nil))
	case !ok, found.Stale:
		c.warnOfUnknown(image.Component)
	case found.ReadOnly && image.Targets == nil:
		return readOnly(image.Component)
	}
	return nil
}

func (c *imageCheck) warnOfUnknown(component string) {
	c.warn("The machine is not known to have the component %.100q, and the update fails if it has not: %s while it is on.", component, refreshAdvice)
}

func afterRefresh(err error) error {
	return fmt.Errorf("%w; if the machine has changed, %s", err, refreshAdvice)
}

const listedNames = `a name that "ferrite node firmware" lists`

func checkComponentName(component string) error {
	if node.IsComponent(component) || node.IsInventoryName(component) {
		return nil
	}
	return fmt.Errorf("has the component %.100q: wanted bios, bmc, nic:ID or %s", component, listedNames)
}

func notListed(component string, known []string) error {
	wanted := listedNames
	if len(known) > 0 {
		wanted = "one of " + resource.Clip(strings.Join(known, ", "))
	}
	return fmt.Errorf("has the component %.100q, which the BMC does not list: wanted %s", component, wanted)
}

func readOnly(component string) error {
	return errors.New("has the component " + component + ", which the BMC cannot update by itself: give the targets of the bundle that contains it")
}

// checkModel refuses an update if the BMC shows another machine than the record for which its images were chosen. A baseboard's name
// says nothing, because the record may have the system's from an inspection.
func checkModel(n *node.Node, shown *node.Nameplate) error {
	known := n.Summary()
	start := func(text string) string { return strings.ToLower(fmt.Sprintf("%.60s", text)) } // the record's text may be cut
	for _, pair := range [][2]string{{known.Model, shown.Model}, {known.BoardID, shown.BoardID}} {
		bothKnown := pair[0] != "" && pair[1] != "" && !shown.Board
		if bothKnown && start(pair[0]) != start(pair[1]) {
			return refusal(n, node.Unsupported, "No firmware was sent to node %s: its record has the model or board %q, and its BMC shows %.80q. If the machine was replaced, %s, and choose the image again.",
				n.UUID, pair[0], pair[1], refreshAdvice)
		}
	}
	return nil
}
