// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import "slices"

// readSources applies the files in their order, and then Ironic's variables. As in Ironic, its files count as one: a value may refer to
// an option of a later file, and a line that a later one replaces is not judged.
func (c *Config) readSources(files []File, variables []entry) (all []error) {
	byFile := make([][]entry, len(files)+1) // the last are the variables
	var ironics []entry
	for i, f := range files {
		entries, errs := f.entries()
		all = append(all, errs...)
		if f.Name != "" {
			c.files = append(c.files, f.Name)
		}
		if f.IsINI() {
			c.ironicFiles = append(c.ironicFiles, f.Name)
			ironics = append(ironics, ofFile(i, entries)...)
		} else {
			byFile[i] = entries
		}
	}

	ironics = append(ironics, ofFile(len(files), variables)...)
	c.fromIronic = len(c.ironicFiles) > 0 || len(variables) > 0
	for _, e := range c.resolve(ironics) {
		c.remember(e)
		byFile[e.file] = append(byFile[e.file], e)
	}

	for i, f := range files {
		all = append(all, c.file(f, byFile[i])...)
		if f.Joined {
			c.peers = c.values["join"]
		}
	}
	for _, e := range byFile[len(files)] {
		all = append(all, c.variable(e)...)
	}
	return all
}

func ofFile(index int, entries []entry) []entry {
	for i := range entries {
		entries[i].file = index
	}
	return entries
}

// FromIronic reports whether the sources include a file or a variable of Ironic's.
func (c *Config) FromIronic() bool { return c.fromIronic }

// IronicFiles lists the files in Ironic's format that were read.
func (c *Config) IronicFiles() []string { return c.ironicFiles }

// IronicOptions lists the options of Ironic's that a file sets, except those that could make no difference here.
func (f File) IronicOptions() (list []string) {
	entries, _ := iniEntries(f.Text) // it may be another program's file
	for _, e := range entries {
		o := findIronic(e.key)
		if o != nil && o.fate != isMoot && slices.Contains(o.places(), e.place) {
			list = append(list, o.key())
		}
	}
	return slices.Compact(list)
}

// Ironics returns what Ironic's files and variables say for one of its options, or "".
func (c *Config) Ironics(key string) string { return c.plainText(c.ironic[key]) }

// Origin is a file that was read, and the settings that have their values from it.
type Origin struct {
	File string
	Keys []string
}

// Origins lists the files, weakest first.
func (c *Config) Origins() []Origin {
	all := make([]Origin, len(c.files))
	for i, name := range c.files {
		all[i].File = name
		for _, o := range Options {
			if c.get(o.Key).source == "file "+name {
				all[i].Keys = append(all[i].Keys, o.Key)
			}
		}
	}
	return all
}
