// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"slices"
	"strings"
)

// repeats reports whether Ironic takes every line of an option, and not only the last.
func repeats(key string) bool {
	return key == "inspector.pci_device_alias" || key == policyDirs || key == "oslo_messaging_notifications.driver"
}

// readFiles applies the files in their order. As in Ironic, the INI files count as one: a value may refer to an option of a later
// file, and a line that a later file replaces is not judged.
func (c *Config) readFiles(files []File) (all []error) {
	entries, last := make([][]entry, len(files)), map[string]int{} // last: by key, the index of the last INI file that has it
	for i, f := range files {
		var errs []error
		entries[i], errs = f.entries()
		all = append(all, errs...)
		if f.Name != "" {
			c.files = append(c.files, f.Name)
		}
		if !f.IsINI() {
			continue
		}
		c.ironicFiles = append(c.ironicFiles, f.Name)
		for _, e := range entries[i] {
			last[strings.ToLower(e.key)] = i
			c.remember(e)
		}
	}
	for i, f := range files {
		if f.IsINI() {
			entries[i] = slices.DeleteFunc(entries[i], func(e entry) bool { return last[strings.ToLower(e.key)] != i && !repeats(e.key) })
		}
		all = append(all, c.file(f, entries[i])...)
		if f.Joined {
			c.peers = c.values["join"]
		}
	}
	return all
}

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
