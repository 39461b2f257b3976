// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"strings"
)

// Limits of a list of steps.
const (
	// MaxSteps is how many steps a request, a runbook, the templates of a deployment or an agent may give.
	MaxSteps = 10000
	// maxStepArgs bounds the arguments of a step, which the node's record holds twice while it runs.
	maxStepArgs = 256 << 10
	// MaxListArgs bounds the arguments of all steps together.
	MaxListArgs = 1 << 20
)

// CheckSteps says why no flow can run a list of steps.
func CheckSteps(steps []StepSpec) error {
	if len(steps) > MaxSteps {
		return fmt.Errorf("found %d steps, wanted at most %d: split them into several runs", len(steps), MaxSteps)
	}
	total := 0
	for _, st := range steps {
		size := leastSize(st.Args)
		if size > maxStepArgs && leastSize(st.ShownArgs()) > maxStepArgs {
			return fmt.Errorf("the arguments of step %s.%.100s take %d bytes, wanted at most %d: give large data by URL", st.Interface, st.Step, size, maxStepArgs)
		}
		total += size
	}
	if total > MaxListArgs {
		return fmt.Errorf("the arguments of the steps take %d bytes, wanted at most %d: split them into several runs", total, MaxListArgs)
	}
	return nil
}

// leastSize is a lower bound of the bytes that a value takes as JSON.
func leastSize(v any) int {
	size := 1
	switch v := v.(type) {
	case string:
		size += len(v)
	case []any:
		for _, x := range v {
			size += leastSize(x)
		}
	case map[string]any:
		for key, x := range v {
			size += len(key) + leastSize(x)
		}
	}
	return size
}

// checkChoice refuses a value that is neither empty nor, in any case, one of the allowed ones.
func checkChoice(field string, value any, allowed ...string) error {
	if value == nil || value == "" || slices.Contains(allowed, strings.ToLower(Text(value))) {
		return nil
	}
	return fmt.Errorf("%s is %.60q: wanted %s", field, fmt.Sprint(value), strings.Join(allowed, " or "))
}

// CheckBootMode says why no boot mode can be worked out for a node. A flow would find that out with the machine switched off, or never.
func (d Drivers) CheckBootMode(n *Node) error {
	for _, in := range []struct {
		name  string
		field map[string]any
	}{{"instance_info", n.InstanceInfo}, {"properties", n.Properties}} {
		switch v := in.field["capabilities"].(type) {
		case nil, string, map[string]any:
		default:
			return fmt.Errorf(`%s.capabilities is %.60q: wanted an object, or text like "boot_mode:uefi,a:b"`, in.name, fmt.Sprint(v))
		}
		if err := checkChoice("boot_mode in "+in.name+".capabilities", Capability(in.field, "boot_mode"), "uefi", "bios"); err != nil {
			return err
		}
	}
	for _, err := range []error{
		checkChoice("secure_boot in instance_info.capabilities", Capability(n.InstanceInfo, "secure_boot"), "true", "false"),
		checkChoice("instance_info.deploy_boot_mode", n.InstanceInfo[InstalledModeKey], "uefi", "bios"),
	} {
		if err != nil {
			return err
		}
	}
	has, wanted, driver := Capability(n.Properties, "boot_mode"), n.RequestedBootMode(), d.Of(n, "management")
	if has != "" && has != wanted && d.Serves(n, "management") && !driver.BootMode && !driver.Pretends {
		return fmt.Errorf("instance_info asks for boot mode %s, but properties.capabilities has boot_mode:%s, and management interface %s cannot change it: correct one of them",
			wanted, has, n.Interfaces["management"])
	}
	return nil
}
