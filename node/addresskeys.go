// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// AddressKeys returns the keys of driver_info that say, for any driver, which machine a node has. They are sorted.
func (d Drivers) AddressKeys() []string {
	var keys []string
	for _, s := range d {
		keys = append(keys, s.Reach.Address, s.Reach.Port, s.Reach.Bridge, s.Reach.System)
		for _, behind := range s.Reach.Behind {
			keys = append(keys, behind...)
		}
	}
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return key == "" })
}
