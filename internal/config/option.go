// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import "strings"

// Kind is the type of an option's value.
type Kind string

// Kinds.
const (
	Duration Kind = "duration" // "2s", "500ms" or plain seconds
	Int      Kind = "integer"
	Bool     Kind = "boolean"
	String   Kind = "string"
	List     Kind = "list"   // commas in flags and environment
	Enum     Kind = "choice" // case-insensitive
)

// Reload says when a running conductor applies an option's new value after SIGHUP; "" = it needs a restart.
type Reload string

// Values of Reload.
const (
	AtOnce        Reload = "at once"
	NextRequest   Reload = "next request"   // or connection
	NextInterval  Reload = "next interval"  // of the power sync
	NextOperation Reload = "next operation" // of each node
	AtTheEnd      Reload = "at the end"
)

// Option is one row of the table.
type Option struct {
	Key     string // as in the YAML file; a group is a prefix with a dot
	Kind    Kind
	Default string
	Min     string   // least value of a Duration or Int, "" = none
	Max     string   // greatest value of an Int, "" = none
	Allowed []string // of an Enum
	Zero    string   // what 0 means, "" = nothing special
	Reload  Reload
	Help    string
	Note    string // accepted, but has no effect here, and why
	Exact   bool   // for a String: keep leading and trailing blanks from a file
	Lenient bool   // a bad line of an INI file is only noted, because earlier releases ignored the option
	Late    bool   // in Ironic's files, it counts only where Ironic reads it
	OptIn   bool   // for an Int: its field is zero unless it is given; Default only shows Ironic's value
}

// Flag is the option's flag without dashes.
func (o Option) Flag() string {
	return strings.ReplaceAll(strings.ReplaceAll(o.Key, ".", "-"), "_", "-")
}

// Env is the option's environment variable.
func (o Option) Env() string {
	return "FERRITE_" + strings.ToUpper(strings.ReplaceAll(o.Key, ".", "_"))
}

// Find returns an option by its key.
func Find(key string) (Option, bool) {
	for _, o := range Options {
		if o.Key == key {
			return o, true
		}
	}
	return Option{}, false
}
