// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import "ferrite/deploy/bootserver"

// CheckBootPrograms reports why TFTP would have nothing to serve with these boot_folders.
func CheckBootPrograms(folders []string) error {
	_, err := (&bootserver.Server{Config: bootserver.Config{Folders: folders}}).Programs()
	return err
}
