// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"ferrite/internal/openstack"
	"ferrite/node"
)

// Config holds the settings of both interfaces.
type Config struct {
	Account openstack.Account `section:"neutron"`

	// Networks by name or UUID; the same key in a node's driver_info takes precedence.
	Provisioning string `setting:"neutron.provisioning_network"`
	Cleaning     string `setting:"neutron.cleaning_network"`
	Rescuing     string `setting:"neutron.rescuing_network"`
	Inspection   string `setting:"neutron.inspection_network"`
	Servicing    string `setting:"neutron.servicing_network"`

	// Security groups by UUID, for interface neutron.
	ProvisioningGroups []string `setting:"neutron.provisioning_network_security_groups"`
	CleaningGroups     []string `setting:"neutron.cleaning_network_security_groups"`
	RescuingGroups     []string `setting:"neutron.rescuing_network_security_groups"`
	InspectionGroups   []string `setting:"neutron.inspection_network_security_groups"`
	ServicingGroups    []string `setting:"neutron.servicing_network_security_groups"`

	SwitchTimeout time.Duration `setting:"neutron.switch_timeout"`

	AllPorts     bool          `setting:"neutron.add_all_ports"`
	Confirm      bool          `setting:"neutron.fail_on_port_binding_failure"`
	SetupDelay   time.Duration `setting:"neutron.port_setup_delay"`
	V6Addresses  int           `setting:"neutron.dhcpv6_stateful_address_count"`
	AllowStaysOn bool          `setting:"neutron.allow_disabling_power_off"`

	DHCP DHCP

	Memory    Memory            // for Check; a conductor uses its log
	Transport http.RoundTripper // nil = the network
}

// Enabled reports whether the settings say where Neutron is.
func (c *Config) Enabled() bool { return c.Account.Enabled() }

// Validate names a setting that is missing or wrong.
func (c *Config) Validate() error {
	if !c.Enabled() {
		return nil
	}
	for _, p := range c.purposes() {
		if i := slices.IndexFunc(p.groups, func(id string) bool { return !isUUID(id) }); i >= 0 {
			return fmt.Errorf("neutron.%s_security_groups holds %q: wanted UUIDs", p.key(), p.groups[i])
		}
	}
	return cmp.Or(c.Account.Validate(openstack.Network), c.DHCP.validate())
}

// purpose is one of the conductor's own networks.
type purpose struct {
	flow    string // as bmc.Driver.CheckFlow names it
	name    string // Ironic's word in settings and keys
	network string // "" = none is set
	groups  []string
}

// key is that of the network in the settings and in driver_info.
func (p purpose) key() string { return p.name + "_network" }

// vifKey is the key of a port's internal_info that names its Neutron port in this network.
func (p purpose) vifKey() string { return p.name + "_vif_port_id" }

func (c *Config) purposes() []purpose {
	return []purpose{
		{"deploy", "provisioning", c.Provisioning, c.ProvisioningGroups},
		{"clean", "cleaning", c.Cleaning, c.CleaningGroups},
		{"rescue", "rescuing", c.Rescuing, c.RescuingGroups},
		{"inspect", "inspection", c.Inspection, c.InspectionGroups},
		{"service", "servicing", c.Servicing, c.ServicingGroups},
	}
}

// networkNames returns the settings' networks that are not given by UUID.
func (c *Config) networkNames() (names []string) {
	for _, p := range c.purposes() {
		if p.network != "" && !isUUID(p.network) && !slices.Contains(names, p.network) {
			names = append(names, p.network)
		}
	}
	return names
}

// purpose returns the network of a node's flow.
func (c *Config) purpose(n *node.Node, flow string) (purpose, error) {
	for _, p := range c.purposes() {
		if p.flow != flow {
			continue
		}
		own, isText := n.DriverInfo[p.key()].(string)
		if !isText && n.DriverInfo[p.key()] != nil || len(own) > maxName {
			return p, fmt.Errorf("driver_info.%s is %.60q: wanted a network's name or UUID", p.key(), fmt.Sprint(n.DriverInfo[p.key()]))
		}
		p.network = cmp.Or(own, p.network)
		return p, nil
	}
	return purpose{}, fmt.Errorf("no network is known for a ramdisk in state %q", n.ProvisionState)
}

// maxName is Neutron's limit for the length of a name.
const maxName = 255

// keyConfirm is the key of driver_info that takes precedence over Config.Confirm.
const keyConfirm = "fail_on_binding_failure"

// confirms reports whether a node's flow waits for its bindings.
func (c *Config) confirms(n *node.Node) (bool, error) {
	v := n.DriverInfo[keyConfirm]
	switch text := strings.ToLower(fmt.Sprint(v)); {
	case v == nil:
		return c.Confirm, nil
	case text == "true", text == "false":
		return text == "true", nil
	default:
		return true, fmt.Errorf("driver_info.fail_on_binding_failure is %.60q: wanted true or false", text)
	}
}

func isUUID(text string) bool { return len(text) == 36 && uuid.Validate(text) == nil }
