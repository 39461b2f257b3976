// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"unique"

	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// privileges maps ipmi_priv_level to its number.
var privileges = map[string]byte{"CALLBACK": 1, "USER": 2, "OPERATOR": 3, "ADMINISTRATOR": 4}

// target is where a node's BMC is and how to log in.
type target struct {
	engine.Place
	// why is a reason for which this BMC cannot be commanded although driver_info is valid, nil = it can be.
	why error
}

func invalid(n *node.Node, format string, args ...any) error {
	return &node.Error{Op: "driver_info", Node: n.UUID, Kind: node.Invalid, Text: fmt.Sprintf(format, args...)}
}

// str is a driver_info value as text, as Python's str() would make it; false = absent or null.
func str(v any) (string, bool) {
	switch v := v.(type) {
	case nil:
		return "", false
	case string:
		return v, true
	case json.Number:
		return v.String(), true
	case float64:
		s := strconv.FormatFloat(v, 'f', -1, 64)
		return s, true
	case bool:
		if v {
			return "True", true
		}
		return "False", true
	default:
		return fmt.Sprint(v), true
	}
}

// lenient reads a bool as Ironic does; text that it does not know is false.
func lenient(v any) bool {
	s, _ := str(v)
	switch strings.ToLower(strings.TrimSpace(s)) {
	case "1", "t", "true", "on", "y", "yes":
		return true
	default:
		return false
	}
}

// addressed is rule 1 of spec ipmi-driver.md section 1.
func addressed(n *node.Node) (string, error) {
	a, _ := str(n.DriverInfo["ipmi_address"])
	if a = node.Host(a); a == "" {
		return "", invalid(n, "Missing the following IPMI credentials in node's driver_info: ['ipmi_address'].")
	}
	return a, nil
}

// hostName reports whether s is a host name: letters, digits, "-", "_" and dots. One that ends in a label of digits is an address that
// was mistyped, and is not looked up.
func hostName(s string) bool {
	if len(s) > 255 || numeric(s) {
		return false
	}
	for label := range strings.SplitSeq(strings.TrimSuffix(s, "."), ".") {
		if label == "" || len(label) > 63 || label[0] == '-' || label[len(label)-1] == '-' {
			return false
		}
		if strings.Trim(label, "abcdefghijklmnopqrstuvwxyz0123456789-_") != "" {
			return false
		}
	}
	return true
}

// numeric reports whether the last label of s has digits alone.
func numeric(s string) bool {
	s = strings.TrimSuffix(s, ".")
	last := s[strings.LastIndexByte(s, '.')+1:]
	return last != "" && strings.Trim(last, "0123456789") == ""
}

// wrongAddress says what is wrong with the spelling of a BMC's address, nil = nothing.
func wrongAddress(host string) error {
	addr, err := netip.ParseAddr(host)
	switch {
	case addr.Zone() != "" && (!addr.IsLinkLocalUnicast() || strings.Trim(addr.Zone(), "0123456789") == ""):
		return fmt.Errorf("ipmi_address %s has an unusable zone: wanted none, or the form fe80::7%%eth0", host)
	case err == nil, hostName(host):
		return nil
	case numeric(host):
		return fmt.Errorf("ipmi_address %q is not an IPv4 address: wanted four numbers from 0 to 255 without zeros before them, like 192.0.2.7", host)
	default:
		return fmt.Errorf("ipmi_address %q is neither an IP address nor a host name (letters, digits, \"-\", \"_\" and dots)", host)
	}
}

// port is rules 5 and 6: absent, or 0..65535 as a number or digits.
func port(n *node.Node, key string, value any) (uint16, error) {
	s, ok := str(value)
	if !ok {
		return 0, nil
	}
	p, err := strconv.ParseUint(strings.TrimSpace(s), 10, 16)
	if err != nil {
		return 0, invalid(n, "%s %q is not a valid port: wanted 0 to 65535.", key, s)
	}
	return uint16(p), nil
}

