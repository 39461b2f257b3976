// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// RegisterFlags adds a flag for each option. Those without effect are accepted, but not shown.
func RegisterFlags(flags *pflag.FlagSet) {
	for _, o := range Options {
		if o.Kind == Bool {
			flags.Bool(o.Flag(), o.Default == "true", o.Help)
		} else if o.Kind == Duration {
			flags.Var(&durationText{o.Default}, o.Flag(), o.Help)
		} else {
			flags.String(o.Flag(), o.Default, o.Help)
		}
		flags.Lookup(o.Flag()).Hidden = o.Note != ""
	}
}

// flags takes the flags that were given.
func (c *Config) flags(flags *pflag.FlagSet) []error {
	if flags == nil {
		return nil
	}
	var all []error
	for _, o := range Options {
		f := flags.Lookup(o.Flag())
		if f == nil || !f.Changed {
			continue
		}
		if err := c.set(o, strings.TrimSpace(f.Value.String()), "flag --"+o.Flag()); err != nil {
			all = append(all, err)
		}
	}
	return all
}

// unconfigured are FERRITE_ variables that are no options of a conductor: of tests, of the client, and the name of the file.
var unconfigured = []string{"FERRITE_BIN", "FERRITE_LONG", "FERRITE_CONFIG", "FERRITE_API", "FERRITE_API_USER", "FERRITE_API_PASSWORD", "FERRITE_API_TOKEN", "FERRITE_API_CA"}

// environment takes all FERRITE_ variables. An unknown one is an error: a misspelt setting must not be ignored.
func (c *Config) environment(env []string) []error {
	byEnv := map[string]Option{}
	for _, o := range Options {
		byEnv[o.Env()] = o
	}
	var all []error
	for _, kv := range env {
		name, text, _ := strings.Cut(kv, "=")
		if !strings.HasPrefix(name, "FERRITE_") || slices.Contains(unconfigured, name) {
			continue
		}
		o, ok := byEnv[name]
		if ofService(name, text, ok) {
			continue
		}
		if !ok {
			all = append(all, fmt.Errorf("environment: unknown variable %s%s", name, nearest(name, Option.Env)))
			continue
		}
		if err := c.set(o, strings.TrimSpace(text), "environment "+name); err != nil {
			all = append(all, err)
		}
	}
	return all
}

// Kubernetes gives a pod these variables for each Service, also for one named ferrite or ferrite-api.
var (
	serviceVariable = regexp.MustCompile(`_(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT_\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?)$`)
	servicePort     = regexp.MustCompile(`^\w+_PORT=(tcp|udp|sctp)://`)
)

// ofService reports whether Kubernetes has set a variable. known says that it has the name of an option.
func ofService(name, text string, known bool) bool {
	return servicePort.MatchString(name+"="+text) || !known && serviceVariable.MatchString(name)
}

// ironicVariable is the form in which oslo.config takes any option. Clients' variables, like OS_AUTH_URL, have no double underscore.
var ironicVariable = regexp.MustCompile(`(?s)^(OS_([A-Z0-9][A-Z0-9_]*?)__([A-Z0-9_]+))=(.*)$`)

func ironicVariables(env []string) (list []entry) {
	for _, kv := range env {
		if m := ironicVariable.FindStringSubmatch(kv); m != nil {
			source := "environment " + m[1]
			written := place{strings.ToLower(m[2]), strings.ToLower(m[3])}
			if m[2] == "DEFAULT" {
				written.section = m[2]
			}
			list = append(list, entry{key: written.key(), place: written, source: source, at: source, raw: strings.TrimSpace(m[4])})
		}
	}
	return list
}
