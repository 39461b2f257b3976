// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"errors"
	"fmt"
	"strings"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

var (
	pointerEscapes = strings.NewReplacer("~", "~0", "/", "~1")
	errPortInURL   = errors.New("bmc_port: this driver takes the port in the address, like https://bmc7:8443")
)

// DependsOnDriver reports whether each driver stores a key under its own name, as with bmc_user.
func DependsOnDriver(key string) bool { return loginKeys[key] != "" }

// PatchPath returns the JSON pointer of a key in a node with the given power interface.
func PatchPath(key, power string, drivers node.Drivers) (string, error) {
	if DependsOnDriver(key) {
		reach := drivers.Of(&node.Node{Interfaces: map[string]string{"power": power}}, "power").Reach
		switch {
		case reach.Address == "":
			return "", fmt.Errorf("%s: power interface %q has no BMC", key, power)
		case key == "bmc_port" && reach.URL:
			return "", errPortInURL
		}
		return "/driver_info/" + infoKey(reach, key), nil
	}
	name, member, dotted := strings.Cut(key, ".")
	if _, known := wire.Nodes.Field(name); !known || dotted && member == "" {
		return "", fmt.Errorf("unknown key %.40q: wanted bmc, bmc_port, bmc_user, bmc_password, a field of a node, or a member like extra.rack", key)
	}
	if strings.ContainsAny(member, ".,= ") {
		return "", fmt.Errorf("%s: wanted one member without dots, commas, = or spaces; set a nested object with %[1]s.NAME:=JSON, and repeat --unset for each key", name)
	}
	if dotted {
		name += "/" + pointerEscapes.Replace(member)
	}
	return "/" + name, nil
}
