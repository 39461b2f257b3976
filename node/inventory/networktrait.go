// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"fmt"
	"slices"

	"ferrite/node"
)

// NetworkTraits is the configuration of trait-based networking, by the name of the trait.
type NetworkTraits map[string]NetworkTrait

// NetworkTrait says where the VIFs of an instance with a trait are attached.
type NetworkTrait struct {
	Order   *int // lower goes first; nil = 1
	Actions []NetworkAction
}

// NetworkAction is one way to attach a VIF.
type NetworkAction struct {
	Action   string
	Filter   string
	MinCount int `yaml:"min_count"` // fewer matches are no match
	MaxCount int `yaml:"max_count"` // of the ports of a dynamic port group; 0 = all that match
}

const (
	attachPort      = "attach_port"
	attachPortgroup = "attach_portgroup"
	groupAndAttach  = "group_and_attach_ports"

	// defaultNetworkTrait applies to an instance that has none of the others.
	defaultNetworkTrait = "CUSTOM_DEFAULT_TBN_TRAIT"
)

// Validate reports the first mistake in the action.
func (a NetworkAction) Validate() error {
	switch {
	case a.Action != attachPort && a.Action != attachPortgroup && a.Action != groupAndAttach:
		return fmt.Errorf("wanted %s, %s or %s, found %q", attachPort, attachPortgroup, groupAndAttach, a.Action)
	case a.Action == groupAndAttach && a.MinCount < 2:
		return fmt.Errorf("min_count: wanted at least 2 ports for a group, found %d", a.MinCount)
	case a.MinCount < 0, a.MaxCount != 0 && a.MaxCount < a.MinCount:
		return fmt.Errorf("wanted 0 <= min_count <= max_count, found %d and %d", a.MinCount, a.MaxCount)
	}
	_, err := parsePortFilter(a.Filter)
	return err
}

// Actions returns the actions for a node's instance in the order in which they are tried.
func (all NetworkTraits) Actions(n *node.Node) (actions []NetworkAction) {
	wanted, _ := n.InstanceInfo["traits"].([]any)
	var names []string
	for name := range all {
		if slices.Contains(wanted, any(name)) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return all[defaultNetworkTrait].Actions
	}
	order := func(name string) int { return *cmp.Or(all[name].Order, new(1)) }
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(order(a), order(b)), cmp.Compare(a, b)) })
	for _, name := range names {
		actions = append(actions, all[name].Actions...)
	}
	return actions
}

// byActions attaches the VIF by the first action that enough free places match.
func (m AttachVIF) byActions(free []plug) (Change, error) {
	for _, a := range m.Actions {
		matches, err := parsePortFilter(a.Filter)
		if err != nil {
			return nil, no(node.Invalid, "Unable to attach VIF %s: %s.", m.VIF, err)
		}
		var found []plug
		for _, p := range slices.Backward(free) { // newest first, as in Ironic
			if p.group == (a.Action == attachPortgroup) && matches(p, m) {
				found = append(found, p)
			}
		}
		if a.Action == groupAndAttach {
			if members := a.members(found); members != nil {
				return m.createGroup(members), nil
			}
		} else if len(found) >= max(1, a.MinCount) {
			return found[0].change(m.VIF), nil
		}
	}
	return nil, no(node.Invalid, "Unable to attach VIF %s: too few free ports match the network traits of the instance. "+
		"Compare the node's ports with trait_based_networking_config_file.", m.VIF)
}

// members picks the ports of a dynamic port group from one physical network, or returns nil.
func (a NetworkAction) members(found []plug) []plug {
	for _, first := range found {
		same := slices.DeleteFunc(slices.Clone(found), func(p plug) bool { return !p.groupable || p.network != first.network })
		if len(same) >= max(1, a.MinCount) {
			return same[:min(len(same), cmp.Or(a.MaxCount, len(same)))]
		}
	}
	return nil
}
