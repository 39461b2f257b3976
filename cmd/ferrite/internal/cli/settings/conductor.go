// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"crypto/tls"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"ferrite/cluster/clusterkey"
	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/notify"
)

// Conductor converts the settings to a conductor.Config. Most are fields that name their setting; the functions below
// read the more complex ones, and the files that settings name.
func Conductor(s *config.Config, version string) (conductor.Config, error) {
	c := conductor.Defaults()
	c.Version = version
	s.Fill(&c)
	c.Redfish.KeptConnectionsGiven = s.Given("redfish.kept_connections")
	c.Redfish.ConnectRateGiven = s.Given("redfish.connect_rate")
	tolerateBrokerFlaw(s, &c)
	if s.OnlySocket() {
		c.APIListen = ""
	}
	if name := s.String("name"); name != "" {
		c.Name = name
	}
	for _, part := range []func(*config.Config, *conductor.Config) error{policySettings, driverSettings, clusterSettings, fileSettings, policyFileSettings, bootTLSSettings, issuedAPICertificate} {
		if err := part(s, &c); err != nil {
			return c, cmdutil.Usage(err)
		}
	}
	if c.NATSURL != "" {
		if _, err := notify.Connect(notify.Link{URL: c.NATSURL}); err != nil { // only validates the URL
			return c, cmdutil.Usage(err)
		}
	}
	if err := c.Validate(); err != nil {
		return c, cmdutil.Usage(err)
	}
	return c, nil
}

// tolerateBrokerFlaw lets a conductor start without RabbitMQ if Ironic's settings for it are unusable.
func tolerateBrokerFlaw(s *config.Config, c *conductor.Config) {
	if s.BrokerIsOptional() {
		c.Rabbit.Flaw = c.Rabbit.Validate()
	}
}

func policySettings(s *config.Config, c *conductor.Config) error {
	p := &c.Policy
	if len(p.HardwareTypes) == 0 {
		return fmt.Errorf("enabled_hardware_types is empty: wanted some of %s", strings.Join(HardwareTypes(), ", "))
	}
	c.EnablePrograms(p)
	for _, t := range p.HardwareTypes {
		if _, known := p.Types.Find(t); !known {
			return fmt.Errorf("enabled_hardware_types holds %q: wanted some of %s, or an executable file in drivers_dir "+
				"whose name has only a-z, 0-9, - and _", t, strings.Join(HardwareTypes(), ", "))
		}
	}
	for _, step := range []string{"deploy.erase_devices", "deploy.erase_devices_metadata"} {
		if key := step + "_priority"; s.Given(key) { // in front, so that clean_step_priority_override wins
			p.CleanPriorities = slices.Insert(p.CleanPriorities, 0, fmt.Sprintf("%s:%d", step, s.Int(key)))
		}
	}
	p.Defaults = map[string]string{}
	for _, kind := range node.InterfaceKinds {
		if err := interfaceSettings(s, p, kind); err != nil {
			return err
		}
	}
	c.EnablePrograms(p) // again, because the site's lists of interfaces need not name theirs
	return nil
}

// interfaceSettings reads enabled_X_interfaces and default_X_interface of one kind.
func interfaceSettings(s *config.Config, p *node.Policy, kind string) error {
	enabled, chosen := "enabled_"+kind+"_interfaces", "default_"+kind+"_interface"
	if list := s.Strings(enabled); len(list) > 0 {
		for _, name := range list {
			if known := p.Types.Interfaces(kind); !slices.Contains(known, name) {
				return fmt.Errorf("%s holds %q: wanted some of %s", enabled, name, strings.Join(known, ", "))
			}
		}
		p.Enabled[kind] = list
	}
	if name := s.String(chosen); name != "" {
		if !slices.Contains(p.Enabled[kind], name) {
			return fmt.Errorf("%s is %q: wanted one that %s holds: %s", chosen, name, enabled, strings.Join(p.Enabled[kind], ", "))
		}
		p.Defaults[kind] = name
	}
	return nil
}

// HardwareTypes returns the names of all hardware types.
func HardwareTypes() []string { return conductor.Skills().Types.Names() }

// driverSettings reads the cipher suites.
func driverSettings(s *config.Config, c *conductor.Config) error {
	for _, text := range s.Strings("ipmi.cipher_suite_versions") {
		n, err := strconv.Atoi(text)
		if err != nil {
			return fmt.Errorf("ipmi.cipher_suite_versions holds %q: wanted numbers such as 3 and 17", text)
		}
		c.IPMI.CipherSuiteVersions = append(c.IPMI.CipherSuiteVersions, n)
	}
	return nil
}

// fileSettings reads the certificate and the cluster key.
func fileSettings(s *config.Config, c *conductor.Config) error {
	if file := s.String("api_tls_cert"); file != "" {
		pair, err := NewCertificate("api_tls", file, s.String("api_tls_key"))
		if err != nil {
			return err
		}
		c.APITLS = &tls.Config{GetCertificate: GetCertificate(pair), MinVersion: tls.VersionTLS12}
	}
	if file := s.String("cluster_key_file"); file != "" {
		keys, err := clusterkey.ReadAll(file)
		if err != nil {
			return fmt.Errorf("cluster_key_file: %w", err)
		}
		c.Key, c.Keys, c.KeyFile = keys[0], keys[1:], file
	}
	return nil
}
