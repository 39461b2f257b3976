// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/node/rootdevice"
)

var (
	pointerEscapes = strings.NewReplacer("~", "~0", "/", "~1")
	errPortInURL   = errors.New("bmc_port: this driver takes the port in the address, like https://bmc7:8443")
)

// DependsOnDriver reports whether each driver stores a key under its own name, as with bmc_user.
func DependsOnDriver(key string) bool { return loginKeys[key] != "" }

// PowerOfDriver returns a power interface by whose keys the driver that a patch sets finds its BMC; "" = that depends on the node.
func PowerOfDriver(driver any, drivers node.Catalog) string {
	t, _ := drivers.Types.Find(strings.ToLower(node.Text(driver)))
	for _, name := range t.Interfaces["power"] {
		if skills := drivers.Drivers[name]; skills != nil && skills.Reach.Address != "" {
			return name
		}
	}
	return ""
}

// PatchPath returns the JSON pointer of a key in a node with the given power interface.
func PatchPath(key, power string, drivers node.Catalog) (string, error) {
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
		return "", fmt.Errorf("unknown key %.40q: wanted bmc, bmc_port, bmc_user, bmc_password, ip, a field of a node, or a member like extra.rack", key)
	}
	if hint, ok := strings.CutPrefix(member, rootdevice.HintsKey+"."); ok {
		return "", fmt.Errorf(`%s: the hints of a node are set together, like %[1]s.root_device='{%.40q: "VALUE"}'`, name, hint)
	}
	if strings.ContainsAny(member, ".,= ") {
		return "", fmt.Errorf("%s: wanted one member without dots, commas, = or spaces; set a nested object with %[1]s.NAME:=JSON, and repeat --unset for each key", name)
	}
	if dotted {
		name += "/" + pointerEscapes.Replace(member)
	}
	return "/" + name, nil
}

// PatchValue checks the value that "node set" was given for a key by the rules of enrollment, and returns the value to send.
func PatchValue(key string, value any, power string, drivers node.Catalog) (_ any, warnings []string, err error) {
	probe := &node.Node{Interfaces: map[string]string{"power": power}}
	reach, given := drivers.Of(probe, "power").Reach, value
	if raw, ok := value.(json.RawMessage); ok {
		object, err := wire.DecodeObject(slices.Concat([]byte(`{"value":`), raw, []byte("}")))
		if err != nil {
			return nil, nil, fmt.Errorf("%.40s: %w", key, err)
		}
		value = object["value"]
	}
	switch address, isText := value.(string); {
	case key == "bmc" && isText:
		address = withoutPrefixLength(address)
		probe.DriverInfo = map[string]any{reach.Address: address}
		return address, nil, cmp.Or(checkAddress(address, drivers.Endpoint(probe), reach), checkByDriver(probe.DriverInfo, reach))
	case DependsOnDriver(key):
		return given, nil, checkLoginValue(key, value)
	}
	fields := body{}
	field, member, dotted := strings.Cut(key, ".")
	if !dotted { // a whole object is sent as it is typed
		fields[field] = value
	} else if err := fields.set(key, value); err != nil {
		return nil, nil, err
	}
	if err := fields.checkHints(); err != nil {
		return nil, nil, err
	}
	if object, ok := fields[field].(map[string]any); ok && holdsHints(field, member) {
		given = object[member]
	}
	return given, fields.warnings(reach), nil
}
