// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"errors"
	"net/http"
	"slices"
	"time"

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
		allowed = m.listedResets(resource.Path(action.Text("@Redfish.ActionInfo")), resets[a].resetType)
	}

	types := quirks.Names(resets[a].resetType, allowed)
	if len(types) == 0 {
		return nil, unlistedType{m.notAllowed("ResetType", resets[a].resetType, allowed)}
	}
	return types, nil
}

// listedResets returns the reset types of an ActionInfo, which may depend on the power state. No type is ruled out from memory.
func (m *machine) listedResets(path, wanted string) (allowed []string) {
	key := path + " " + m.system.Text("PowerState")
	if known := m.client.Recall(key, time.Now().Add(-resetAge)); slices.Contains(known, wanted) {
		return known
	}

	info, _ := m.hasty().Optional(path) // without it, the BMC decides
	for _, p := range info.Objects("Parameters") {
		if p.Text("Name") == "ResetType" {
			allowed = p.Texts("AllowableValues")
		}
	}
	m.client.Remember(key, allowed)
	return allowed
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
		"ActionParameterNotSupported", "ActionParameterUnknown", "ActionParameterValueFormatError",
		"PropertyValueIncorrect", "ActionParameterValueError") // these two are bmcweb's, in dbus_utils.cpp
}

// chooseWay is resetTypes with a look at the whole reboot that the action belongs to. Flows do not ask for the
// power-on beforehand: they also end with a power-off, and a BMC may list only what fits the present state.
func (m *machine) chooseWay(a bmc.Action) ([]string, error) {
	// A BlueField shows Paused in place of Off, and leaves it only for ForceRestart (infra-controller, pull requests
	// 6277 and 6350).
	if m.system.Text("PowerState") == "Paused" && m.mayResetInstead(a) {
		return nil, otherWay{m.invalid("The BMC shows the machine as Paused, which a reboot ends.")}
	}

	types, err := m.resetTypes(a)
	beginsReboot := m.requested().IsReboot() && resets[a].reaches == node.PowerOff
	if err == nil && beginsReboot {
		_, err = m.resetTypes(bmc.On)
	}
	if lacksType(err) {
		err = m.orOtherWay(a, err)
	}
	return types, err
}

// requested returns the target of the node's power action; "" = its operation is another.
func (m *machine) requested() node.PowerState {
	if i := m.node.Intent; i != nil && i.IsPowerAction() {
		return i.Target
	}
	return ""
}

// mayResetInstead reports whether both the operation and the BMC allow a hard reset in place of the action.
func (m *machine) mayResetInstead(a bmc.Action) bool {
	allowed := a == bmc.Off && (bmc.ResetIsOffered(m.ctx) || m.requested() == node.Rebooting)
	if state, _ := m.powerState(); !allowed || state == node.PowerOff {
		return false
	}

	_, err := m.resetTypes(bmc.Reset)
	return err == nil
}

// orOtherWay marks the lack of a reset type if the reboot has another way. The rules commit that way as phases of
// their own, so that another conductor can finish it.
func (m *machine) orOtherWay(a bmc.Action, lack error) error {
	if a == bmc.SoftReset || m.mayResetInstead(a) {
		return otherWay{lack}
	}
	return lack
}

type otherWay struct{ error }

func (e otherWay) Unwrap() []error { return []error{e.error, bmc.ErrOtherWay} }
