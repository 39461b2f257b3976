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
// There are none while they are held. The error is that of a folder which cannot be listed.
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

// MissingPolicyFile returns the name of a policy file that the settings give, but that does not exist; "" = there is none.
func (c *Config) MissingPolicyFile() string {
	name := c.String(policyFile)
	if !c.Given(policyFile) || c.locate(policyFile, name) != "" {
		return ""
	}
	return name
}

// locate returns the path of a file that a setting names, or "" if there is none. A relative name lies beside one of Ironic's files.
// If it comes from one of Ferrite's own sources, the working directory is tried first, as for every other setting.
func (c *Config) locate(key, name string) string {
	if name == "" {
		return ""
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

	for _, path := range places {
		_, err := os.Stat(path)
		if !errors.Is(err, fs.ErrNotExist) {
			return path
		}
	}
	return ""
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
