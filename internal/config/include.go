// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"path/filepath"
)

// IncludeKey names an ironic.conf that is read before the YAML file with this key. It is no setting, so it has no flag or variable.
const IncludeKey = "ironic_config"

// Include returns the path that a YAML file gives as IncludeKey, or "". A relative one begins in that file's folder.
func (f File) Include() (string, error) {
	entries, _ := f.entries() // Load reports their errors
	for _, e := range entries {
		if !e.isInclude() {
			continue
		}

		path, err := e.yaml(Option{Kind: String})
		if err != nil {
			return "", fmt.Errorf("%s: %s %w", e.at, IncludeKey, err)
		}
		if path == "" || filepath.IsAbs(path) {
			return path, nil
		}
		return filepath.Join(filepath.Dir(f.Name), path), nil
	}
	return "", nil
}

func (e entry) isInclude() bool { return e.yaml != nil && e.key == IncludeKey }
