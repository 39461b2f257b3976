// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"reflect"

	"ferrite/httpapi/policy"
	"ferrite/node"
)

// MayAddress reports whether the caller may say which machine a record stands for.
func (c Caller) MayAddress() bool { return c.OwnAddresses || c.Who.IsOperator() }

// AddressRefused is the refusal of a caller who may not.
func AddressRefused(field string) error {
	return OnlyOperators("set " + field + " (api.project_can_set_addresses is false)")
}

// OnlyOperators refuses an action to a caller who is no operator.
func OnlyOperators(action string) error {
	return refuse(node.Forbidden, "A project may not %s: ask an operator to set it. Operators are the callers with the system scope, "+
		"unless the policy rule %s says otherwise.", action, policy.OperatorRule)
}

// GuardBMCAddress keeps a project from pointing its node at a BMC of its choice. The answer does not depend on other nodes, so it
// reveals no address.
func (c Caller) GuardBMCAddress(old, next map[string]any) error {
	if err := c.guardOperatorKeys(old, next); err != nil || c.MayAddress() {
		return err
	}
	for _, key := range c.Hardware.Drivers().AddressKeys() {
		if !reflect.DeepEqual(old[key], next[key]) {
			return AddressRefused("driver_info." + key)
		}
	}
	return nil
}

// guardOperatorKeys keeps a project from choosing what a driver would use with the conductors' rights, such as another project's network.
func (c Caller) guardOperatorKeys(old, next map[string]any) error {
	if c.Who.IsOperator() {
		return nil
	}
	for _, skills := range c.Hardware.Drivers() {
		for _, key := range skills.OperatorKeys {
			if !reflect.DeepEqual(old[key], next[key]) {
				return OnlyOperators("change driver_info." + key)
			}
		}
	}
	return nil
}
