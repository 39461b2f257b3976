// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Reading is a way to understand Ironic's files and variables. A site that has run with the earlier one keeps its results until it
// confirms the present one (ADR 77).
type Reading int

const (
	// AsIronic follows oslo.config.
	AsIronic Reading = iota
	// Before060 takes an option from the last file that has it, regardless of its section, and ignores the Late ones. A value that
	// those releases refused is read as in Ironic, so that writing one confirms nothing.
	Before060
)

// Reader says how sources become settings. Its zero value is for a new data folder.
type Reader struct {
	Reading Reading
	// OpenLoopback keeps [keystone_authtoken] from implying a sign-in on loopback, as in releases before 0.7.0.
	OpenLoopback bool
	// HoldRecent keeps the options that those releases ignored in Ironic's sources from taking effect.
	HoldRecent bool
}

const confirm = "Start once with --accept-ironic-options to confirm it"

// feature is a group of Late settings that act together. Most files have some of them without any effect, which need no confirmation.
type feature struct {
	prefixes string               // of the keys, separated by spaces
	effect   func(*Config) string // names what the settings do; "" = nothing
}

var features = []feature{
	{"oslo_policy.policy_", policyInForce},
	{"oslo_policy.enforce_new_defaults", underKeystone("oslo_policy.enforce_new_defaults", "false")},
	{"oslo_policy.enforce_scope", underKeystone("oslo_policy.enforce_scope", "false")},
	{"keystone_authtoken.insecure", underKeystone("keystone_authtoken.insecure", "true")},
	{"api.unix_socket", named("api.unix_socket", not(equals("api.unix_socket", "")))},
	{catalog + ".", named("the agents' URL from [service_catalog]", func(c *Config) bool { return c.calls(catalog) })},
	{
		"oslo_messaging_ transport_url control_exchange",
		named("oslo_messaging_notifications.driver, which sends to RabbitMQ,", sendsToRabbit),
	},
}

func named(effect string, inUse func(*Config) bool) func(*Config) string {
	return func(c *Config) string {
		if inUse(c) {
			return effect
		}
		return ""
	}
}

func underKeystone(key, text string) func(*Config) string {
	return named(key, both(usesKeystone, equals(key, text)))
}

func policyInForce(c *Config) string {
	paths, err := c.PolicyFiles()
	if err != nil {
		paths = append(paths, c.Strings(policyDirs)...)
	}
	if len(paths) == 0 {
		return ""
	}
	return "the policy in " + strings.Join(paths, ", ")
}

func (f feature) has(o Option) bool {
	return o.Late && slices.ContainsFunc(keys(f.prefixes), func(prefix string) bool { return strings.HasPrefix(o.Key, prefix) })
}

// isDormant reports whether a setting comes from Ironic's file, and belongs to a feature that is not in use.
func (c *Config) isDormant(o Option) bool {
	isIdle := func(f feature) bool { return f.has(o) && f.effect(c) == "" }
	return c.get(o.Key).isIronics() && slices.ContainsFunc(features, isIdle)
}

// forgetLate takes back what Ironic's sources say about the Late settings, and the search for policy files beside them.
func (c *Config) forgetLate() {
	for _, o := range Options {
		if o.Late && c.get(o.Key).isIronics() {
			_ = c.set(o, o.Default, byDefault) // read has parsed it before
		}
	}
	for _, key := range []string{policyFile, policyDirs} {
		if !c.Given(key) {
			c.values[key] = value{source: byDefault}
		}
	}
}

// HoldReading gives each setting that would act differently the value that it has in before, which is the result of Before060 for the
// same sources. Call it before the Config is shared.
func (c *Config) HoldReading(before *Config) {
	c.reading = Before060
	for _, o := range Options {
		inFeature := slices.ContainsFunc(features, func(f feature) bool { return f.has(o) })
		if inFeature || c.agrees(before, o) {
			continue
		}
		c.values[o.Key] = before.get(o.Key)
		c.waiting = append(c.waiting, fmt.Sprintf("%s keeps the value that releases before 0.6.0 read (%s), "+
			"and Ironic's reading of the same lines is not applied yet. %s", o.Key, before.get(o.Key).source, confirm))
	}

	for _, f := range features {
		effect := f.effect(c)
		if effect == f.effect(before) {
			continue
		}
		for _, o := range Options {
			if f.has(o) {
				c.values[o.Key] = before.get(o.Key)
			}
		}
		c.waiting = append(c.waiting, effect+" is not applied yet, because releases before 0.6.0 ignored it. "+confirm)
	}
}

// agrees reports whether a setting has the same effect in both.
func (c *Config) agrees(other *Config, o Option) bool {
	switch {
	case o.Note != "":
		return true
	case o.Key == "clean_step_priority_override":
		return maps.Equal(lastOfEach(c.Strings(o.Key)), lastOfEach(other.Strings(o.Key)))
	default:
		return c.String(o.Key) == other.String(o.Key) && c.unset(o) == other.unset(o)
	}
}

// lastOfEach returns the last value of each name in a list of pairs.
func lastOfEach(list []string) map[string]string {
	values := map[string]string{}
	for _, pair := range list {
		name, text, _ := strings.Cut(pair, ":")
		values[name] = text
	}
	return values
}

// KeepReading notes that c, a result of Before060, stands in for settings that have an error. Call it before the Config is shared.
func (c *Config) KeepReading(cause error) {
	c.waiting = append(c.waiting, "what releases before 0.6.0 ignored in Ironic's files is not applied yet, because it has an error. "+
		"Correct it, and start once with --accept-ironic-options: "+strings.ReplaceAll(cause.Error(), "\n", "; "))
}

// BrokerIsOptional reports whether a conductor starts although its settings for RabbitMQ are unusable. That holds if Ironic's sources
// ask for the broker, because earlier releases started with them, and for a conductor that has taken them over in a join.
func (c *Config) BrokerIsOptional() bool {
	v := c.get("oslo_messaging_notifications.driver")
	return v.isIronics() || v.inherited
}
