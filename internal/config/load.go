// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/pflag"
)

// Config is the settings of one run.
type Config struct {
	values  map[string]value // one for each option
	ignored map[string]value // keys of an INI file that are no options
	notes   []string         // about unused keys in the file
	losses  []string         // about those of them whose loss changes behavior
	flaws   []serviceFlaw    // of INI files

	harmless []string // see HarmlessNotes

	files       []string // the names of those that were read, weakest first
	ironicFiles []string // those of them that have Ironic's format
	peers       value    // join, as the file of a join by token has it
	fromIronic  bool     // see FromIronic

	ironic   map[string]entry // all that was given under Ironic's names, by key in lower case
	others   []entry          // those of them that translate judges, in order
	used     map[string]bool  // the keys of those that have had an effect
	taken    []string         // see Taken
	withheld []string         // about those that were not applied, for safety
}

// byDefault is the source of an unset value.
const byDefault = "default"

// value is one setting in its plain form, and where it came from.
type value struct {
	text   string   // a List with commas, a Duration in Go's form
	list   []string // of List alone
	source string   // byDefault, "file NAME", "environment NAME" or "flag --NAME"

	ironic     bool // from an INI file or an OS_ variable, under its own key
	translated bool // from an option of Ironic's with another name
	inherited  bool // from the conductor that this one has joined
}

// isIronics reports whether a value comes from an option of Ironic's, under whichever name.
func (v value) isIronics() bool { return v.ironic || v.translated }

// Load reads all sources, weakest first, and returns every error that it finds, joined. env is like os.Environ; flags may
// be nil; a later file overrides an earlier one. The options' relations to one another are checked once each value is good.
func Load(flags *pflag.FlagSet, env []string, files ...File) (*Config, error) {
	c, err := Read(flags, env, files...)
	if err != nil {
		return nil, err
	}
	c.settle()
	if err := errors.Join(c.check()...); err != nil {
		return nil, err
	}
	return c, nil
}

// Read is Load without the relations, for settings that are still incomplete.
func Read(flags *pflag.FlagSet, env []string, files ...File) (*Config, error) {
	c := &Config{values: map[string]value{}, ignored: map[string]value{}, ironic: map[string]entry{}, used: map[string]bool{}}
	var all []error
	for _, o := range Options {
		all = append(all, c.set(o, o.Default, byDefault))
	}
	all = append(all, c.readSources(files, ironicVariables(env))...)
	all = append(all, c.environment(env)...)
	all = append(all, c.flags(flags)...)
	all = append(all, c.translate()...)
	all = append(all, c.judgeFlaws()...)
	if err := errors.Join(all...); err != nil {
		return nil, err
	}

	if c.peers.text != "" && c.JoinsByURL() {
		c.values["join"] = c.peers
	}
	return c, nil
}

// set stores one value, overriding weaker sources.
func (c *Config) set(o Option, text, source string) error {
	v, err := o.parse(text, source)
	if err != nil {
		return err
	}
	c.values[o.Key] = v
	return nil
}

func unknown(source, key string) error {
	return fmt.Errorf("%s: unknown key %q%s; \"ferrite config show --effective\" lists all", source, key, nearest(key, Option.name))
}

// String reads a setting as text. An unknown key is a defect of the caller, here as in the other readers: it panics.
func (c *Config) String(key string) string { return c.get(key).text }

// Bool reads a boolean.
func (c *Config) Bool(key string) bool { return c.get(key).text == "true" }

// Auto is the number of an Int that has the value autoText. Only an Int with that default takes it.
const Auto = -1

const autoText = "auto"

// Int reads a number.
func (c *Config) Int(key string) int {
	if c.get(key).text == autoText {
		return Auto
	}
	n, _ := strconv.Atoi(c.get(key).text) // parse has checked it
	return n
}

// longestDuration is what a longer duration counts as. Operators write "for ever" as the largest value that they can think of, and the
// multiples and sums of timeouts must not overflow.
const longestDuration = 25 * 365 * 24 * time.Hour

// Duration reads a duration.
func (c *Config) Duration(key string) time.Duration {
	d, _ := duration(c.get(key).text) // parse has checked it
	return min(d, longestDuration)
}

// Strings reads a list; nil = empty.
func (c *Config) Strings(key string) []string { return c.get(key).list }

// Given reports whether a setting was set anywhere, even to its default.
func (c *Config) Given(key string) bool { return c.get(key).source != byDefault }

func (c *Config) get(key string) value {
	v, ok := c.values[key]
	if !ok {
		panic("config: no option " + key)
	}
	return v
}
