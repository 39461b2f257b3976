// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	policyFile = "oslo_policy.policy_file"
	policyDirs = "oslo_policy.policy_dirs"
)

// PolicyFiles returns the policy files that Ironic would read, weakest first. As in Ironic, a missing file or folder is left out.
// The error is that of a folder which cannot be listed.
func (c *Config) PolicyFiles() (paths []string, err error) {
	main := c.locate(policyFile, c.String(policyFile))
	if main == "" && c.String(policyFile) != "" && !c.Given(policyFile) {
		main = c.locate(policyFile, "policy.json")
	}
	if main != "" {
		paths = append(paths, main)
	}

	for _, name := range c.Strings(policyDirs) {
		dir := c.locate(policyDirs, name)
		if dir == "" {
			continue
		}

		entries, err := os.ReadDir(dir)
		if err != nil {
			return paths, fmt.Errorf("%s: %w", policyDirs, err)
		}
		for _, e := range entries {
			path := filepath.Join(dir, e.Name())
			if !strings.HasPrefix(e.Name(), ".") && !isFolder(path) {
				paths = append(paths, path)
			}
		}
	}
	return paths, nil
}

// UnreadPolicy describes the policy files and folders that are named but missing, or present but not read. It is a failure where the
// site has likely lost its rules.
func (c *Config) UnreadPolicy() (failures, warnings []string) {
	read, _ := c.PolicyFiles() // whoever reads them reports the error

	for _, key := range []string{policyFile, policyDirs} {
		for _, name := range c.missing(key) {
			text := fmt.Sprintf("%s names %s, which does not exist, so no rules from there apply: ", key, name)
			const advice = "copy it to this host, or remove the line"
			namesake := c.unreadBeside(filepath.Base(name), read)

			switch {
			case namesake != "":
				failures = append(failures, text+"correct the line if you mean "+namesake+", which is not read")
			case filepath.IsAbs(name):
				failures = append(failures, text+advice)
			default:
				warnings = append(warnings, text+advice)
			}
		}
	}

	for _, link := range c.DanglingPolicy() {
		warnings = append(warnings, link+" is a link that leads nowhere, so no rules from there apply: correct or remove it")
	}

	for _, name := range []string{"policy.yml", "policy.json"} {
		path := c.unreadBeside(name, read)
		if path != "" {
			warnings = append(warnings, path+" is not read: if its rules should apply, name it in "+policyFile)
		}
	}
	return failures, warnings
}

// DanglingPolicy returns the symbolic links without a target that stand where a policy file or folder is looked for.
func (c *Config) DanglingPolicy() []string {
	places := c.places(policyFile, c.String(policyFile))
	if len(places) > 0 && !c.Given(policyFile) {
		places = append(places, c.places(policyFile, "policy.json")...)
	}
	for _, name := range c.Strings(policyDirs) {
		places = append(places, c.places(policyDirs, name)...)
	}

	return slices.DeleteFunc(slices.Compact(places), func(path string) bool {
		_, err := os.Readlink(path)
		return err != nil || !isAbsent(path)
	})
}

// missing returns the names that were given for policyFile or policyDirs, and do not exist.
func (c *Config) missing(key string) []string {
	if !c.Given(key) {
		return nil
	}

	names := slices.Clone(c.Strings(key))
	if key == policyFile {
		names = []string{c.String(key)}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" || c.locate(key, name) != "" })
}

// unreadBeside returns the path of a file or folder of that name beside one of Ironic's files, unless it is read; "" = there is none.
func (c *Config) unreadBeside(name string, read []string) string {
	for _, file := range c.ironicFiles {
		path := filepath.Join(filepath.Dir(file), name)
		info, err := os.Stat(path)
		if err != nil {
			continue
		}

		covers := func(other string) bool { return leadsTo(other, info) || leadsTo(filepath.Dir(other), info) }
		if !slices.ContainsFunc(read, covers) {
			return path
		}
	}
	return ""
}

func leadsTo(path string, file fs.FileInfo) bool {
	info, err := os.Stat(path)
	return err == nil && os.SameFile(info, file)
}

// locate returns the path of a file that a setting names, or "" if there is none.
func (c *Config) locate(key, name string) string {
	for _, path := range c.places(key, name) {
		if !isAbsent(path) {
			return path
		}
	}
	return ""
}

// places returns where such a file is looked for. A relative name lies beside one of Ironic's files.
// If it comes from one of Ferrite's own sources, the working directory is tried first, as for every other setting.
func (c *Config) places(key, name string) []string {
	if name == "" {
		return nil
	}

	var places []string
	isOwn := c.Given(key) && !c.get(key).ironic
	if isOwn || filepath.IsAbs(name) {
		places = append(places, name)
	}
	if !filepath.IsAbs(name) {
		for _, file := range slices.Backward(c.ironicFiles) {
			places = append(places, filepath.Join(filepath.Dir(file), name))
		}
	}
	return places
}

func isAbsent(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
