// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// StoredBIOS implements persistence.BIOSReader.
func (r *Replica) StoredBIOS(nodeUUID string, known *persistence.Registries) *inventory.BIOS {
	x := r.quickBIOS(nodeUUID, known)
	if x == nil { // Get also reports what is damaged
		x, _ = persistence.One[inventory.BIOS](r, nodeUUID)
	}
	return x
}

// quickBIOS returns nil if anything is unusual.
func (r *Replica) quickBIOS(nodeUUID string, known *persistence.Registries) *inventory.BIOS {
	v, done, err := r.View()
	if err != nil {
		return nil
	}
	defer done()
	x, _ := r.unjoined(v, persistence.Key{Kind: persistence.KindBIOS, ID: nodeUUID}).(*inventory.BIOS)
	if x == nil || x.Parts == nil {
		return x
	}
	refs := x.Parts
	registry, err := known.Get(refs[0], func() (registry []node.BIOSSetting, err error) {
		err = readLarge(v, refs[0], &registry)
		return registry, err
	})
	x.Settings, x.Parts = slices.Clone(registry), nil
	if err != nil || decodeLarge(v, refs[len(refs)-1], func(plain []byte) error { return scanValues(string(plain), x.Settings) }) != nil {
		return nil
	}
	return x
}

var errOtherValues = errors.New("the BIOS values have another form")

// scanValues gives settings their values from the JSON of a list of biosValue. Most of that is times, which a decoder would have to parse.
func scanValues(list string, settings []node.BIOSSetting) error {
	const start = `{"Value":"` // no string can hold it, because its quotes would be escaped
	for i := range settings {
		_, rest, found := strings.Cut(list, start)
		end, escaped := 0, false
		for ; end < len(rest) && rest[end] != '"'; end++ {
			if rest[end] == '\\' {
				end, escaped = end+1, true
			}
		}
		if !found || end >= len(rest) {
			return errOtherValues
		}
		if settings[i].Value, list = rest[:end], rest[end:]; escaped {
			if err := json.Unmarshal([]byte(`"`+rest[:end+1]), &settings[i].Value); err != nil {
				return err
			}
		}
	}
	if strings.Contains(list, start) {
		return errOtherValues
	}
	return nil
}
