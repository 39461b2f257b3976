// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"fmt"
	"regexp"
	"strings"
)

// removableGRUBPath is where the GRUB of an image made for Ironic looks, unless it was built for a distribution's folder.
const removableGRUBPath = "EFI/BOOT/grub.cfg"

var grubConfigPath = regexp.MustCompile(`^([\w-]+/){0,4}[\w-]+\.cfg$`)

// FurtherGRUBConfig converts grub_config_path to Template.GRUBConfig: it is "" for the paths that every CD has.
func FurtherGRUBConfig(setting string) (string, error) {
	path := strings.TrimPrefix(setting, "/")
	if path == "" || path == grubPath || strings.EqualFold(path, removableGRUBPath) {
		return "", nil
	}
	if !grubConfigPath.MatchString(path) {
		return "", fmt.Errorf("grub_config_path is %q: wanted a path like EFI/centos/grub.cfg", setting)
	}
	return path, nil
}
