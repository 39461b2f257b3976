// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"slices"
	"strings"
)

// Services are the sections of the OpenStack services that Ferrite calls.
var Services = []string{"nova", "glance", "neutron", "cinder"}

// serviceOptions returns the settings that each of those sections has. Nova's callback is no part of a flow, and has its own retries.
func serviceOptions(section, name, endpoint string) []Option {
	const hidden = "; use the file or the environment, since other users can see flags"
	const byID = "its ID, which takes precedence over the name"
	all := []Option{
		{Key: "auth_type", Kind: Enum, Default: "password", Allowed: []string{"password", "v3password", "v3applicationcredential", "none"}, Help: "how to sign in for " + name},
		{Key: "auth_url", Kind: String, Help: "Keystone (API v3), like https://keystone.example:5000; without it or endpoint_override, " + name + " is not called"},
		{Key: "username", Kind: String, Help: "user at Keystone"},
		{Key: "user_id", Kind: String, Help: byID},
		{Key: "password", Kind: String, Exact: true, Help: "its password" + hidden},
		{Key: "user_domain_name", Kind: String, Default: "Default", Help: "domain of the user"},
		{Key: "user_domain_id", Kind: String, Help: byID},
		{Key: "project_name", Kind: String, Help: "project of the token"},
		{Key: "project_id", Kind: String, Help: byID},
		{Key: "project_domain_name", Kind: String, Default: "Default", Help: "domain of the project"},
		{Key: "project_domain_id", Kind: String, Help: byID},
		{Key: "default_domain_name", Kind: String, Help: "domain of user and project, where theirs are not set"},
		{Key: "default_domain_id", Kind: String, Help: byID},
		{Key: "system_scope", Kind: String, Help: "all: without a project, the token is scoped to the system"},
		{Key: "application_credential_id", Kind: String, Help: "for auth_type v3applicationcredential, which needs neither password nor project"},
		{Key: "application_credential_name", Kind: String, Help: "the same by its name, with username"},
		{Key: "application_credential_secret", Kind: String, Exact: true, Help: "its secret" + hidden},
		{Key: "region_name", Kind: String, Help: "region of " + name + " in the catalog (default: any)"},
		{Key: "valid_interfaces", Kind: List, Default: "internal,public", Help: "interfaces of " + name + " in the catalog, best first"},
		{Key: "endpoint_override", Kind: String, Help: name + " itself, like " + endpoint + ", instead of the catalog's"},
		{Key: "cafile", Kind: String, Help: "certificates of " + name + "'s and Keystone's CA (PEM; default: the system's)"},
		{Key: "insecure", Kind: Bool, Default: "false", Help: "do not check their certificates"},
		{Key: "timeout", Kind: Duration, Default: "10s", Min: "100ms", Help: "how long " + name + " or Keystone may take to answer"},
	}
	if section != "nova" && section != catalog {
		all[len(all)-1].Default = "45s"
		all = append(all,
			Option{Key: "retry_timeout", Kind: Duration, Default: "600s", Min: "100ms", Help: "how long one part of a flow keeps trying to reach " + name + " before the flow fails"},
			Option{Key: "max_calls", Kind: Int, Default: "32", Min: "1", Help: "calls to " + name + " that a conductor makes at a time"})
	}
	for i := range all {
		all[i].Key = section + "." + all[i].Key
	}
	return all
}

// settleDomains lets a section's default domain replace the one named Default.
func (c *Config) settleDomains() {
	for _, section := range append([]string{catalog}, Services...) {
		if c.String(section+".default_domain_id") == "" && c.String(section+".default_domain_name") == "" {
			continue
		}
		for _, key := range []string{section + ".user_domain_name", section + ".project_domain_name"} {
			if !c.Given(key) {
				c.values[key] = value{source: byDefault}
			}
		}
	}
}

// serviceFlaw is a bad line of an INI file that matters only if a service is called. Ironic's files often have sections that a site
// does not use, and earlier versions ignored them.
type serviceFlaw struct {
	section string
	err     error
}

// neededBy returns the section whose service must be in use for a setting to matter, or "".
func neededBy(key string) string {
	switch section, name, _ := strings.Cut(key, "."); {
	case section == "nova", name == "auth_url", name == "endpoint_override":
		return ""
	case slices.Contains(Services, section), section == catalog:
		return section
	case slices.ContainsFunc(networkOptions(), func(o Option) bool { return o.Key == key }):
		return "neutron"
	}
	return ""
}

// calls reports whether the service of a section is in use.
func (c *Config) calls(section string) bool {
	if section == catalog {
		return c.String(catalog+".auth_url") != "" && c.String("agent_api_url") == ""
	}
	return c.String(section+".auth_url") != "" || c.String(section+".endpoint_override") != ""
}

// judgeFlaws returns the flaws of the services that are called, and makes notes of the others. All sources must have been read.
func (c *Config) judgeFlaws() (all []error) {
	for _, f := range c.flaws {
		switch {
		case f.section == catalog && c.calls(catalog): // earlier releases started with it
			c.losses = append(c.losses, f.err.Error()+". The line is ignored")
		case f.section == catalog:
			c.notes = append(c.notes, f.err.Error()+". The line is ignored")
		case c.calls(f.section):
			all = append(all, f.err)
		default:
			c.notes = append(c.notes, f.err.Error()+". The line is ignored while ["+f.section+"] has neither auth_url nor endpoint_override")
		}
	}
	return all
}

func init() {
	at := slices.IndexFunc(Options, func(o Option) bool { return o.Key == "nova.send_power_notifications" })
	Options = slices.Insert(Options, at+1, slices.Concat(
		serviceOptions("nova", "Nova", "http://nova.example:8774/v2.1"),
		serviceOptions("glance", "Glance", "http://glance.example:9292"),
		serviceOptions("neutron", "Neutron", "http://neutron.example:9696"),
		serviceOptions("cinder", "Cinder", "http://cinder.example:8776/v3"),
	)...)
}