// parseInfo reads driver_info by the rules of spec ipmi-driver.md section 1, in their order; the first that fails wins.
func parseInfo(n *node.Node) (target, error) {
	info := n.DriverInfo
	t := target{Place: engine.Place{Port: 623, Known: n.Refused}}
	var who rmcp.Login
	var err error
	if t.Host, err = addressed(n); err != nil {
		return t, err
	}
	who.User, _ = str(info["ipmi_username"])
	who.Password, _ = str(info["ipmi_password"])
	version, ok := str(info["ipmi_protocol_version"])
	if _, whole := info["ipmi_protocol_version"].(float64); whole && version == "2" {
		version = "2.0" // the JSON number 2.0
	}
	if !ok {
		version = "2.0"
	}
	if version != "2.0" && version != "1.5" {
		return t, invalid(n, "Invalid IPMI protocol version value %s, the valid value can be one of ('2.0', '1.5')", version)
	}
	for _, key := range []string{"ipmi_terminal_port", "ipmi_port"} {
		p, err := port(n, key, info[key])
		if err != nil {
			return t, err
		}
		if _, given := str(info[key]); given && key == "ipmi_port" {
			t.Port = p
		}
	}
	if _, err := port(n, "ipmi_terminal_port", n.DriverInternalInfo["allocated_ipmi_terminal_port"]); err != nil {
		return t, err
	}
	bridging, err := bridge(n)
	if err != nil {
		return t, err
	}
	level, ok := str(info["ipmi_priv_level"])
	if !ok {
		level = "ADMINISTRATOR"
	}
	if who.Priv, ok = privileges[level]; !ok {
		return t, invalid(n, "Invalid privilege level value:%s, the valid value can be one of ADMINISTRATOR, CALLBACK, OPERATOR, USER", level)
	}
	kg, _ := str(info["ipmi_hex_kg_key"])
	if len(kg)%2 != 0 {
		return t, invalid(n, "Number of ipmi_hex_kg_key characters is not even")
	}
	cipher, given := str(info["ipmi_cipher_suite"])
	number := 0
	if given {
		if number, err = strconv.Atoi(strings.TrimSpace(cipher)); err != nil {
			return t, invalid(n, "Invalid cipher suite %s: must be a number.", cipher)
		}
		if version == "1.5" {
			return t, invalid(n, "ipmi_cipher_suite %s can not be used with ipmi_protocol_version 1.5: wanted 2.0.", cipher)
		}
	}
	if who.Quirks, err = nodeQuirks(n, builtIn); err != nil {
		return t, err
	}
	t.Route, err = parseRoute(info, bridging)
	t.why = cmp.Or(t.unusable(&who, version, kg, given, number), err)
	t.Login = unique.Make(who)
	return t, nil
}

// unusable finds settings that are valid for Ironic but unsupported here, and completes the login.
func (t *target) unusable(who *rmcp.Login, version, kg string, given bool, number int) error {
	raw, err := hex.DecodeString(kg)
	who.KG = string(raw)
	if given && rmcp.Suites[byte(number&0xff)] != nil && number < 256 {
		who.Suite = byte(number)
	}
	if addr, err := netip.ParseAddr(t.Host); err == nil {
		t.Addr = netip.AddrPortFrom(addr.Unmap(), t.Port)
	}
	switch {
	case version == "1.5":
		return errors.New(`IPMI 1.5 is not built (ipmi_protocol_version is "1.5"): wanted "2.0"`)
	case given && who.Suite == 0:
		return fmt.Errorf("cipher suite %d is not supported: wanted 17 or 3, the others do not protect the session", number)
	case err != nil:
		return errors.New("ipmi_hex_kg_key holds other characters than hexadecimal digits")
	case len(raw) > 20:
		return fmt.Errorf("ipmi_hex_kg_key has %d bytes: IPMI allows 20", len(raw))
	case len(who.User) > 16:
		return fmt.Errorf("ipmi_username has %d bytes: IPMI allows 16", len(who.User))
	case len(who.Password) > 20:
		return fmt.Errorf("ipmi_password has %d bytes: IPMI allows 20, and BMCs that take more compare the first 20", len(who.Password))
	case t.Port == 0:
		return errors.New("ipmi_port is 0: wanted 1 to 65535")
	default:
		return wrongAddress(t.Host)
	}
}
