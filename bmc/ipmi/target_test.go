// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/node"
)

// Ironic's rules for driver_info (as JSON), in order; refused is the error text, "" = accepted. Settings that Ironic accepts but
// Ferrite does not support are refused too.
var rules = []struct{ info, refused string }{
	{`{}`, "Missing the following IPMI credentials in node's driver_info: ['ipmi_address']."},
	{`{"ipmi_address": ""}`, "Missing the following IPMI credentials in node's driver_info: ['ipmi_address']."},
	{`{"ipmi_address": null, "ipmi_port": "x"}`, "Missing the following IPMI credentials in node's driver_info: ['ipmi_address']."},
	{`{"ipmi_address": "10.0.0.1"}`, ""},
	{`{"ipmi_address": "fd00::1"}`, ""},
	{`{"ipmi_address": "bmc-1.example.com"}`, ""},
	{`{"ipmi_address": "a", "ipmi_username": "", "ipmi_password": 1234}`, ""},
	{`{"ipmi_address": "a", "ipmi_protocol_version": "2.0"}`, ""},
	{`{"ipmi_address": "a", "ipmi_protocol_version": 2.0}`, ""},
	{`{"ipmi_address": "a", "ipmi_protocol_version": 1.5}`, `IPMI 1.5 is not built (ipmi_protocol_version is "1.5"): wanted "2.0".`},
	{`{"ipmi_address": "a", "ipmi_protocol_version": "1.5"}`, `IPMI 1.5 is not built (ipmi_protocol_version is "1.5"): wanted "2.0".`},
	{`{"ipmi_address": "a", "ipmi_protocol_version": "2"}`, "Invalid IPMI protocol version value 2, the valid value can be one of ('2.0', '1.5')"},
	{`{"ipmi_address": "a", "ipmi_protocol_version": "3.0", "ipmi_port": "x"}`, "Invalid IPMI protocol version value 3.0, the valid value can be one of ('2.0', '1.5')"},
	{`{"ipmi_address": "a", "ipmi_terminal_port": 65536, "ipmi_port": "x"}`, `ipmi_terminal_port "65536" is not a valid port: wanted 0 to 65535.`},
	{`{"ipmi_address": "a", "ipmi_port": "x"}`, `ipmi_port "x" is not a valid port: wanted 0 to 65535.`},
	{`{"ipmi_address": "a", "ipmi_port": -1}`, `ipmi_port "-1" is not a valid port: wanted 0 to 65535.`},
	{`{"ipmi_address": "a", "ipmi_port": "6230"}`, ""},
	{`{"ipmi_address": "a", "ipmi_port": 0}`, "ipmi_port is 0: wanted 1 to 65535."},
	{`{"ipmi_address": "a", "ipmi_bridging": "no", "ipmi_target_channel": null}`, ""},
	{`{"ipmi_address": "a", "ipmi_bridging": null}`, "Invalid value for ipmi_bridging: None, the valid value can be one of: ['no', 'single', 'dual']"},
	{`{"ipmi_address": "a", "ipmi_bridging": "triple"}`, "Invalid value for ipmi_bridging: triple, the valid value can be one of: ['no', 'single', 'dual']"},
	{`{"ipmi_address": "a", "ipmi_bridging": "single", "ipmi_target_channel": "0", "ipmi_target_address": null}`, "['ipmi_target_address'] not provided"},
	{`{"ipmi_address": "a", "ipmi_bridging": "single", "ipmi_target_channel": "0", "ipmi_target_address": "0x82"}`, ""},
	{`{"ipmi_address": "a", "ipmi_bridging": "dual", "ipmi_target_channel": "0", "ipmi_target_address": "0x20"}`, "['ipmi_transit_channel', 'ipmi_transit_address'] not provided"},
	{`{"ipmi_address": "a", "ipmi_bridging": "dual", "ipmi_target_channel": "0", "ipmi_target_address": "0x20", "ipmi_transit_channel": "0", "ipmi_transit_address": "0x82"}`, "ipmi_target_address 0x20 is the controller's own address, to which ipmitool does not bridge: set ipmi_bridging=no to do as it does, or ipmi_local_address to the controller's real address."},
	{`{"ipmi_address": "a", "ipmi_bridging": "dual", "ipmi_target_channel": 7, "ipmi_target_address": 114, "ipmi_transit_channel": 0, "ipmi_transit_address": 32}`, "ipmi_transit_address 0x20 is the controller's own address, to which ipmitool does not bridge: set ipmi_bridging=single to do as it does, or ipmi_local_address to the controller's real address."},
	{`{"ipmi_address": "a", "ipmi_bridging": "dual", "ipmi_target_channel": "0", "ipmi_target_address": "1", "ipmi_transit_channel": "2", "ipmi_transit_address": "3"}`, ""},
	{`{"ipmi_address": "a", "ipmi_bridging": "single", "ipmi_target_channel": 0, "ipmi_target_address": "0x20", "ipmi_local_address": "0x10", "ipmi_transit_address": "x"}`, ""},
	{`{"ipmi_address": "a", "ipmi_bridging": "single", "ipmi_target_channel": 0, "ipmi_target_address": 0}`, `ipmi_target_address is "0": wanted a number from 1 to 255 (0xff).`},
	{`{"ipmi_address": "a", "ipmi_bridging": "single", "ipmi_target_channel": 0, "ipmi_target_address": "0x182"}`, `ipmi_target_address is "0x182": wanted a number from 1 to 255 (0xff).`},
	{`{"ipmi_address": "a", "ipmi_bridging": "single", "ipmi_target_channel": 16, "ipmi_target_address": "0x82"}`, `ipmi_target_channel is "16": wanted a number from 0 to 15 (0xf).`},
	{`{"ipmi_address": "a", "ipmi_bridging": "single", "ipmi_target_channel": "", "ipmi_target_address": "82h"}`, `ipmi_target_channel is "": wanted a number from 0 to 15 (0xf).`},
	{`{"ipmi_address": "a", "ipmi_priv_level": "OPERATOR"}`, ""},
	{`{"ipmi_address": "a", "ipmi_priv_level": "operator", "ipmi_hex_kg_key": "abc"}`, "Invalid privilege level value:operator, the valid value can be one of ADMINISTRATOR, CALLBACK, OPERATOR, USER"},
	{`{"ipmi_address": "a", "ipmi_hex_kg_key": "abc", "ipmi_cipher_suite": "x"}`, "Number of ipmi_hex_kg_key characters is not even"},
	{`{"ipmi_address": "a", "ipmi_hex_kg_key": "zz"}`, "ipmi_hex_kg_key holds other characters than hexadecimal digits."},
	{`{"ipmi_address": "a", "ipmi_cipher_suite": "x"}`, "Invalid cipher suite x: must be a number."},
	{`{"ipmi_address": "a", "ipmi_cipher_suite": 3}`, ""},
	{`{"ipmi_address": "a", "ipmi_cipher_suite": "17"}`, ""},
	{`{"ipmi_address": "a", "ipmi_cipher_suite": 3, "ipmi_protocol_version": "1.5"}`, "ipmi_cipher_suite 3 can not be used with ipmi_protocol_version 1.5: wanted 2.0."},
}

