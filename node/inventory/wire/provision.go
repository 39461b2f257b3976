// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"encoding/base64"
	"io"
	"net/url"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Provision reads the arguments of PUT states/provision except target, in the order of checks of spec fsm.json request_check_order 6 to 13.
// verb is known and not too new; find looks for a runbook that may run on the node.
func Provision(verb string, args map[string]any, minor int, find func(ident string) (*inventory.Runbook, error)) (node.SetProvision, error) {
	m := node.SetProvision{Verb: verb}
	for _, check := range []func(*node.SetProvision, map[string]any, int) error{
		configdrive, runbook(find), ramdisk, steps("clean_steps", node.FlowClean, 15, func(m *node.SetProvision) *[]node.StepSpec { return &m.CleanSteps }),
		steps("deploy_steps", node.FlowDeploy, 69, func(m *node.SetProvision) *[]node.StepSpec { return &m.DeploySteps }),
		steps("service_steps", node.FlowService, 87, func(m *node.SetProvision) *[]node.StepSpec { return &m.ServiceSteps }),
		password, missing,
	} {
		if err := check(&m, args, minor); err != nil {
			return m, err
		}
	}
	return m, nil
}

func configdrive(m *node.SetProvision, args map[string]any, minor int) error {
	drive := args["configdrive"]
	if drive == nil || drive == "" {
		return nil
	}
	if !m.Deploys() || node.VerbDestroys(m.Verb) && minor < 35 {
		return invalid("Adding a config drive is only supported when setting provision state to active or rebuild (rebuild from 1.35 on)")
	}
	switch d := drive.(type) {
	case string:
		if !IsDriveURL(d) && !isBase64(d) {
			return invalid("Invalid configdrive: wanted a http(s) URL, gzipped and base64-encoded text, or an object")
		}
	case map[string]any:
		if minor < 56 {
			return invalid("Providing a JSON object for configdrive is only supported starting with API version 1.56")
		}
		if _, ok := d["vendor_data"]; ok && minor < 59 {
			return invalid("Providing vendor_data in configdrive is only supported starting with API version 1.59")
		}
		for k := range d {
			if !slices.Contains([]string{"meta_data", "network_data", "user_data", "vendor_data"}, k) {
				return invalid("Invalid configdrive: Additional properties are not allowed ('%s' was unexpected)", k)
			}
		}
	default:
		return invalid("Invalid configdrive: found %s, wanted a string or an object", kindOf(drive))
	}
	m.Configdrive = drive
	return nil
}

func isURL(s string) bool {
	u, err := url.Parse(s)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
}

// IsDriveURL reports whether a config drive is a URL. It does not parse the megabytes of one that is not.
func IsDriveURL(drive any) bool {
	s, _ := drive.(string)
	return strings.Contains(s[:min(len(s), len("https://"))], "://") && isURL(s)
}

func isBase64(s string) bool {
	_, err := io.Copy(io.Discard, base64.NewDecoder(base64.StdEncoding, strings.NewReader(s)))
	return err == nil && !strings.Contains(strings.TrimRight(s, "=\r\n"), "=") // the decoder allows padding wherever its buffer ends
}

// runbook takes the steps from a runbook.
func runbook(find func(ident string) (*inventory.Runbook, error)) func(*node.SetProvision, map[string]any, int) error {
	return func(m *node.SetProvision, args map[string]any, minor int) error {
		v, given := args["runbook"]
		if !given || v == nil {
			return nil
		}
		if minor < 92 {
			return notAcceptable("runbook", 92)
		}
		steps := map[node.FlowKind]*[]node.StepSpec{node.FlowClean: &m.CleanSteps, node.FlowService: &m.ServiceSteps}[node.ArgumentsOf(m.Verb)]
		ident, ok := v.(string)
		switch {
		case steps == nil:
			return invalid("\"runbook\" is only valid when setting target provision state to clean or service")
		case args[m.Verb+"_steps"] != nil:
			return invalid("\"%s_steps\" and \"runbook\" are mutually exclusive: wanted one of them", m.Verb)
		case !ok:
			return invalid("Invalid runbook: found %s, wanted a name or a UUID", kindOf(v))
		}
		x, err := find(ident)
		if err != nil {
			return err
		}
		*steps, m.DisableRamdisk = x.InOrder(), x.DisableRamdisk
		return nil
	}
}

func ramdisk(m *node.SetProvision, args map[string]any, minor int) error {
	v, given := args["disable_ramdisk"]
	if !given || v == nil {
		return nil
	}
	since, ok := map[node.FlowKind]int{node.FlowClean: 70, node.FlowService: 108}[node.ArgumentsOf(m.Verb)]
	if !ok {
		return invalid("\"disable_ramdisk\" is only valid when setting target provision state to clean or service")
	}
	if minor < since {
		return notAcceptable("disable_ramdisk", since)
	}
	var err error
	m.DisableRamdisk, err = ParseBool("disable_ramdisk", v)
	return err
}

// steps reads one kind of step list.
func steps(name string, flow node.FlowKind, since int, to func(*node.SetProvision) *[]node.StepSpec) func(*node.SetProvision, map[string]any, int) error {
	return func(m *node.SetProvision, args map[string]any, minor int) error {
		v, given := args[name]
		if !given || v == nil {
			return nil
		}
		if minor < since {
			return notAcceptable(name, since)
		}
		if node.ArgumentsOf(m.Verb) != flow {
			return invalid("\"%s\" is only valid when setting target provision state to %s", name, flow)
		}
		by := byPlace
		if flow == node.FlowDeploy {
			by = byPriority
		}
		list, err := parseSteps(v, by)
		if err != nil {
			return invalid("Schema error for %s: %s", name, err)
		}
		if len(list) == 0 && flow != node.FlowDeploy { // a deployment has steps of its own
			return invalid("Schema error for %s: [] is too short, wanted at least one step", name)
		}
		*to(m) = list
		return nil
	}
}

func password(m *node.SetProvision, args map[string]any, _ int) error {
	v, given := args["rescue_password"]
	if !given || v == nil {
		return nil
	}
	s, ok := v.(string)
	switch {
	case !ok:
		return invalid("rescue_password: found %s, wanted a string", kindOf(v))
	case node.ArgumentsOf(m.Verb) != node.FlowRescue:
		return invalid("\"rescue_password\" is only valid when setting target provision state to rescue")
	}
	m.RescuePassword = s
	return nil
}

// missing refuses a verb without its mandatory argument.
func missing(m *node.SetProvision, _ map[string]any, _ int) error {
	switch flow := node.ArgumentsOf(m.Verb); {
	case flow == node.FlowClean && m.CleanSteps == nil:
		return invalid("\"clean_steps\" is required when setting target provision state to clean")
	case flow == node.FlowService && m.ServiceSteps == nil:
		return invalid("\"service_steps\" is required when setting target provision state to service")
	case flow == node.FlowRescue && strings.TrimSpace(m.RescuePassword) == "":
		return invalid("A non-empty \"rescue_password\" is required when setting target provision state to rescue")
	}
	return nil
}
