// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"strings"
)

// NoteMoreErasure compares c with before, the result of Before060 for the same sources. A new data folder holds nothing back, although
// it may belong to a site that has run with those sources. Call it before the Config is shared.
func (c *Config) NoteMoreErasure(before *Config) {
	for _, o := range Options {
		theirs := findIronic(o.Key)
		if !choosesErasure(o.Key) || theirs == nil {
			continue
		}

		was := before.orNothing(o)
		now := c.orNothing(o)
		if !erasesMore[o.Key](was, now) {
			continue
		}

		c.moreErasure = append(c.moreErasure, fmt.Sprintf("these files may erase more than they did with Ferrite 0.5.0: "+
			"%s was %q there, and is now %q, as in Ironic. To erase no more than before, replace its lines (%s) with \"%s = %s\" in [%s]",
			o.Key, was.text, now.text, c.linesOf(o.Key), theirs.name, was.text, theirs.section))
	}
}

// MoreErasure describes the settings that may erase what 0.5.0 left alone with the same files.
func (c *Config) MoreErasure() []string { return c.moreErasure }

// orNothing returns the value of a setting, which is empty if the setting is unset.
func (c *Config) orNothing(o Option) value {
	if c.unset(o) {
		return value{}
	}
	return c.get(o.Key)
}

// linesOf says where Ironic's sources name an option, whether or not it counts there.
func (c *Config) linesOf(key string) string {
	var places []string
	for _, e := range c.written[key] {
		places = append(places, e.at)
	}
	return strings.Join(places, "; ")
}
