// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package export

import (
	"maps"
	"slices"
	"strings"

	"ferrite/node/enroll"
)

// PortFields are the fields of a port that a Sheet reads: those that a new port takes, without UUIDs.
var PortFields = slices.DeleteFunc(slices.Clone(enroll.PortFields), func(field string) bool { return strings.HasSuffix(field, "uuid") })

var portDefaults = map[string]any{"pxe_enabled": true, "is_smartnic": false, "available_for_dynamic_portgroup": true}

// Port is the little that an export keeps of a port until its node comes.
type Port struct {
	Omitted Omitted // nil = it has no secret

	address string
	body    string // the fields in which it differs from a new port, as JSON; "" = only the address
}

// NewPort takes a port as the API shows it, and strips the secrets from its members.
func NewPort(port map[string]any) Port {
	body := map[string]any{}
	for key, value := range port {
		if value != nil && value != portDefaults[key] && slices.Contains(PortFields, key) {
			body[key] = value
		}
	}
	p, omitted := Port{address: textOf(port["address"])}, Omitted{}
	if omitted.Strip(body); len(omitted) > 0 {
		p.Omitted = omitted
	}
	maps.DeleteFunc(body, func(_ string, value any) bool {
		object, isObject := value.(map[string]any)
		return isObject && len(object) == 0
	})
	if len(body) > 1 {
		p.body = jsonOf(body)
	}
	return p
}

func (p Port) json() string {
	if p.body == "" {
		return jsonOf(map[string]any{"address": p.address})
	}
	return p.body
}
