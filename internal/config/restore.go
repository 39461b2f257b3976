// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"net"
	"slices"
	"strings"
)

// siteDefaults has the options whose default depends on the site. Each function returns the value that makes Ferrite
// behave like Ironic, or "" if there is none.
var siteDefaults = map[string]func(*Config) string{
	"api.host_ip":               func(*Config) string { return "" }, // only apiGap may open the API
	"auth_strategy":             named("keystone", usesKeystone),
	"console.socat_address":     myIP,
	"default_console_interface": onlyConsole,
	"default_deploy_interface":  named("autodetect", canDetect),
	"pxe.tftp_server":           myIP,
}

func named(value string, applies func(*Config) bool) func(*Config) string {
	return func(c *Config) string {
		if applies(c) {
			return value
		}
		return ""
	}
}

// IronicDefaults returns the lines that restore those defaults of Ironic which this site would miss, once its Gaps are
// closed. They are kept apart from the Gaps, because a conductor works without them.
func (c *Config) IronicDefaults() []Gap {
	if len(c.ironicFiles) == 0 {
		return nil
	}

	var all []Gap
	for _, group := range differences() {
		gap := Gap{advice: "Without this, " + group[0].difference.here + "."}
		for _, o := range group {
			if text := c.restored(o); text != "" {
				gap.lines = append(gap.lines, dropInLine{o.section, o.name, text})
			}
		}
		if len(gap.lines) > 0 {
			all = append(all, gap)
		}
	}
	all = append(all, c.rejectionDefault()...)
	if len(all) == 0 {
		return nil
	}

	heading := Gap{advice: "The following lines restore the defaults that Ironic had in August 2026. Older releases had others.\n" +
		"They win over ironic.conf, so change them here."}
	return slices.Insert(all, 0, heading)
}

// rejectionDefault restores a behavior for which Ironic has no option.
func (c *Config) rejectionDefault() []Gap {
	const key = "rabbitmq_skip_rejected"
	if !sendsToRabbit(c) || c.Given(key) {
		return nil
	}

	return []Gap{{
		advice: "Without this, one full queue of RabbitMQ holds up the notifications of all consumers.",
		lines:  []dropInLine{ownLine(key, "true")},
	}}
}

// restored returns the value that a drop-in file gives to an option, or "" if it leaves the option out.
func (c *Config) restored(o *ironicOption) string {
	if o.fate != isHonored || !c.misses(o) || c.gapSets(o.key()) {
		return ""
	}
	if ofSite := siteDefaults[o.key()]; ofSite != nil {
		return ofSite(c)
	}
	if c.excludesDefault(o) {
		return ""
	}
	return o.byDefault
}

// gapSets reports whether one of the Gaps has a line for an option, or for the setting that it becomes.
func (c *Config) gapSets(key string) bool {
	row, _ := counterpartOf(key)
	for _, gap := range c.Gaps() {
		for _, line := range gap.lines {
			if set := keyOf(line.section, line.key); set == key || set == row.to {
				return true
			}
		}
	}
	return false
}

// excludesDefault reports whether an option lists interfaces, and Ironic's list lacks the site's choice for new nodes.
func (c *Config) excludesDefault(o *ironicOption) bool {
	kind, listsInterfaces := strings.CutSuffix(strings.TrimPrefix(o.key(), "enabled_"), "_interfaces")
	if !listsInterfaces {
		return false
	}

	chosen := c.String("default_" + kind + "_interface")
	return chosen != "" && !slices.Contains(strings.Split(o.byDefault, ","), chosen)
}

func myIP(c *Config) string {
	ip := net.ParseIP(c.Ironics("my_ip"))
	if ip == nil || ip.IsUnspecified() {
		return ""
	}
	return ip.String()
}

// canDetect is false where the interface fake is enabled by name, because Ironic gives that one to fake hardware.
func canDetect(c *Config) bool { return !lists("enabled_deploy_interfaces", "fake")(c) }

// onlyConsole returns "" if both consoles are enabled, because Ironic then chooses by the hardware type.
func onlyConsole(c *Config) string {
	consoles := slices.Clone(c.Strings("enabled_console_interfaces"))
	consoles = slices.DeleteFunc(consoles, isNot("ipmitool-socat", "redfish-graphical"))
	if len(consoles) != 1 {
		return ""
	}
	return consoles[0]
}
