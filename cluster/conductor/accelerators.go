// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"

	"go.yaml.in/yaml/v3"

	"ferrite/deploy/inspect"
	"ferrite/internal/text/textfile"
	"ferrite/node"
)

// InspectionHooks returns the words that inspector.hooks may have.
func InspectionHooks() []string { return inspect.KnownHooks() }

// CheckAccelerators reports why a file of inspector.known_accelerators cannot be used.
func CheckAccelerators(file string) error {
	return readAccelerators(&inspect.Config{AcceleratorsFile: file})
}

// readAccelerators loads the file of known accelerators, if there is one. Values stay text as written: YAML would read 0710 as octal.
func readAccelerators(cfg *inspect.Config) error {
	if cfg.AcceleratorsFile == "" {
		return nil
	}
	text, err := textfile.Read(cfg.AcceleratorsFile)
	if err != nil {
		return err
	}
	var file struct {
		Devices []map[string]yaml.Node `yaml:"pci_devices"`
	}
	if err := yaml.Unmarshal(text, &file); err != nil {
		return fmt.Errorf("%s: wanted a YAML list under pci_devices: %w", cfg.AcceleratorsFile, err)
	}
	for i, entry := range file.Devices {
		fields, ids := map[string]any{}, entry["device_id"].Content
		for key, value := range entry {
			fields[key] = value.Value
		}
		if len(ids) == 0 {
			ids = append(ids, new(entry["device_id"]))
		}
		for _, id := range ids {
			if id.Value == "" || entry["vendor_id"].Value == "" {
				return fmt.Errorf("%s: device %d needs vendor_id and device_id", cfg.AcceleratorsFile, i+1)
			}
			cfg.Accelerators = append(cfg.Accelerators, node.With(fields, "device_id", id.Value))
		}
	}
	if len(file.Devices) == 0 {
		return fmt.Errorf("%s has no devices: wanted a YAML list under pci_devices", cfg.AcceleratorsFile)
	}
	return nil
}