func decode(t *testing.T, text string) map[string]any {
	var m map[string]any
	if err := json.Unmarshal([]byte(text), &m); err != nil {
		t.Fatal(err)
	}
	return m
}

func TestDriverInfo(t *testing.T) {
	d := started(t, quick()).Driver()
	for _, r := range rules {
		n := &node.Node{UUID: "n", DriverInfo: decode(t, r.info)}
		for name, err := range map[string]error{"power": d.Validate(n), "console": new(Client).ConsoleDriver().Validate(n)} {
			var refused *node.Error
			switch {
			case r.refused == "" && name == "console" && bridged(n): // see TestABladeHasNoConsoleAndSendsNoMessages
			case r.refused == "" && err != nil:
				t.Errorf("%s: %s refuses it: %v", r.info, name, err)
			case r.refused != "" && (!errors.As(err, &refused) || refused.Kind != node.Invalid || refused.Text != r.refused):
				t.Errorf("%s: %s says %v: wanted invalid, %s", r.info, name, err, r.refused)
			}
		}
	}
	for address, want := range map[string]string{
		"Bad!Host": "neither", "a b": "neither", "-x": "neither", "x..y": "neither", strings.Repeat("a", 256): "neither", "[bmc": "neither",
		"10.0.041.016": "not an IPv4 address", "10.0.0.256": "not an IPv4 address", "10.0.0": "not an IPv4 address", "10.0.0.1.": "not an IPv4 address", "fd00::1%eth0": "zone", "fe80::1%2": "zone",
	} {
		n := &node.Node{DriverInfo: map[string]any{"ipmi_address": address}}
		if err := d.Validate(n); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("address %q: %v: wanted %q", address, err, want)
		}
		if _, err := d.Poller.Prepare(n); err == nil {
			t.Errorf("address %q is looked up", address)
		}
	}
	for address, want := range map[string]string{
		"BMC-07.example": "bmc-07.example:623", "[2001:db8::1]": "[2001:db8::1]:623", "[2001:DB8::1]": "[2001:db8::1]:623", " 192.0.2.7\n": "192.0.2.7:623",
		"7bmc": "7bmc:623", "10.0.0.1a": "10.0.0.1a:623",
	} {
		n := &node.Node{DriverInfo: map[string]any{"ipmi_address": address}}
		if tgt, err := parseInfo(n); err != nil || tgt.why != nil || tgt.String() != want {
			t.Errorf("address %q is read as %s, %v, %v: wanted %s", address, tgt, err, tgt.why, want)
		}
	}
	n := &node.Node{DriverInfo: map[string]any{"ipmi_address": "a"}, DriverInternalInfo: map[string]any{"allocated_ipmi_terminal_port": 70000}}
	if d.Validate(n) == nil {
		t.Error("an allocated terminal port of 70000 is accepted")
	}
}

