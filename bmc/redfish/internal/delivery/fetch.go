// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package delivery

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// componentParameter stands for Targets in the SimpleUpdate of some of AMI's BMCs, such as Gigabyte's.
const componentParameter = "UpdateComponent"

// needsTarget reports whether the image is for one entry of the firmware inventory, of which a machine may have many alike.
func (i Image) needsTarget(h habit) bool {
	isOneEntry := node.IsInventoryName(i.Component) && i.Entry != ""
	return isOneEntry && i.Targets == nil && h.targets != ""
}

// fetch returns the SimpleUpdate for an image. With an error, it could reach another machine of the BMC.
func (b BMC) fetch(image Image, h habit) (Request, error) {
	defaults := object{}
	if name := b.componentName(image.Component); name != "" {
		defaults[componentParameter] = name
	}
	scheme, _, _ := strings.Cut(image.URL, ":")
	body := merged(defaults, image.Parameters)
	body["ImageURI"], body["TransferProtocol"] = image.URL, strings.ToUpper(scheme)
	targets, err := b.fetchTargets(image, h)
	if len(targets) > 0 {
		body["Targets"] = targets
	}
	return Request{Way: node.SimpleUpdate, Path: b.Service.Action(simpleUpdate), Parameters: body}, err
}

func (b BMC) fetchTargets(image Image, h habit) ([]string, error) {
	switch {
	case image.Targets != nil:
		return image.Targets, nil
	case !b.takes("Targets", ""):
		return nil, nil
	case len(b.allowed("Targets")) > 0:
		return b.allowedTarget(image)
	case image.needsTarget(h):
		return []string{image.Entry}, nil
	case b.OtherSystems && image.Component != "bmc": // a BMC is no part of a system
		return []string{b.System}, nil
	default:
		return b.paths(h.fetchTarget, image), nil
	}
}

// allowedTarget returns the narrowest of the BMC's listed targets that has the component. A list may leave the usual ones out: Lenovo's
// has only the BMC's backup image.
func (b BMC) allowedTarget(image Image) ([]string, error) {
	var candidates string
	switch {
	case image.Component == "bmc":
		candidates = ownEntry + " " + ownManager
	case image.Component == "bios":
		candidates = ownEntry + " " + ownBIOS + " " + ownSystem
	case b.OtherSystems && !node.IsInventoryName(image.Component):
		candidates = ownSystem
	default:
		candidates = ownEntry
	}
	allowed := b.allowed("Targets")
	for _, candidate := range b.paths(candidates, image) {
		if i := slices.IndexFunc(allowed, func(a string) bool { return resource.SamePath(a, candidate) }); i >= 0 {
			return []string{allowed[i]}, nil
		}
	}
	if b.OtherSystems && image.Component != "bmc" {
		return nil, fmt.Errorf("the BMC has several systems, and none of its targets is known to be the right one: give targets from %s", resource.Clip(strings.Join(allowed, ", ")))
	}
	return nil, nil
}

// componentName returns the BMC's word for a component; "" = it has none. The entries of the inventory are numbered, and the words are not.
func (b BMC) componentName(component string) string {
	for _, name := range b.allowed(componentParameter) {
		if strings.EqualFold(name, component) || strings.EqualFold(name, strings.TrimRight(component, "0123456789")) {
			return name
		}
	}
	return ""
}

// parameter returns what the ActionInfo of SimpleUpdate says of a parameter; nil = nothing.
func (b BMC) parameter(name string) object {
	for _, p := range b.ActionInfo.Objects("Parameters") {
		if p.Text("Name") == name {
			return p
		}
	}
	return nil
}

// allowed returns the values that the BMC lists for a parameter of SimpleUpdate.
func (b BMC) allowed(name string) []string {
	return slices.Concat(b.Service.Texts("Actions", "#"+simpleUpdate, name+"@Redfish.AllowableValues"), b.parameter(name).Texts("AllowableValues"))
}

// takes reports whether SimpleUpdate has a parameter, and allows a value unless that is empty. What the BMC does not say counts as yes.
func (b BMC) takes(name, value string) bool {
	if b.ActionInfo.Objects("Parameters") != nil && b.parameter(name) == nil {
		return name != "Targets" // the protocol also follows from the URL
	}
	allowed := b.allowed(name)
	return value == "" || len(allowed) == 0 || slices.ContainsFunc(allowed, func(a string) bool { return strings.EqualFold(a, value) })
}
