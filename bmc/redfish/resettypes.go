// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"net/http"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// resetTypes returns the reset types for an action that the BMC does not rule out, the usual one first.
func (m *machine) resetTypes(a bmc.Action) ([]string, error) {
	if err := m.require("Actions"); err != nil {
		return nil, err
	}
	action := m.system.Object("Actions", "#ComputerSystem.Reset")
	if action == nil {
		return nil, m.unsupported("ComputerSystem.Reset")
	}

	allowed := action.Allowed("ResetType")
	if allowed == nil {
		info, _ := m.hasty().Optional(resource.Path(action.Text("@Redfish.ActionInfo"))) // without it, the BMC decides
		for _, p := range info.Objects("Parameters") {
			if p.Text("Name") == "ResetType" {
				allowed = p.Texts("AllowableValues")
			}
		}
	}

	types := quirks.Names(resets[a].resetType, allowed)
	if len(types) == 0 {
		return nil, unlistedType{m.notAllowed("ResetType", resets[a].resetType, allowed)}
	}
	return types, nil
}

// unlistedType says that the BMC's list has no reset type for an action.
type unlistedType struct{ error }

func (e unlistedType) Unwrap() error { return e.error }

// sendReset sends the first reset type, and each further one only if the BMC lacks the one before.
func (m *machine) sendReset(a bmc.Action, types []string) (answer engine.Response, err error) {
	r := engine.Request{Method: http.MethodPost, Path: m.system.Action("ComputerSystem.Reset")}
	for _, resetType := range types {
		r.Body = object{"ResetType": resetType}
		answer, err = m.sendIf(r, func() error { return m.maySwitch(a) })
		if !lacksType(err) {
			break
		}
	}
	return answer, err
}

// lacksType reports whether the BMC has ruled out a reset type as such, and not only for the machine's present state.
func lacksType(err error) bool {
	r, _ := resource.Refused(err)
	return errors.As(err, &unlistedType{}) || r.Names("ActionParameterValueNotInList", "PropertyValueNotInList",
		"ActionParameterNotSupported", "ActionParameterUnknown", "ActionParameterValueFormatError")
}

// orShutdown marks the error of a BMC without a soft reset. The rules then commit a shutdown and a power-on as phases of their own,
// so that another conductor can finish the reboot.
func orShutdown(a bmc.Action, err error) error {
	if a == bmc.SoftReset && lacksType(err) {
		return noSoftReset{err}
	}
	return err
}

type noSoftReset struct{ error }

func (e noSoftReset) Unwrap() []error { return []error{e.error, bmc.ErrOtherWay} }

// needsRestart reports whether a hard reboot has met a paused machine. A BlueField shows that state in place of Off, and leaves it
// only for ForceRestart (infra-controller, pull requests 6277 and 6350).
func (m *machine) needsRestart(a bmc.Action) bool {
	i := m.node.Intent
	reboots := i != nil && i.IsPowerAction() && i.Target == node.Rebooting
	if !reboots || m.system.Text("PowerState") != "Paused" {
		return false
	}

	neverOff := a == bmc.Off || a == bmc.On && i.OffErr != ""
	if !neverOff {
		return false
	}
	_, err := m.resetTypes(bmc.Reset)
	return err == nil
}