// Settings that Ironic accepts but Ferrite does not support get a clear error, at validation and at use.
func TestNotBuilt(t *testing.T) {
	e := started(t, quick())
	d := e.Driver()
	for info, want := range map[string]string{
		`{"ipmi_protocol_version": "1.5"}`: "IPMI 1.5 is not built",
		`{"ipmi_bridging": "single", "ipmi_target_channel": "0", "ipmi_target_address": "0x20"}`: "own address",
		`{"ipmi_cipher_suite": 0}`:                   "cipher suite 0 is not supported",
		`{"ipmi_cipher_suite": 1}`:                   "cipher suite 1 is not supported",
		`{"ipmi_cipher_suite": 2}`:                   "cipher suite 2 is not supported",
		`{"ipmi_cipher_suite": 259}`:                 "cipher suite 259 is not supported",
		`{"ipmi_hex_kg_key": "zz"}`:                  "ipmi_hex_kg_key holds other characters",
		`{"ipmi_username": "12345678901234567"}`:     "ipmi_username has 17 bytes",
		`{"ipmi_password": "123456789012345678901"}`: "ipmi_password has 21 bytes",
		`{"ipmi_port": 0}`:                           "ipmi_port is 0",
	} {
		n := &node.Node{UUID: "n", DriverInfo: decode(t, info)}
		n.DriverInfo["ipmi_address"] = "127.0.0.1"
		for name, err := range map[string]error{"power": d.Validate(n), "console": new(Client).ConsoleDriver().Validate(n)} {
			if refused := new(node.Error); !errors.As(err, &refused) || refused.Kind != node.Invalid || !strings.Contains(refused.Text, want) {
				t.Errorf("%s: validation of %s says %v: wanted %q", info, name, err, want)
			}
		}
		_, err := d.Power.PowerState(t.Context(), n)
		var failed *bmc.Error
		if !errors.As(err, &failed) || failed.Unknown || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: power state says %v: wanted %q", info, err, want)
		}
		if err := d.Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}); !errors.As(err, &failed) || failed.Unknown {
			t.Errorf("%s: power on says %v", info, err)
		}
		if _, err := d.Poller.Prepare(n); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: prepare says %v: wanted %q", info, err, want)
		}
	}
	if s := e.Stats(); s.Sent != 0 {
		t.Errorf("%d packets were sent: wanted none", s.Sent)
	}
}

