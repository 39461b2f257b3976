// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// biosTime is how long a machine may take from power on until its new settings show.
const biosTime = 15 * time.Minute

func (m *machine) cacheBIOS(object) (*node.Learned, error) {
	all, err := m.biosSettings()
	return &node.Learned{BIOS: all}, err
}

// wantedAttributes checks the settings of a step. expected holds those that can be read back, which passwords cannot.
func (m *machine) wantedAttributes(bios, args object) (wanted, expected map[string]any, _ error) {
	list, _ := args["settings"].([]any)
	settings := args.Objects("settings")
	if len(list) == 0 || len(list) != len(settings) || slices.ContainsFunc(settings, func(s object) bool { return s.Text("name") == "" || s["value"] == nil }) {
		return nil, nil, m.badArgument("bios.apply_configuration wants the argument settings, a list of objects with name and value")
	}
	wanted, expected = map[string]any{}, map[string]any{}
	registry, current := m.registry(bios), bios.Object("Attributes")
	var names, problems []string
	for _, s := range settings {
		name := s.Text("name")
		value, err := convert(describe(name, nil, registry[name]), current[name], s["value"])
		if err != nil {
			names, problems = append(names, name), append(problems, err.Error())
		}
		if wanted[name] = value; registry[name].Text("Type") != "Password" && (current[name] != nil || !current.Has(name)) {
			expected[name] = text(value)
		}
	}
	if problems != nil {
		return nil, nil, m.badArgument("Redfish BIOS apply configuration failed for node %s, invalid value for setting(s): %s. %s",
			m.node.UUID, resource.Clip(strings.Join(names, ", ")), resource.Clip(strings.Join(problems, "; ")))
	}
	return wanted, expected, nil
}

// differing returns the names of the wanted attributes that have another value.
func differing(wanted, current object) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(wanted)), func(name string) bool { return text(wanted[name]) == text(current[name]) })
}

// applyBIOS stages settings and has the machine rebooted (spec redfish-driver.md section 7).
func (m *machine) applyBIOS(args object) (*node.Learned, error) {
	bios, err := m.bios()
	if err != nil {
		return nil, err
	}
	wanted, expected, err := m.wantedAttributes(bios, args)
	if err != nil {
		return nil, err
	}
	pending, err := m.get(cmp.Or(bios.Link("@Redfish.Settings", "SettingsObject"), bios.Link()))
	if err != nil {
		return nil, err
	}
	current, staged := bios.Object("Attributes"), pending.Object("Attributes")
	if len(differing(wanted, current))+len(differing(staged, current)) == 0 {
		return m.cacheBIOS(nil)
	}
	body := object{"Attributes": wanted}
	if slices.Contains(bios.Texts("@Redfish.Settings", "SupportedApplyTimes"), "OnReset") {
		body["@Redfish.SettingsApplyTime"] = object{"ApplyTime": "OnReset"}
	}
	// After a takeover the settings may be staged already, and Dell refuses them a second time.
	if err := m.patch(pending, body); err != nil && (resource.Status(err) == 0 || len(differing(wanted, staged)) > 0) {
		return nil, withoutPasswords(err, wanted, expected)
	}
	return then(node.RebootStep, spec("bios.await_settings", object{"attributes": expected})), nil
}

// withoutPasswords drops the BMC's words from a refusal of settings that include a password: BMCs quote values, also escaped or in part.
func withoutPasswords(err error, wanted, readable object) error {
	if e, ok := errors.AsType[*resource.Error](err); ok {
		for _, name := range slices.Sorted(maps.Keys(wanted)) {
			if !readable.Has(name) || node.SecretSetting(name) {
				hidden := *e
				hidden.Message, hidden.Extended = "The BMC's message is withheld because it may quote "+resource.Clip(name)+".", ""
				return &hidden
			}
		}
	}
	return err
}

func digest(attributes object) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(fmt.Append(nil, attributes)))
}

func (m *machine) resetBIOS(object) (*node.Learned, error) {
	bios, err := m.bios()
	if err != nil {
		return nil, err
	}
	defaults, wait := object{}, object{}
	for name, entry := range m.registry(bios) {
		if entry["DefaultValue"] != nil {
			defaults[name] = entry["DefaultValue"]
		}
	}
	if current := bios.Object("Attributes"); len(defaults) == 0 || len(differing(defaults, current)) > 0 {
		wait["before"] = digest(current) // a change will show that the reset has happened
	}
	return then(node.RebootStep, spec("bios.await_settings", wait)), m.act("Bios.ResetBios", nil, bios.Link())
}

func (m *machine) awaitBIOS(args object) (*node.Learned, error) {
	bios, err := m.get(m.system.Link("Bios"))
	if err != nil {
		return nil, err
	}
	current := bios.Object("Attributes")
	switch missing := differing(args.Object("attributes"), current); {
	case len(missing) > 0 && !m.within(biosTime):
		return nil, refusal(m.node, node.Internal, "Redfish BIOS apply_configuration step failed. Attributes {'%s'} are not updated.",
			strings.Join(missing, "', '")) // without the values, which may be passwords
	case len(missing) > 0, args.Text("before") == digest(current) && m.within(activationTime):
		return nil, errPending
	default:
		return m.cacheBIOS(nil)
	}
}
