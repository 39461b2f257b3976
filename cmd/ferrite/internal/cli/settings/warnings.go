// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"ferrite/httpapi/policy"
	"ferrite/internal/config"
)

// Warnings describes what would behave differently than the files say, or than it did in Ironic.
func Warnings(s *config.Config) []string {
	_, ofPolicy := PolicyFindings(s)
	return slices.Concat(s.Losses(), unreadFiles(s), s.Differences(),
		unnamedOperators(s), ofPolicy, BrokerWarnings(s))
}

// unnamedOperators warns of a guard that Ironic lacks, until the site's policy says who passes it.
func unnamedOperators(s *config.Config) []string {
	if !s.FromIronic() || !s.CallsNeutron() || !obeysPolicyFiles(s) {
		return nil
	}

	files, err := readPolicyFiles(s)
	_, isSet := files.Entries[policy.OperatorRule]
	if isSet || err != nil { // Conductor reports the error
		return nil
	}

	return []string{"unlike in Ironic, only operators may set a port's local_link_connection or a node's networks. " +
		"If yours use a project's token instead of system scope, " +
		"adapt this line and add it to the policy file, by default policy.yaml beside ironic.conf: " +
		`"ferrite:operator": "system_scope:all or (role:admin and project_name:admin and project_domain_id:default)"`}
}

func unreadFiles(s *config.Config) (warnings []string) {
	const shown = 3

	for _, f := range Unread(s) {
		options := f.IronicOptions()
		if len(options) > shown {
			options = append(options[:shown], "and more")
		}
		warnings = append(warnings, f.Name+" is not read, although it sets "+strings.Join(options, ", ")+
			". If it should apply, copy it into ironic.conf.d")
	}
	return warnings
}

// Unread returns the files beside Ironic's that it may get by --config-file or --config-dir, as with Juju's conf.d.
// A file counts as read if a copy of it is.
func Unread(s *config.Config) (unread []config.File) {
	var known [][]byte
	var nearby []string
	for _, name := range s.IronicFiles() {
		if isRegular(name) {
			known = append(known, read(name).Text)
			nearby = append(nearby, confFiles(filepath.Dir(name))...)
		}
	}
	slices.Sort(nearby)

	for _, name := range slices.Compact(nearby) {
		f := read(name)
		isRead := slices.ContainsFunc(known, func(text []byte) bool { return bytes.Equal(text, f.Text) })
		if !isRead && len(f.IronicOptions()) > 0 {
			unread = append(unread, f)
		}
	}
	return unread
}

// confFiles lists the *.conf files of a folder and of its *.d folders, as far as they can be listed.
func confFiles(dir string) (names []string) {
	for _, pattern := range []string{"[^.]*.conf", "*.d/[^.]*.conf"} {
		found, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
		for _, name := range found {
			if path := filepath.Join(dir, name); isRegular(path) {
				names = append(names, path)
			}
		}
	}
	return names
}

// isRegular is false for a pipe, whose reading may never end.
func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