func TestProperties(t *testing.T) {
	p := started(t, quick()).Driver().Properties
	if len(p) != 18 {
		t.Errorf("%d properties: wanted Ironic's 16, ipmi_quirks and ipmi_read_back", len(p))
	}
	for _, key := range strings.Fields("address password hex_kg_key port priv_level username bridging transit_channel transit_address target_channel target_address local_address protocol_version force_boot_device disable_boot_timeout cipher_suite") {
		if text := p["ipmi_"+key]; !strings.Contains(text, "Required") && !strings.HasSuffix(text, "Optional.") {
			t.Errorf("ipmi_%s is described as %q", key, text)
		}
	}
}

func TestConfigValidate(t *testing.T) {
	if err := Defaults().Validate(); err != nil {
		t.Error(err)
	}
	for want, change := range map[string]func(*Config){
		"cipher_suite_versions": func(c *Config) { c.CipherSuiteVersions = []int{300} },
		"timeouts":              func(c *Config) { c.Timeouts = nil },
		"timeout":               func(c *Config) { c.Timeouts = append(slices.Clone(c.Timeouts), 0) },
		"window":                func(c *Config) { c.Window = 0 },
		"command_retry_timeout": func(c *Config) { c.CommandRetryTimeout = 0 },
		"min_command_interval":  func(c *Config) { c.MinCommandInterval = -1 },
		"default_boot_mode":     func(c *Config) { c.DefaultBootMode = "x" },
	} {
		c := Defaults()
		change(&c)
		if _, err := New(c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("New says %v: wanted it to name %s", err, want)
		}
	}
}

func TestVendorNames(t *testing.T) {
	for id, want := range map[uint32]string{
		343: "intel corporation", 19046: "lenovo", 11: "hewlett-packard", 41475: "tencent", 0xfffff: "",
		// These come from go-ipmi. They are stored and select quirks, so another version of the library must not change them.
		2: "ibm", 116: "hitachi", 119: "nec", 186: "toshiba", 2011: "huawei", 7244: "quanta", 10297: "advantech",
		10876: "supermicro", 11129: "google", 13742: "raritan", 15000: "kontron", 25506: "h3c", 47488: "supermicro", 49769: "yadro",
	} {
		data := []byte{0x20, 1, 9, 8, 2, 0x9f, byte(id), byte(id >> 8), byte(id>>16) | 0xf0, 2, 0xf}
		if got := vendor(data); got != want {
			t.Errorf("manufacturer %d is %q: wanted %q", id, got, want)
		}
	}
	if got := vendor(make([]byte, 8)); got != "" {
		t.Errorf("a short answer gives %q", got)
	}
	for id, name := range vendors {
		if name != strings.ToLower(name) {
			t.Error(fmt.Sprint(id), name, "is not in lower case")
		}
	}
}

func TestUnderscoresAndZonesAreValid(t *testing.T) {
	for _, host := range []string{"bmc_7.example", "fe80::7%eth0"} {
		if err := wrongAddress(host); err != nil {
			t.Error(err)
		}
	}
}
